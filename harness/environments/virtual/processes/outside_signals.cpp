#include "harness/environments/virtual/processes/outside_signals.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

// The kernel gives the number 0 to a sender that the receiver's namespace does not have. A program
// with a namespace of its own sees its parents and us in that way, too.
bool is_signal_from_outside(const Thread& thread, int signal) {
  if (signal == SIGILL || signal == SIGSEGV) return false;  // Emulated instructions raise many.
  siginfo_t sent{};
  if (::ptrace(PTRACE_GETSIGINFO, thread.tracee.tid(), 0, &sent) != 0) return false;
  return sent.si_code == SI_USER && sent.si_pid == 0 &&
         thread.name.space == namespace_of(::getpid(), "pid");
}

// SIGKILL does not name its sender. But a process that the world kills is ended at that moment, and
// is not found dead later. The exceptions are a program that we refuse to start, and a child that
// has asked to die with its parent.
void give_up_if_killed_from_outside(Supervisor& supervisor, const Thread& thread) {
  const Process& process = *thread.process;
  if (!WIFSIGNALED(process.status) || WTERMSIG(process.status) != SIGKILL) return;
  if (thread.tracee.call() == SYS_execve || thread.tracee.call() == SYS_execveat) return;
  if (process.parent != nullptr && process.parent->ended) return;
  supervisor.watchdog.give_up(Supervisor::name_of(process) +
                              " was killed from outside of the run, perhaps for lack of memory");
}

}  // namespace faultline::virtual_time
