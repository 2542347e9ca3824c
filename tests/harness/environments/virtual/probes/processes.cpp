// Processes, threads and signals.
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/sched.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

constexpr pid_t kNoProcess = 5'000'000;  // above the kernel's highest number

void wait_for_ever() {
  for (;;) ::pause();
}

std::uint64_t bit_of(int signal) {
  return std::uint64_t{1} << (signal - 1);
}

PROBE(AParentWaitsForItsChild) {
  int status = 0;
  siginfo_t told{};
  GIVES(::wait(&status), -ECHILD);
  const pid_t pid = child(wait_for_ever);
  GIVES(::waitpid(pid, &status, WNOHANG), 0);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), ::waitpid(pid, &status, 0), -EINTR);
  GIVES_AFTER(::kill(pid, SIGTERM), ::waitid(P_PID, static_cast<id_t>(pid), &told, WEXITED), 0);
  GIVES(told.si_status, SIGTERM);
  catch_signal(SIGCHLD);
  const pid_t other = child(wait_for_ever);
  GIVES_AFTER(::kill(other, SIGKILL), ::pause(), -EINTR);
}

PROBE(OnlyASignalThatIsHandledEndsASleep) {
  const Ends pipe = make_pipe();
  const pid_t pid = child([&] {
    ::signal(SIGHUP, SIG_IGN);
    catch_signal(SIGUSR1);
    block(SIGUSR1);
    pollfd asked{pipe.in, POLLIN, 0};
    GIVES(::poll(&asked, 1, -1), 1);
  });
  settle();
  for (const int signal : {0, SIGHUP, SIGUSR1, SIGWINCH}) {
    GIVES(::kill(pid, signal), 0);
    GIVES(::tgkill(pid, pid, signal), 0);
  }
  GIVES(::kill(pid, 99), -EINVAL);
  GIVES(::tgkill(kNoProcess, pid, SIGTERM), -ESRCH);
  GIVES(::kill(kNoProcess, SIGSTOP), -ESRCH);
  settle();
  put(pipe.out, "x");
  GIVES(end_of(pid), 0);
}

PROBE(ASignalGoesToAThreadThatDoesNotBlockIt) {
  catch_signal(SIGUSR1);
  block(SIGUSR1);
  const Ends ready = make_pipe();
  const auto wait = [&] {
    sigset_t none;
    ::sigemptyset(&none);
    put(ready.out, "x");
    GIVES(::sigsuspend(&none), -EINTR);
  };
  const Later other(wait);
  take(ready.in);
  settle();
  GIVES(end_of(child([] { ::kill(::getppid(), SIGUSR1); })), 0);
}

PROBE(ASignalReachesAProcessGroup) {
  GIVES(end_of(child([] {})), 0);
  const pid_t outside = child([] { GIVES(::poll(nullptr, 0, -1), 0); });
  const pid_t leader = child(wait_for_ever);
  const pid_t member = child(wait_for_ever);
  GIVES(::setpgid(leader, leader) + ::setpgid(member, leader), 0);
  settle();
  GIVES(::kill(-leader, SIGTERM), 0);
  GIVES(end_of(leader), 128 + SIGTERM);
  GIVES(end_of(member), 128 + SIGTERM);
  ::kill(outside, SIGKILL);
  GIVES(end_of(outside), 128 + SIGKILL);
}

VIRTUAL_PROBE(AStoppedProcessWaitsForSigcont) {
  const Ends pipe = make_pipe(O_NONBLOCK);
  const pid_t pid = child([&] {
    ::kill(::getpid(), SIGSTOP);
    put(pipe.out, "on");
  });
  settle();
  READS(take(pipe.in), "EAGAIN");
  GIVES(::kill(pid, SIGCONT), 0);
  GIVES(end_of(pid), 0);
  READS(take(pipe.in), "on");
  const pid_t other = child([] { ::poll(nullptr, 0, -1); });
  settle();
  ::kill(other, SIGSTOP);
  ::kill(other, SIGCONT);
  settle();
  ::kill(other, SIGSTOP);
  ::kill(other, SIGKILL);
  GIVES(end_of(other), 128 + SIGKILL);
}

