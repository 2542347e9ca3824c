// WorkerPool: jobs carried out by processes that are forked from this one, some at a time, so that
// one that crashes takes nothing with it. A fork, not the program started again: a worker has all
// it needs at once, and each begins as fresh as the next. For that this process must have no other
// threads when start() is called.
//
// Workers die with this process, however it ends (kill -9 included), and are not touched by Ctrl-C
// or a lost terminal: what those mean is decided here. One thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// How a worker ended.
struct WorkerEnd {
  std::size_t job = 0;
  std::string result;    // what the work returned; empty if it failed
  std::string failure;   // why there is none: "ended by signal 11 (Segmentation fault): last words"
  std::string output;    // what it wrote to standard output and standard error
  double seconds = 0;    // it took
  bool overdue = false;  // it was told to end because it took longer than the limit
  std::string so_far = {};  // If it failed, this is its last WorkerPool::report().
};

class WorkerPool {
 public:
  using Clock = std::chrono::steady_clock;

  // `limit`: after it a worker is told to end, and some seconds later is made to.
  explicit WorkerPool(std::size_t most, std::optional<Clock::duration> limit = {});
  ~WorkerPool();  // kills those that are left
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  bool full() const { return workers_.size() >= most_; }
  bool idle() const { return workers_.empty(); }

  // Runs `work` in a process of its own; what it throws is its failure. Call only if not full().
  // Throws SystemError if there can be no further process.
  void start(std::size_t job, const std::function<std::string()>& work);
  // In a worker, this leaves a text that arrives even if the worker is killed afterwards. Elsewhere
  // it does nothing.
  static void report(std::string_view so_far);
  // While a worker says that it stores something, it is killed up to a minute later than otherwise.
  // Elsewhere this does nothing.
  static void set_storing(bool is_storing);
  // While a worker says that it installs something, its time does not count: neither against the
  // limit, nor in WorkerEnd::seconds. Elsewhere this does nothing.
  static void set_installing(bool is_installing);
  // Returns how long the workers have been installing, divided by the number that ran meanwhile.
  Clock::duration time_of_installing() const { return installing_; }
  // One that ended, as soon as there is one; nothing after `patience`, or if a signal came.
  std::optional<WorkerEnd> wait(std::chrono::milliseconds patience);
  // Tells one to end in order (SIGTERM), and kills it if it still runs after `patience`.
  void tell_to_end(std::size_t job, Clock::duration patience);
  // Tells all to end in order (SIGTERM), and kills those that still run after `patience`.
  void tell_to_end(Clock::duration patience);

 private:
  struct Worker {
    std::size_t job = 0;
    pid_t pid = 0;
    int process = -1;  // a descriptor of it, which is readable when it has ended
    int result = -1;   // files in memory
    int output = -1;
    int reports = -1;
    int activity = -1;  // The size of this file says what the worker is doing.
    Clock::time_point begin;
    bool overdue = false;
    Clock::time_point killed_at = Clock::time_point::max();  // if it does not end before that
  };

  static void tell_to_end(Worker& worker, Clock::duration patience);
  void note_installations();
  void remind(Worker& worker, Clock::time_point now) const;
  WorkerEnd collect(std::size_t index);

  const std::size_t most_;
  const std::optional<Clock::duration> limit_;
  std::vector<Worker> workers_;
  Clock::duration installing_{};
  Clock::time_point last_look_ = Clock::now();
};

}  // namespace faultline
