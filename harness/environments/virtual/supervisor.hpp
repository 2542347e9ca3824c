// Supervisor: runs unmodified programs one thread at a time, under ptrace, and answers their system
// calls, so that the same seed gives the same run. It owns time, chance, the order of threads, and
// the network; memory and files are the kernel's. It begins as pid 1 of a namespace, so that
// programs have the same numbers in every run, and end with it. Its state is in rooms.hpp. One
// thread.
#pragma once

#include <csignal>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/virtual/command/running_command.hpp"
#include "harness/environments/virtual/command/work_meter.hpp"
#include "harness/environments/virtual/coverage/probes.hpp"
#include "harness/environments/virtual/holds/holds.hpp"
#include "harness/environments/virtual/points/points.hpp"
#include "harness/environments/virtual/processes/onlooker.hpp"
#include "harness/environments/virtual/processes/shared_processor.hpp"
#include "harness/environments/virtual/processes/spinning.hpp"
#include "harness/environments/virtual/rooms.hpp"
#include "harness/environments/virtual/watchdog.hpp"

namespace faultline::virtual_time {

struct ProgramToStart {
  NodeId host = kClients;
  std::string directory;
  std::vector<std::string> argv;         // argv[0] is a path
  std::vector<std::string> environment;  // NAME=VALUE, all that there is
  std::string temporary = {};            // the folder that is its /tmp; empty: the host's
  int output = -1;                       // descriptors of ours for what it prints
  int errors = -1;
  std::vector<std::shared_ptr<File>> files = {};  // its descriptors 0, 1, ..., where not null
  // It replaces `directory` and `temporary`, and argv[0] is looked up in its PATH.
  std::shared_ptr<const HostRoot> root = nullptr;
  // It has the rights of the user who started us, and we answer when it lists a folder.
  bool is_tested_command = false;
  // It is not traced until it calls install_filter() itself, which makes its start cheaper.
  bool filters_itself = false;
  bool is_command = false;  // It runs beside the node's own program.
};

class Supervisor {
 public:
  // Go's runtime looks after itself every 20 us, which would cost half of all stops.
  static constexpr Duration kShortestSleep = kMillisecond;

  explicit Supervisor(const WorldOptions& options);  // throws std::system_error
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Error: it cannot be started.
  Result<Process*> start(const ProgramToStart& program);
  void kill(Process& program);  // and all that it started, as pause()
  void end_all(const std::function<bool(const Process&)>& are_meant);
  void pause(Process& program, bool pauses);
  enum class Wish : std::uint8_t {
    go_on,
    stop,  // The process gets SIGTERM, once.
    halt,  // All ends where it is. The process gets SIGUSR1, to store what it has.
  };
  // Runs until the process has ended or the world is halted, by `ask` or by the watchdog. `ask` is
  // called many times in a second of real time. Error: nothing can happen any more.
  Result<void> run(Process& process, std::function<Wish()> ask);
  bool is_halted() const { return is_halted_; }
  void signal(Process& process, int signal);
  // To the thread, if there is one.
  void signal(Process& process, Thread* thread, siginfo_t told);
  ProgramAlarm& alarm_of(Process& process);
  // Chance and time are from now on as if nothing had happened yet, and the controller is outside
  // of both: it runs as soon as something reaches it, to where it waits, and no other program can
  // tell how much it did. So a run from a schedule is the run from the seed that wrote it.
  void begin_anew(Process& controller);
  void reseed(std::uint64_t seed);  // See CheckpointPower.
  void stop_counting_points();
  // Takes up the work in a fork of the supervisor's process, before the programs are restored.
  void go_on_in_fork();

  Duration run_time() const { return run_clock_.now(); }  // as the history has it
  // Returns the real CPU time of the run so far: that of its programs, and of the supervisor.
  // Nothing in the run may depend on it.
  Duration cpu_time() const;

  // For the answers to system calls.
  Host& host(NodeId node) { return hosts_[static_cast<std::size_t>(node) + 1]; }
  // As the asking process calls them; null: there is none.
  Process* find(pid_t number, const Process& asking) const;
  Thread* find_thread(pid_t number, const Process& asking) const;
  // The kernel has the signal, and the receiver will find it; if it waits, its call is interrupted.
  void signalled(Thread& receiver, int signal);
  void signalled(Process& receiver, int signal);
  // Those that kill() means by it.
  std::vector<Process*> find_group(pid_t target, const Thread& sender) const;
  void signalled_group(pid_t target, const Thread& sender, int signal);  // as kill() names them
  // Writes a file that the process may read, and returns its path.
  std::string write_scratch(const std::string& text, const Process& reader);
  void refuse(const Thread& thread, std::string what);
  static std::string program_of(const Thread& thread);  // its name
  static std::string name_of(const Process& process);   // "etcd on n1"

