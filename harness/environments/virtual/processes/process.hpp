// The programs of the virtual world, as the supervisor knows them: hosts, processes, threads. Plain
// data, owned by the supervisor; one thread.
#pragma once

#include <sys/socket.h>
#include <sys/types.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/rng.hpp"
#include "harness/environments/virtual/files/file.hpp"
#include "harness/environments/virtual/loading/image.hpp"
#include "harness/environments/virtual/processes/alarms.hpp"
#include "harness/environments/virtual/processes/tracee.hpp"
#include "harness/environments/virtual/roots/host_root.hpp"

namespace faultline::virtual_time {

struct Host {
  NodeId node = kClients;
  std::uint64_t started = 0;  // programs, by us
  std::size_t index = 0;      // of its clock
  HostClock* clock = nullptr;
  std::string name = {};  // as uname() has it
};

struct Process;
struct Listing;
class Pipe;
class ProcessFile;
class Scheduler;

enum class Pause : std::uint8_t {
  by_nemesis = 1,
  by_signal = 2,
  after_computing = 4,
  by_tracer = 8,
  until_start = 128
};

// What programs call a process or thread, which may have made a namespace of its own.
struct OwnName {
  pid_t number = 0;
  std::uint64_t space = 0;  // the namespace
  friend bool operator==(const OwnName&, const OwnName&) = default;
};
OwnName own_name(pid_t number);
// Returns a number for the process's namespace of that kind, such as "pid"; 0 if it is gone.
std::uint64_t namespace_of(pid_t number, const char* kind);

// The /tmp of a program and of all that it starts.
struct OwnTemporary {
  std::string folder;          // empty: it has the host's
  std::set<std::string> kept;  // These folders of the host's /tmp are shown in it.
};

// Why a system call is looked at: it has just been made, or its wait is over.
enum class Woken : std::uint8_t { not_yet, by_event, by_time, by_signal };

inline constexpr Duration kUsualTimerSlack = 50 * kMicrosecond;

// A thread's turns since it last waited or achieved something. See Spinning.
struct Polling {
  Time since = kNever;         // the end of the first one
  Duration worked_before = 0;  // Thread::worked then
  std::uint64_t state = 0;     // a hash of its registers and stack at the end of an earlier turn
  int misses = 0;              // turns since it was last in that state
  Time begun = kNever;         // the beginning of the first turn
  std::int64_t clock_readings = 0;  // of any clock, since then
  int slow_readings = 0;            // that it has made while it calibrates a loop
  std::uint64_t pause = 0;          // the address of the last `pause` since its last call
  bool is_endless = false;          // Only another thread can end its loop.
  bool is_at_breakpoint = false;
  bool was_forced = false;  // The real clock has ended this turn.
  bool rests = false;       // between its turns
};

// What a system call has done so far, if it waits between its parts.
struct Progress {
  std::size_t bytes = 0;
  long messages = 0;
  Time until = kNever;  // the time limit of recvmmsg(), by the host's clock
};

// As the kernel takes it: the handler, the flags, the restorer and the mask.
using SignalAction = std::array<std::uint64_t, 4>;

using Breakpoints = std::array<std::uint64_t, 4>;  // addresses, and then zeros

// The work of a program and of all that it has started. See Watchdog.
struct ProgramLoad {
  std::uint64_t calls = 0;
  std::uint64_t messages = 0;  // writes to sockets and pipes, by a process that also reads them
  Duration real_time = 0;
};

struct Thread final : Sleeper {
  Thread(Scheduler& its_scheduler, Process& its_process, pid_t tid)
      : scheduler(its_scheduler), process(&its_process), tracee(tid) {}
  void wake(std::uint64_t wait) override;

  Scheduler& scheduler;
  Process* process;
  Tracee tracee;
  OwnName name;
  bool in_call = false;  // at the entry of a system call that is not answered yet
  bool goes_to_kernel = false;  // Its last call that stopped was not answered by us.
  bool ended = false;
  int processor = -1;              // of the machine, to which it is held
  std::optional<bool> is_monitor;  // of Go's runtime; nothing: it has not been looked at
  bool yields = false;             // it waits for others without saying so in a system call
  Thread* vfork_parent = nullptr;  // it sleeps until this one has a program of its own
  bool is_vfork_parent = false;
  std::uint64_t cleared_at_exit = 0;  // an address
  Duration worked = 0;                // on a processor
  std::uint32_t turns = 0;            // that it had: the first few
  Duration timer_slack = kUsualTimerSlack;  // Its timed waits end so much later.
  Duration first_timer_slack = kUsualTimerSlack;
  bool is_compiler = false;                    // of a JVM
  std::uint8_t futex_waits = 0;                // the first few
  std::uint64_t affinity = ~std::uint64_t{0};  // as it has set it
  Polling polling;
  int slow_readings_left = 0;  // See Spinning.
  Progress progress;
  Breakpoints breakpoints{};
  bool is_new = true;         // It has not had a turn yet.
  bool is_held = false;       // It neither sleeps nor can run; see Holds.
  std::uint64_t held_at = 0;  // It was held at this address, and has not run since.

