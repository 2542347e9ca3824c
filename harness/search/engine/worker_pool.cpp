#include "harness/search/engine/worker_pool.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <new>
#include <string_view>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/once.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr int kDone = 0;
constexpr int kThrew = 1;  // what, is in the result
constexpr auto kGrace = std::chrono::seconds(10);
constexpr auto kTimeToStore = std::chrono::minutes(1);

enum class Activity : std::uint8_t { other, storing, installing };

int activity_of_worker = -1;
int reports_of_worker = -1;  // Each text in this file follows its size.

[[noreturn]] void no_process(const char* what) {
  throw SystemError(
      fmt::format("cannot start another process: {}: {}", what, std::strerror(errno)));
}

int file_in_memory(const char* name) {
  const int fd = ::memfd_create(name, MFD_CLOEXEC);
  if (fd < 0) no_process("memfd_create");
  return fd;
}

bool write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno != EINTR) return false;
    if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

std::string content(int fd) {
  std::string text;
  std::array<char, 4096> chunk{};
  for (;;) {
    const ssize_t n = ::pread(fd, chunk.data(), chunk.size(), static_cast<off_t>(text.size()));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return text;
    text.append(chunk.data(), static_cast<std::size_t>(n));
  }
}

void set_activity(Activity activity) {
  if (activity_of_worker < 0) return;
  [[maybe_unused]] const int done = ::ftruncate(activity_of_worker, static_cast<off_t>(activity));
}

Activity activity_in(int fd) {
  return static_cast<Activity>(content(fd).size());
}

// The worker may have been killed while it wrote its last report.
std::string last_whole_report(std::string_view reports) {
  std::string_view last;
  for (std::size_t size = 0; reports.size() >= sizeof size; reports.remove_prefix(size)) {
    std::memcpy(&size, reports.data(), sizeof size);
    reports.remove_prefix(sizeof size);
    if (size > reports.size()) break;
    last = reports.substr(0, size);
  }
  return std::string(last);
}

std::string_view last_line(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \r\n") + 1);
  return text.substr(text.rfind('\n') + 1);
}

// The first of the worker's own life: it dies with `parent`, and hears of SIGTERM alone.
void become_worker(pid_t parent, int output) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(kThrew);  // it was gone before that
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGHUP, SIG_IGN);
  std::signal(SIGTERM, SIG_DFL);
  const int nothing = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (nothing >= 0) ::dup2(nothing, STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
}

// _exit: what was in the other process's hands is not ours to end.
[[noreturn]] void work_and_end(const std::function<std::string()>& work, int result) {
  std::string text;
  int code = kThrew;
  try {
    text = work();
    code = kDone;
  } catch (const std::bad_alloc&) {
    text = "out of memory";
  } catch (const std::exception& e) {
    text = e.what();
  }
  const bool written = write_all(result, text);
  (void)std::fflush(nullptr);
  ::_exit(written ? code : kThrew);
}

// Why there is no result, or nothing.
std::string failure_of(int status, const std::string& result, const std::string& output) {
  if (WIFEXITED(status) && WEXITSTATUS(status) == kDone) return {};
  std::string why;
  if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    why = fmt::format("ended by signal {} ({})", signal, ::strsignal(signal));
  } else if (WEXITSTATUS(status) == kThrew && !result.empty()) {
    return result;
  } else {
    why = fmt::format("ended with code {}", WEXITSTATUS(status));
  }
  const std::string_view words = last_line(output);
  return words.empty() ? why : fmt::format("{}: {}", why, printable(words));
}

}  // namespace

WorkerPool::WorkerPool(std::size_t most, std::optional<Clock::duration> limit)
    : most_(most), limit_(limit) {
  share_once_with_forks();
}

WorkerPool::~WorkerPool() {
  for (const Worker& worker : workers_) ::kill(worker.pid, SIGKILL);
  while (!idle()) collect(0);
}

