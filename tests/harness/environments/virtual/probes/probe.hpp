// Probes: short programs that make system calls and state what each returns. Each is a test of its
// own. Most run on the kernel, too, which shows that what they expect is what Linux does.
//
// A probe runs in a process of its own, in an empty folder in memory, and need not clean up.
#pragma once

#include <pthread.h>
#include <sys/resource.h>
#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::virtual_time::probes {

enum class Kind : std::uint8_t {
  like_linux,  // runs on the kernel and in virtual time
  virtual_only,
  faulty_disks,  // the same, in a world whose disks may be told to fail
  program        // is no test: a test starts it
};

bool add_probe(const char* name, Kind kind, void (*body)());
#define PROBE_OF_KIND(name, kind)                                              \
  void name();                                                                 \
  [[maybe_unused]] const bool kHas##name = add_probe(#name, Kind::kind, name); \
  void name()
#define PROBE(name) PROBE_OF_KIND(name, like_linux)
#define VIRTUAL_PROBE(name) PROBE_OF_KIND(name, virtual_only)
#define DISK_PROBE(name) PROBE_OF_KIND(name, faulty_disks)
#define PROGRAM(name) PROBE_OF_KIND(name, program)

// Runs a probe in this process, and returns the exit status; -1 if there is no such probe.
int run_probe(std::string_view name);

// Checks. A call that returns -1 gives the negated `errno`.
long outcome(long result);
void check(const char* file, int line, long found, long expected);
void check(const char* file, int line, std::string_view found, std::string_view expected);
void check_part(const char* file, int line, std::string_view found, std::string_view part);
#define GIVES(call, expected) \
  check(__FILE__, __LINE__, outcome(static_cast<long>(call)), static_cast<long>(expected))
#define HOLDS(condition) GIVES(static_cast<bool>(condition), true)
#define READS(text, expected) check(__FILE__, __LINE__, text, expected)
#define CONTAINS(text, part) check_part(__FILE__, __LINE__, text, part)
// The call waits, and another thread carries out the action meanwhile.
#define GIVES_AFTER(action, call, expected) (Later([&] { action; }), GIVES(call, expected))

// Makes the test end as skipped unless a check fails. The probe must then return.
void skip_rest(const char* reason);

// Returns when all other threads and processes of the probe wait. In virtual time it takes 5 ms.
void settle();
void sleep_ms(long ms);
long now_ms();  // by the monotonic clock

// Carries out an action in another thread as soon as all others wait. That thread takes no signals.
// The action must outlive this object, whose destructor waits for it.
class Later {
 public:
  template <class Action>
  explicit Later(const Action& action)
      : action_(&action), call_([](const void* it) { (*static_cast<const Action*>(it))(); }) {
    start();
  }
  ~Later();
  Later(const Later&) = delete;
  Later& operator=(const Later&) = delete;

 private:
  void start();

  const void* action_;
  void (*call_)(const void*);
  pthread_t thread_{};
};

// Forks. The child ends with its parent at the latest.
pid_t fork_child();
[[noreturn]] void leave();  // exits with 0 unless a check has failed
template <class Body>
pid_t child(const Body& body) {
  const pid_t pid = fork_child();
  if (pid != 0) return pid;
  body();
  leave();
}
int end_of(pid_t child);  // waits for it; returns its exit status, or 128 and the signal

// Installs a handler that counts the signal.
void catch_signal(int signal, int flags = 0);
int caught();      // returns how many were handled since the last call
void interrupt();  // sends SIGUSR1 to the first thread
void block(int signal);

struct Ends {
  int in;  // of a pipe: the one to read from
  int out;
};
Ends make_pipe(int flags = 0);
Ends make_pair(int type);                                        // of Unix sockets
int make_file(const char* path, std::string_view content = "");  // open for reading and writing
long put(int descriptor, std::string_view bytes);
long fill(int descriptor);  // writes until it fails, and returns that call's result
// Returns what one read() gives, or the name of its error.
std::string take(int descriptor, std::size_t most = 1 << 16);
std::string text_at(const std::string& path);  // the same for a file that is opened first
int events_of(int descriptor);                 // as poll() reports them without waiting
void* nowhere();                               // memory that can be neither read nor written

// No descriptor can be opened while this lives, except for `spare` ones.
class NoDescriptors {
 public:
  explicit NoDescriptors(int spare = 0);
  ~NoDescriptors();
  NoDescriptors(const NoDescriptors&) = delete;
  NoDescriptors& operator=(const NoDescriptors&) = delete;

 private:
  rlimit before_{};
};

// Makes a system call as compilers write it, which is where a program looks for a known answer
// first. Returns an error number below 0 if it fails.
template <int kNumber>
long ask(long first, long second, long third, long fourth = 0) {
  long result = 0;
  register long in_r10 asm("r10") = fourth;  // NOLINT(hicpp-no-assembler)
  register long in_r8 asm("r8") = 0;         // NOLINT(hicpp-no-assembler)
  register long in_r9 asm("r9") = 0;         // NOLINT(hicpp-no-assembler)
  asm volatile("mov %1, %%eax\n syscall"     // NOLINT(hicpp-no-assembler)
               : "=a"(result)
               : "i"(kNumber), "D"(first), "S"(second), "d"(third), "r"(in_r10), "r"(in_r8),
                 "r"(in_r9)
               : "rcx", "r11", "memory");
  return result;
}

inline constexpr int kClosed = 900;  // a descriptor that is not open

}  // namespace faultline::virtual_time::probes