PROBE(SigtimedwaitTakesASignalOrGivesUp) {
  const std::uint64_t wanted = bit_of(SIGUSR2);
  const auto wait = [&](const timespec* limit) {
    return ::syscall(SYS_rt_sigtimedwait, &wanted, nullptr, limit, sizeof wanted);
  };
  const timespec at_once{};
  const timespec moment{0, 2'000'000};
  block(SIGUSR2);
  catch_signal(SIGUSR1);
  GIVES(wait(&at_once), -EAGAIN);
  GIVES(wait(&moment), -EAGAIN);
  GIVES_AFTER(interrupt(), wait(nullptr), -EINTR);
  GIVES_AFTER(::tgkill(::getpid(), ::getpid(), SIGUSR2), wait(nullptr), SIGUSR2);
}

PROBE(ASignalFileGivesTheSignalsOfItsMask) {
  const auto make = [](long file, std::uint64_t mask, int flags) {
    return ::syscall(SYS_signalfd4, file, &mask, sizeof mask, flags);
  };
  block(SIGUSR1);
  block(SIGUSR2);
  GIVES(make(-1, 0, O_APPEND), -EINVAL);
  const auto file = static_cast<int>(make(-1, bit_of(SIGUSR1), SFD_NONBLOCK));
  const int copy = ::dup(file);
  ::raise(SIGUSR2);
  READS(take(file), "EAGAIN");
  GIVES(make(file, bit_of(SIGUSR2), 0), file);
  READS(take(copy, 8), "EINVAL");
  signalfd_siginfo told{};
  GIVES(::read(copy, &told, sizeof told), sizeof told);
  GIVES(told.ssi_signo, SIGUSR2);
  ::fcntl(file, F_SETFL, 0);
  const pid_t sender = child([] {
    settle();
    ::kill(::getppid(), SIGUSR2);
    wait_for_ever();
  });
  GIVES(::read(file, &told, sizeof told), sizeof told);
  GIVES(told.ssi_pid, sender);
  ::raise(SIGUSR2);
  GIVES(::read(file, nowhere(), sizeof told), -EFAULT);
}

PROBE(APidfdSignalsItsProcessAndShowsItsEnd) {
  GIVES(::syscall(SYS_pidfd_open, kNoProcess, 0), -ESRCH);
  const pid_t pid = child(wait_for_ever);
  const long first = ::syscall(SYS_pidfd_open, pid, 0);
  pollfd asked{static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)), POLLIN, 0};
  GIVES(::poll(&asked, 1, 0), 0);
  GIVES_AFTER(::syscall(SYS_pidfd_send_signal, first, SIGTERM, nullptr, 0), ::poll(&asked, 1, -1),
              1);
}

PROBE(CloneGivesAPidfdIfItIsAsked) {
  for (const bool is_third : {false, true}) {
    pollfd asked{-1, POLLIN, 0};
    clone_args arguments{};
    arguments.flags = CLONE_PIDFD;
    arguments.pidfd = reinterpret_cast<std::uint64_t>(&asked.fd);
    arguments.exit_signal = SIGCHLD;
    const Ends pipe = make_pipe();
    const long pid = is_third ? ::syscall(SYS_clone3, &arguments, sizeof arguments)
                              : ::syscall(SYS_clone, CLONE_PIDFD | SIGCHLD, 0, &asked.fd, 0, 0);
    if (pid < 0 && errno == ENOSYS) return skip_rest("clone3() is not allowed here");
    ::close(pid == 0 ? pipe.out : pipe.in);
    if (pid == 0) ::_exit(static_cast<int>(take(pipe.in).size()));
    GIVES(::poll(&asked, 1, 0), 0);
    GIVES_AFTER(::close(pipe.out), ::poll(&asked, 1, -1), 1);
  }
}

PROGRAM(UseWhatExecKept) {
  GIVES(put(50, "kept"), 4);
  GIVES(put(60, "closed"), -EBADF);
  // The signal must not go to a thread that is gone.
  sigset_t none;
  ::sigemptyset(&none);
  catch_signal(SIGALRM);
  block(SIGALRM);
  ::ualarm(1000, 0);
  GIVES(::sigsuspend(&none), -EINTR);
  leave();
}

void become(const char* program) {
  ::execl("/proc/self/exe", "probe", "inside", program, nullptr);
}