void WorkerPool::start(std::size_t job, const std::function<std::string()>& work) {
  assert(!full());
  flush_output();  // or the worker would write it once more
  Worker worker{job,
                0,
                -1,
                file_in_memory("result"),
                file_in_memory("output"),
                file_in_memory("reports"),
                file_in_memory("activity"),
                Clock::now()};
  const pid_t parent = ::getpid();
  worker.pid = ::fork();
  if (worker.pid < 0) no_process("fork");
  if (worker.pid == 0) {
    become_worker(parent, worker.output);
    reports_of_worker = worker.reports;
    activity_of_worker = worker.activity;
    work_and_end(work, worker.result);
  }
  // Not glibc's function: its header forgets that there is C++.
  worker.process = static_cast<int>(::syscall(SYS_pidfd_open, worker.pid, 0));
  workers_.push_back(worker);
  if (worker.process < 0) no_process("pidfd_open");
}

void WorkerPool::report(std::string_view so_far) {
  if (reports_of_worker < 0) return;
  const std::size_t size = so_far.size();
  std::string frame(sizeof size, '\0');
  std::memcpy(frame.data(), &size, sizeof size);
  write_all(reports_of_worker, frame.append(so_far));
}

void WorkerPool::set_storing(bool is_storing) {
  set_activity(is_storing ? Activity::storing : Activity::other);
}

void WorkerPool::set_installing(bool is_installing) {
  set_activity(is_installing ? Activity::installing : Activity::other);
}

// It samples the workers, so one that dies while it installs cannot stop the clock for good.
void WorkerPool::note_installations() {
  const Clock::time_point now = Clock::now();
  const Clock::time_point before = std::exchange(last_look_, now);
  for (Worker& worker : workers_) {
    if (activity_in(worker.activity) != Activity::installing) continue;
    const Clock::duration passed = now - std::max(before, worker.begin);
    worker.begin += passed;
    installing_ += passed / std::ssize(workers_);
  }
}

std::optional<WorkerEnd> WorkerPool::wait(std::chrono::milliseconds patience) {
  std::vector<pollfd> processes;
  for (Worker& worker : workers_) {
    remind(worker, Clock::now());
    processes.push_back({worker.process, POLLIN, 0});
  }
  const int ended = ::poll(processes.data(), processes.size(), static_cast<int>(patience.count()));
  note_installations();
  if (ended <= 0) return std::nullopt;
  for (std::size_t i = 0; i < processes.size(); ++i) {
    if (processes[i].revents != 0) return collect(i);
  }
  return std::nullopt;
}

void WorkerPool::remind(Worker& worker, Clock::time_point now) const {
  if (limit_ && !worker.overdue && now >= worker.begin + *limit_) {
    worker.overdue = true;
    tell_to_end(worker, kGrace);
  }
  if (now < worker.killed_at) return;
  const bool is_spared =
      now - worker.killed_at < kTimeToStore && activity_in(worker.activity) == Activity::storing;
  if (!is_spared) ::kill(worker.pid, SIGKILL);
}

WorkerEnd WorkerPool::collect(std::size_t index) {
  const Worker worker = workers_[index];
  workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(index));
  int status = 0;
  while (::waitpid(worker.pid, &status, 0) < 0 && errno == EINTR) {
  }
  const std::chrono::duration<double> took = Clock::now() - worker.begin;
  WorkerEnd end{worker.job,   content(worker.result), "", content(worker.output),
                took.count(), worker.overdue};
  end.failure = failure_of(status, end.result, end.output);
  if (!end.failure.empty()) {
    end.result.clear();
    end.so_far = last_whole_report(content(worker.reports));
  }
  for (const int fd :
       {worker.process, worker.result, worker.output, worker.reports, worker.activity}) {
    ::close(fd);
  }
  return end;
}

// Sends SIGTERM only once: a second one would end the worker at once, without its result.
void WorkerPool::tell_to_end(Worker& worker, Clock::duration patience) {
  if (worker.killed_at == Clock::time_point::max()) ::kill(worker.pid, SIGTERM);
  worker.killed_at = std::min(worker.killed_at, Clock::now() + patience);
}

void WorkerPool::tell_to_end(std::size_t job, Clock::duration patience) {
  const auto found = std::ranges::find(workers_, job, &Worker::job);
  if (found != workers_.end()) tell_to_end(*found, patience);
}

void WorkerPool::tell_to_end(Clock::duration patience) {
  for (Worker& worker : workers_) tell_to_end(worker, patience);
}

}  // namespace faultline