  bool asleep = false;
  std::uint64_t wait = 0;  // the number of its present wait, or of the last one
  Woken woken = Woken::not_yet;
  Time deadline = kNever;         // by its host's clock
  std::uint64_t alarm = 0;        // that rings then
  bool goes_on = false;           // a call that the last signal interrupted is made again
  std::shared_ptr<Pipe> opening;  // by a call that waits for somebody at the other end
  bool signalled = false;         // while its call was to be looked at again
  int looks = 0;                  // at files by poll() and select(), without waiting, one after the
  Time looked = 0;                // other; and when the last one was
};

struct ProcessTimer {  // that a process has made by timer_create()
  Dial dial = Dial::uptime;
  int overrun = 0;
  std::unique_ptr<ProgramAlarm> alarm;
};

struct ProcessorTimer {    // ITIMER_VIRTUAL or ITIMER_PROF
  Duration next = kNever;  // in Process::worked
  Duration interval = 0;
};

struct Process {
  Host* host = nullptr;
  Process* parent = nullptr;   // null: started by us
  Process* program = nullptr;  // the one that was started by us and that it comes from, or itself
  std::uint32_t index = 0;     // of all processes; the first has 1
  Rng own_chance{0};           // of a program and all that come from it: see chance()
  bool is_timeless = false;    // what it does takes no time, and nobody else notices it
  bool is_command = false;     // It was started beside the node's own program.
  pid_t number = 0;
  OwnName name;
  std::shared_ptr<const HostRoot> root;  // null: it has the machine's files, and its real user
  User user;
  std::shared_ptr<Listing> listing;  // the rest of a folder that it is reading
  OwnTemporary temporary;        // of one that was started by us,
  std::uint64_t mounts = 0;      // and its mount namespace then
  bool first_has_ended = false;  // the thread whose number it has
  std::uint64_t loaded = 0;      // the number of its exec, which its forks keep
  std::uint64_t memory = 0;      // the number of its address space
  std::map<int, std::shared_ptr<File>> files;  // that are ours, by descriptor
  std::uint64_t low_files = 0;                 // It has a bit for each of these below 64.
  std::uint64_t threaded_memory = 0;           // It has started a thread in this address space.
  std::set<pid_t> attached;                    // It traces these threads of its parent.
  Image image;
  std::vector<Thread*> threads;
  Thread* monitor = nullptr;            // of Go's runtime; null: it has not slept yet
  std::uint64_t restarting = 0;         // signals after whose handlers calls go on
  SignalAction illegal_action{};        // for SIGILL; see Probes
  std::uint8_t pauses = 0;              // why it does not run: of Pause
  std::vector<Thread*> held;            // threads that could run, were it not paused
  std::unique_ptr<ProgramAlarm> alarm;  // SIGALRM; null: it never set one
  std::map<int, ProcessTimer> timers;
  std::array<ProcessorTimer, 2> processor_timers;
  // The next sync through each of these descriptors fails, if it still has that file. Mappings
  // count as descriptor -1.
  std::map<int, ino_t> unreported_errors;
  std::shared_ptr<File> completions;     // of asynchronous calls; null: there were none
  Duration worked = 0;                   // all its threads, on a processor
  Time last_ran = 0;                     // in the time of the run
  Duration children_worked = 0;          // that have ended
  std::shared_ptr<ProcessFile> as_file;  // a pidfd; null: nobody has one
  bool may_ask = true;                   // KnownAnswers; not if it has a filter that would object
  std::uint64_t own_timer = KnownAnswers::kNone;  // see KnownAnswers::timer
  ProgramLoad load;                               // of one that was started by us
  bool has_received = false;                      // from a socket or pipe
  bool ended = false;
  int status = 0;  // as waitpid() says
  std::string
      crash_stack;  // This is where it got a signal such as SIGSEGV that it does not handle.
  // Its threads that wait for a child to end, with the numbers of those waits.
  std::vector<std::pair<Thread*, std::uint64_t>> waiting_parents;

  // A server that forks its workers, as PostgreSQL does, may share memory with them.
  bool is_forked_worker() const {
    return parent != nullptr && parent->loaded == loaded && has_received;
  }
  // All such processes are told the same numbers and times of a file.
  bool is_told_usual_files() const { return !root && !is_timeless; }
  Rng& chance() const { return program->own_chance; }     // what it is told if it asks for some
  void open(int descriptor, std::shared_ptr<File> file);  // closes what was there
  void close(int descriptor);                             // no descriptor of ours: nothing
  std::shared_ptr<File> file(int descriptor) const;       // null: none of ours
};

ucred credentials_of(const Thread& thread);  // as another program is told them

// A mask that the kernel tells of the thread: "SigBlk:", "SigPnd:", ...; bit 0 is signal 1.
std::uint64_t signals_of(const Thread& thread, std::string_view which);

}  // namespace faultline::virtual_time
