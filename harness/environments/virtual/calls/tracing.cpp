// The part of ptrace that LeakSanitizer needs. It starts a process that shares its memory, and that
// stops all threads to look for pointers in their registers. A thread can have only one tracer, so
// we act on behalf of that process.
#include <linux/sched.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "harness/environments/virtual/calls/calls.hpp"

namespace faultline::virtual_time {
namespace {

// A child that we did not trace would have no answers to its calls.
Reply clone_traced(Supervisor& /*supervisor*/, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if ((tracee.argument(0) & CLONE_UNTRACED) == 0) return Reply::kernel();
  tracee.leave_to_kernel();
  tracee.regs.rdi &= ~std::uint64_t{CLONE_UNTRACED};
  tracee.store();
  return Reply::kernel();
}

long copy_register_set(const Tracee& from, const Tracee& tracer) {
  constexpr std::size_t kMaxBytes = 64 << 10;
  auto wanted = tracer.value<Piece>(tracer.argument(3));
  std::vector<char> bytes(std::min(wanted.size, kMaxBytes));
  iovec ours{bytes.data(), bytes.size()};
  if (::ptrace(PTRACE_GETREGSET, from.tid(), tracer.argument(2), &ours) != 0) return -errno;
  wanted.size = ours.iov_len;
  const bool is_copied = tracer.write(wanted.address, bytes.data(), wanted.size) &&
                         tracer.put(tracer.argument(3), wanted);
  return is_copied ? 0 : -EFAULT;
}

Reply trace_parent(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracer = thread.tracee;
  Process& process = *thread.process;
  const auto request = static_cast<int>(tracer.argument(0));
  const bool is_known = request == PTRACE_ATTACH || request == PTRACE_DETACH ||
                        request == PTRACE_GETREGS || request == PTRACE_GETREGSET;
  if (!is_known || process.parent == nullptr || process.parent->memory != process.memory) {
    supervisor.refuse(thread, "ptrace");
    return -ENOSYS;
  }
  const auto number = static_cast<pid_t>(tracer.argument(1));
  const Thread* const other = supervisor.find_thread(number, process);
  if (other == nullptr || other->process != process.parent) return -ESRCH;
  if (request == PTRACE_ATTACH) {
    supervisor.processes.scheduler.pause(*process.parent, Pause::by_tracer);
    return process.attached.insert(number).second ? 0 : -EPERM;
  }
  if (!process.attached.contains(number)) return -ESRCH;
  if (request == PTRACE_GETREGSET) return copy_register_set(other->tracee, tracer);
  if (request == PTRACE_GETREGS) {
    Tracee stopped(other->tracee.tid());
    stopped.load();
    return tracer.put(tracer.argument(3), stopped.regs) ? 0 : -EFAULT;
  }
  process.attached.erase(number);
  if (process.attached.empty())
    supervisor.processes.scheduler.resume(*process.parent, Pause::by_tracer);
  return 0;
}

}  // namespace

std::optional<long> wait_for_attached(const Thread& thread) {
  const Tracee& tracer = thread.tracee;
  const auto number = static_cast<pid_t>(tracer.argument(0));
  if (tracer.call() != SYS_wait4 || !thread.process->attached.contains(number)) return std::nullopt;
  if (tracer.argument(1) != 0) tracer.put(tracer.argument(1), int{W_STOPCODE(SIGSTOP)});
  return number;
}

std::span<const Call> tracing_calls() {
  static constexpr Call kCalls[] = {{SYS_clone, clone_traced}, {SYS_ptrace, trace_parent}};
  return kCalls;
}

}  // namespace faultline::virtual_time