PROBE(ExecClosesWhatIsMarkedAndEndsOtherThreads) {
  for (const bool by_first_thread : {true, false}) {
    const Ends pipe = make_pipe();
    const pid_t pid = child([&] {
      ::dup2(pipe.out, 50);
      ::dup3(pipe.out, 60, O_CLOEXEC);
      const auto wait = [] { wait_for_ever(); };
      const auto exec = [] {
        GIVES(::execl("/none", "none", nullptr), -ENOENT);
        become("UseWhatExecKept");
      };
      const Later other(wait);
      by_first_thread ? exec() : (void)Later(exec);
    });
    ::close(pipe.out);
    GIVES(end_of(pid), 0);
    READS(take(pipe.in), "kept");
    READS(take(pipe.in), "");
  }
}

PROBE(TheParentOfVforkWaitsUntilItsChildHasEnded) {
  static volatile int step = 0;
  catch_signal(SIGUSR1);
  const auto run = [](void* /*nothing*/) {
    ::syscall(SYS_kill, ::getppid(), SIGUSR1);
    sleep_ms(3);
    step = 1;
    return 0;
  };
  alignas(16) static std::array<char, 1 << 16> stack;
  const pid_t pid = ::clone(run, stack.end(), CLONE_VM | CLONE_VFORK | SIGCHLD, nullptr);
  GIVES(step, 1);
  GIVES(end_of(pid), 0);
  GIVES(caught(), 1);
}

PROBE(AProcessLivesUntilItsLastThreadHasEnded) {
  const Ends pipe = make_pipe();
  const pid_t pid = child([&] {
    const auto last = [&] {
      put(pipe.out, "last");
      ::syscall(SYS_exit, 0);
    };
    const Later other(last);
    ::syscall(SYS_exit, 0);
  });
  ::close(pipe.out);
  READS(take(pipe.in), "last");
  READS(take(pipe.in), "");
  GIVES(end_of(pid), 0);
}

PROBE(AFatalSignalEndsAllThreads) {
  for (const bool in_first_thread : {true, false}) {
    const Ends pipe = make_pipe();
    const pid_t pid = child([&] {
      const auto wait = [] { wait_for_ever(); };
      const auto crash = [] {
        sleep_ms(10);
        __builtin_trap();
      };
      const rlimit no_core{};
      ::setrlimit(RLIMIT_CORE, &no_core);
      const Later other(wait);
      in_first_thread ? crash() : (void)Later(crash);
    });
    ::close(pipe.out);
    READS(take(pipe.in), "");
    GIVES(end_of(pid), 128 + SIGILL);
  }
}

VIRTUAL_PROBE(ANamespaceEndsWithItsFirstProcess) {
  const Ends pipe = make_pipe();
  const pid_t pid = child([] {
    GIVES(::unshare(CLONE_NEWPID), 0);
    const auto be_first = [] {
      const pid_t second = child(wait_for_ever);
      GIVES(second, 2);
      child(wait_for_ever);
      settle();
      ::kill(second, SIGTERM);
      GIVES(end_of(second), 128 + SIGTERM);
    };
    GIVES(end_of(child(be_first)), 0);
  });
  ::close(pipe.out);
  READS(take(pipe.in), "");
  GIVES(end_of(pid), 0);
}

VIRTUAL_PROBE(AThreadThatNeverWaitsLetsOthersRun) {
  static volatile bool is_done = false;
  const auto work = [] {
    int calls = 0;
    for (; !is_done && calls < 10'000; ++calls) ::close(kClosed);
    return calls;
  };
  GIVES_AFTER(is_done = true, work() < 10'000, true);
}

// Each call takes a microsecond.
VIRTUAL_PROBE(ASignalThatArrivesAsACallBeginsEndsItsWait) {
  catch_signal(SIGALRM);
  ::ualarm(1, 0);
  GIVES(::poll(nullptr, 0, 1000), -EINTR);
}

// The signals arrive while the child stands at its exec, or just before or after that.
PROBE(ASignalThatIsPendingAtExecGoesToTheNewProgram) {
  for (int i = 0; i < 20; ++i) {
    const pid_t pid = child([] {
      if (::fork() == 0) ::_exit(0);
      ::execl("/bin/sh", "sh", "-c", "exit 7", nullptr);
    });
    for (int sent = 0; sent < 50; ++sent) ::kill(pid, SIGWINCH), ::sched_yield();
    GIVES(end_of(pid), 7);
  }
}

}  // namespace
}  // namespace faultline::virtual_time::probes