  Loading loading;
  World world;
  Network network;
  Files files;
  Processes processes;
  Debugging debugging;
  Tally tally;
  CodeFiles code;
  std::optional<Holds> holds;             // It is made when the controller first asks for one.
  std::optional<Probes> probes;           // Only a run with --coverage has them.
  std::optional<RunningCommand> command;  // of `faultline run`
  std::optional<WorkMeter> work;          // Only such a command has one.
  Onlooker* onlooker = nullptr;           // Only a run of `faultline debug` has one.
  Spinning spinning{*this};
  Watchdog watchdog;
  // Gives the user a note at once.
  std::function<void(const std::string&)> say = [](const std::string& /*note*/) {};
  std::unique_ptr<Points> points;                        // null: they are not counted
  std::function<std::string(std::string_view)> service;  // answers requests of the controller
  // Ends a restored run that is about to differ from one without checkpoints. It does not return.
  std::function<void(const std::string& why)> give_up;

 private:
  bool is_to_halt() const { return wish_ == Wish::halt || !watchdog.reason().empty(); }
  void halt(Process& controller);
  void run(Thread& thread);
  // Prepares a thread that may make so many calls. Returns false if it is held instead.
  bool prepare(Thread& thread, std::int64_t calls_left);
  void run_due();              // what is to happen by now, and who is timeless
  void stop_if_due(Time now);  // for `replay --stop-at`
  void note_running(Process& process, Duration ahead);
  bool finish_call(Thread& thread);  // false: it waits
  // transfers.cpp
  void carry_out_requests(Thread& thread);
  void note_transfer(const Thread& thread, const Reply& reply);
  void note_transfer(Process& process, const File& file, bool is_write, long bytes) const;
  // skipped_stops.cpp
  bool needs_next_stop(const Thread& thread) const;
  void allow_shortcuts(const Thread& thread);
  bool note_skipped_stops(Thread& thread);  // Returns whether there were any.
  // interruption.cpp
  std::uint64_t draw_steps(Thread& thread);  // instructions until it is interrupted; 0: it is not
  bool go_steps(Thread& thread, std::uint64_t count);
  void resume(Thread& thread);  // It goes by single steps while the WorkMeter counts them.
  // stops.cpp
  bool run_to_stop(Thread& thread);  // false: it has ended, or cannot go on yet
  struct LongRun;                    // of a thread that does not stop
  void take_ring(const Thread& thread);
  bool watch_long_run(Thread& thread, LongRun& run);
  bool take_call(Thread& thread, LongRun& run);  // false: it was answered silently, and goes on
  bool ends_turn(Thread& thread, Spinning::Outcome outcome);
  void add_child(Thread& parent, int event);
  void after_exec(Thread& thread);
  void release_parent(Thread& thread);
  void end_others(Thread& thread);
  bool handle_signal(Thread& thread, int signal);  // true: it is not to go on at once
  bool emulate(Thread& thread);
  bool leave_answer(Tracee& tracee, int signal) const;  // true: it was in the code of KnownAnswers
  void note_stop(const Thread& thread);
  void note_call(const Thread& thread, const Reply& reply);
  Thread& add_thread(Process& process, pid_t tid);
  void end(Thread& thread);
  void end(Process& process);
  bool has_died(Thread& thread);
  Process& add_process(Host& host, Process* parent, pid_t number);

  class RunClock final : public Clock {  // as the controller has it
   public:
    explicit RunClock(const World& world) : world_(world) {}
    Time now() const override { return world_.now() - begin_; }
    void call_at(Time /*when*/, std::function<void()> /*callback*/) override {}
    void begin() { begin_ = world_.now(); }

   private:
    const World& world_;
    Time begin_ = 0;
  };

  const std::string directory_;
  const Duration stops_after_;
  Time stop_at_ = kNever;  // of the world
  Rng chance_;
  SharedProcessor processor_;
  RunClock run_clock_{world};
  std::vector<Host> hosts_;                // the clients' first
  std::unique_ptr<Points> former_points_;  // A call of theirs may still be under way.
  std::function<Wish()> ask_;
  Wish wish_ = Wish::go_on;
  bool is_halted_ = false;
};

}  // namespace faultline::virtual_time
