#include "harness/environments/virtual/checkpoints/saved_thread.hpp"

#include <cpuid.h>
#include <elf.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <array>
#include <stdexcept>

#include "harness/environments/virtual/checkpoints/errands.hpp"
#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kThreadNotRead = "a thread cannot be read";
constexpr const char* kThreadNotSet = "a thread cannot be restored";

// Without XSAVE, as in qemu's default processor, there are only the registers of x87 and SSE.
int set_of_vector_registers() {
  static const bool kHasXsave = [] {
    std::array<unsigned, 4> answer{};
    __get_cpuid(1, answer.data(), &answer[1], &answer[2], &answer[3]);
    return (answer[2] & bit_OSXSAVE) != 0;
  }();
  return kHasXsave ? NT_X86_XSTATE : NT_PRFPREG;
}

// The kernel has more to do for such a call when the thread goes on, as to put back a signal mask.
bool is_half_interrupted(const user_regs_struct& registers) {
  constexpr long kFirstRestart = -516;  // ERESTART_RESTARTBLOCK
  constexpr long kLastRestart = -512;   // ERESTARTSYS
  const auto result = static_cast<long>(registers.rax);
  return static_cast<long>(registers.orig_rax) >= 0 && result >= kFirstRestart &&
         result <= kLastRestart;
}

}  // namespace

std::vector<siginfo_t> pending_signals(pid_t thread, bool of_process) {
  std::vector<siginfo_t> all;
  for (siginfo_t one{};; all.push_back(one)) {
    const __ptrace_peeksiginfo_args asked{all.size(), of_process ? 1U : 0U, 1};
    if (must(::ptrace(PTRACE_PEEKSIGINFO, thread, &asked, &one), kThreadNotRead) == 0) return all;
  }
}

SavedThread::SavedThread(const Thread& thread)
    : number_(thread.tracee.tid()),
      pending_(pending_signals(number_, false)),
      cleared_at_exit_(thread.cleared_at_exit),
      nice_(::getpriority(PRIO_PROCESS, static_cast<id_t>(number_))),
      name_(Supervisor::program_of(thread)) {
  constexpr std::size_t kMaxVectorRegisters = 1 << 15;
  must(::ptrace(PTRACE_GETREGS, number_, 0, &registers_), kThreadNotRead);
  vector_registers_.resize(kMaxVectorRegisters);
  iovec area{vector_registers_.data(), vector_registers_.size()};
  must(::ptrace(PTRACE_GETREGSET, number_, set_of_vector_registers(), &area), kThreadNotRead);
  vector_registers_.resize(area.iov_len);
  vector_registers_.shrink_to_fit();
  must(::ptrace(PTRACE_GETSIGMASK, number_, sizeof blocked_, &blocked_), kThreadNotRead);
  must(::syscall(SYS_get_robust_list, number_, &robust_list_, &robust_list_size_), kThreadNotRead);
  siginfo_t stop{};
  must(::ptrace(PTRACE_GETSIGINFO, number_, 0, &stop), kThreadNotRead);
  is_at_call_ = stop.si_code == (SIGTRAP | PTRACE_EVENT_SECCOMP << 8);
  if (thread.is_vfork_parent) throw std::runtime_error("is just starting another program");
  if (!is_at_call_ && is_half_interrupted(registers_)) {
    throw std::runtime_error("is just being interrupted by a signal");
  }
}

void SavedThread::ask() {
  Errands errands(number_);
  const std::uint64_t place = errands.put(signal_stack_);
  errands.add(SYS_sigaltstack, 0, place);
  errands.run();
  signal_stack_ = errands.get<stack_t>(place);
  signal_stack_.ss_flags &= ~SS_ONSTACK;
}

void SavedThread::restore_settings(pid_t process) const {
  Errands errands(number_);
  errands.add(SYS_sigaltstack, errands.put(signal_stack_), 0);
  errands.add(SYS_set_tid_address, cleared_at_exit_);
  errands.add(SYS_set_robust_list, robust_list_, robust_list_size_);
  errands.add(SYS_prctl, PR_SET_NAME, errands.put_text(name_));
  for (const siginfo_t& signal : pending_) {
    errands.add(SYS_rt_tgsigqueueinfo, process, number_, signal.si_signo, errands.put(signal));
  }
  errands.run();
  ::setpriority(PRIO_PROCESS, static_cast<id_t>(number_), nice_);
}

// After its errands the thread stands at the entry of a call, where the kernel reads all registers
// again. Any other stop is as good as the one at the end of a call.
void SavedThread::restore_stop() const {
  Tracee tracee(number_);
  if (!is_at_call_) {
    tracee.load();
    tracee.regs.orig_rax = ~0ULL;
    tracee.store();
    tracee.carry_out();
  }
  iovec area{const_cast<char*>(vector_registers_.data()), vector_registers_.size()};
  must(::ptrace(PTRACE_SETREGSET, number_, set_of_vector_registers(), &area), kThreadNotSet);
  must(::ptrace(PTRACE_SETREGS, number_, 0, &registers_), kThreadNotSet);
  must(::ptrace(PTRACE_SETSIGMASK, number_, sizeof blocked_, &blocked_), kThreadNotSet);
}

}  // namespace faultline::virtual_time
