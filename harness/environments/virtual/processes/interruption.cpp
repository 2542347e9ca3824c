// Interruptions of a thread between two system calls, as a processor's timer makes them: what it
// has begun, such as to count something up, others see half done. The thread goes on instruction by
// instruction until then, so that the same seed interrupts it at the same one.
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include <csignal>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// Whether the thread is about to end, or to become another program.
bool is_leaving(const Tracee& tracee) {
  const long call = tracee.call();
  return call == SYS_exit || call == SYS_exit_group || call == SYS_execve || call == SYS_execveat;
}

// A single step would swallow the program's own int3, and pushf would copy the trap flag. If
// SIGTRAP is blocked when the step ends, the kernel resets its handler.
bool would_notice_step(const Tracee& tracee) {
  constexpr long kSyscall = 0x050f;
  std::uint64_t blocked = 0;
  user_regs_struct regs{};
  ::ptrace(PTRACE_GETSIGMASK, tracee.tid(), sizeof blocked, &blocked);
  ::ptrace(PTRACE_GETREGS, tracee.tid(), 0, &regs);
  const long code = ::ptrace(PTRACE_PEEKTEXT, tracee.tid(), regs.rip, 0);
  const std::uint64_t call = (code & 0xffff) == kSyscall ? regs.rax : regs.orig_rax;
  return (code & 0xff) == 0xcc || (code & 0xff) == 0x9c || call == SYS_rt_sigprocmask ||
         (blocked & 1U << (SIGTRAP - 1)) != 0;
}

}  // namespace

// Threads meet most often when they have just begun. A step costs as much as a stop, so it happens
// seldom.
std::uint64_t Supervisor::draw_steps(Thread& thread) {
  constexpr std::uint32_t kYoung = 2;
  constexpr std::uint64_t kOneInYoung = 2;
  constexpr std::uint64_t kOneIn = 64;
  constexpr std::uint64_t kFewest = 16;
  constexpr std::uint64_t kDoublings = 10;
  if (!processes.interrupts_threads || thread.process->is_timeless ||
      thread.process->threads.size() < 2)
    return 0;
  const bool is_young = thread.turns < kYoung;
  if (is_young) ++thread.turns;
  Rng& chance = world.chance();
  if (!chance.chance(1, is_young ? kOneInYoung : kOneIn) || is_leaving(thread.tracee)) return 0;
  const std::uint64_t most = kFewest << chance.below(kDoublings);
  return 1 + chance.below(most);
}

// False: it has come to a stop before, which run_to_stop() finds.
bool Supervisor::go_steps(Thread& thread, std::uint64_t count) {
  for (std::uint64_t i = 0; i < count || is_our_code(thread.tracee.instruction()); ++i) {
    if (probes) probes->pass(thread);
    if (!thread.tracee.take_step()) return false;
  }
  carry_out_requests(thread);
  return true;
}

void Supervisor::resume(Thread& thread) {
  const bool is_counted = work && !thread.process->is_timeless && !is_leaving(thread.tracee);
  for (; is_counted && work->wants_step() && !would_notice_step(thread.tracee); work->note_step()) {
    if (probes) probes->pass(thread);
    if (!thread.tracee.take_step()) return;
  }
  thread.tracee.resume();
}

}  // namespace faultline::virtual_time
