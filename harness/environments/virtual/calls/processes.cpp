// Calls about processes, threads and signals.
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/files/signal_file.hpp"
#include "harness/environments/virtual/loading/layout.hpp"

namespace faultline::virtual_time {
namespace {

Reply map_memory(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto descriptor = static_cast<int>(tracee.argument(4));
  const long address = carry_out_mapping(thread.tracee);
  if (descriptor < 0 || address <= 0) return address;
  const bool is_shared = (tracee.argument(3) & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
  if (is_shared && (tracee.argument(2) & PROT_WRITE) != 0) {
    const auto offset = static_cast<off_t>(tracee.argument(5));
    supervisor.files.disk.before_map(thread, descriptor,
                                     {offset, offset + static_cast<off_t>(tracee.argument(1))});
  }
  if ((tracee.argument(2) & PROT_EXEC) != 0) {
    const std::size_t known = thread.process->image.code.size();
    trap_mapped(thread.tracee, static_cast<std::uint64_t>(address), thread.process->image,
                supervisor.loading.known_code(*thread.process));
    if (supervisor.probes) supervisor.probes->arm(thread, known);
  }
  return address;
}

// Which signals let a call that they interrupt go on.
Reply handle_signal(Supervisor& /*supervisor*/, Thread& thread) {
  const std::uint64_t signal = thread.tracee.argument(0);
  const std::uint64_t action = thread.tracee.argument(1);
  if (action != 0 && signal == SIGILL)
    thread.process->illegal_action = thread.tracee.value<SignalAction>(action);
  if (action != 0 && signal < 64) {
    const auto flags = thread.tracee.value<std::uint64_t>(action + sizeof(void*));
    const std::uint64_t bit = std::uint64_t{1} << signal;
    std::uint64_t& restarting = thread.process->restarting;
    restarting = (flags & SA_RESTART) != 0 ? restarting | bit : restarting & ~bit;
  }
  return Reply::kernel();
}

// A descriptor below 0 asks for a new one.
Reply make_signal_file(Supervisor& /*supervisor*/, Thread& thread) {
  const auto mask = thread.tracee.value<std::uint64_t>(thread.tracee.argument(1));
  const std::uint64_t flags = thread.tracee.call() == SYS_signalfd4 ? thread.tracee.argument(3) : 0;
  const auto known = std::dynamic_pointer_cast<SignalFile>(
      thread.process->file(static_cast<int>(thread.tracee.argument(0))));
  const long made = thread.tracee.carry_out();
  if (made < 0) return made;
  if (known) {
    known->set_mask(mask);
    return made;
  }
  auto file = std::make_shared<SignalFile>(*thread.process, mask);
  file->nonblocking = (flags & SFD_NONBLOCK) != 0;
  thread.process->open(static_cast<int>(made), file);
  return made;
}

// The kernel does not know the groups of a restored world, and would hit frozen processes with -1.
long signal_one_by_one(const Supervisor& supervisor, Thread& thread, pid_t target, int signal) {
  std::vector<Process*> receivers = supervisor.find_group(target, thread);
  // The sender comes last, since it may not survive.
  std::stable_partition(receivers.begin(), receivers.end(),
                        [&](Process* one) { return one != thread.process; });
  if (target == -1) receivers.pop_back();
  long result = -ESRCH;
  for (const Process* const receiver : receivers) {
    const long sent = thread.tracee.carry_out(
        SYS_kill,
        {static_cast<std::uint64_t>(receiver->number), static_cast<std::uint64_t>(signal)});
    if (result != 0) result = sent;
  }
  return result;
}

// A thread does not return from a SIGKILL that hits its own process, so we must not wait for it.
// If the sender is among the receivers, this ends them all and returns true. As on Linux, the first
// process of a namespace survives the signal.
bool end_with_sender(Supervisor& supervisor, Thread& sender,
                     const std::vector<Process*>& receivers) {
  const auto is_hit = [&](const Process& one) {
    return one.name.number != 1 && std::ranges::count(receivers, &one) > 0;
  };
  if (!is_hit(*sender.process)) return false;
  supervisor.end_all(is_hit);
  sender.signalled = false;  // An earlier signal must not wake the dead thread.
  return true;
}

Reply send_signal(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool names_group = tracee.call() == SYS_tgkill || tracee.call() == SYS_rt_tgsigqueueinfo;
  const auto target = static_cast<pid_t>(tracee.argument(names_group ? 1 : 0));
  const auto signal = static_cast<int>(tracee.argument(names_group ? 2 : 1));
  if (tracee.call() == SYS_kill && (signal == SIGSTOP || signal == SIGCONT)) {
    const auto receivers = supervisor.find_group(target, thread);
    for (Process* const process : receivers) {
      if (signal == SIGSTOP) {
        supervisor.processes.scheduler.pause(*process, Pause::by_signal);
        thread.yields = thread.yields || process == thread.process;
      } else {
        supervisor.processes.scheduler.resume(*process, Pause::by_signal);
      }
    }
    if (signal == SIGSTOP)
      return receivers.empty() ? -ESRCH : 0L;  // who is traced is not stopped by the kernel
  }
  const bool is_to_thread = tracee.call() != SYS_kill && tracee.call() != SYS_rt_sigqueueinfo;
  Thread* const receiver = is_to_thread ? supervisor.find_thread(target, *thread.process) : nullptr;
  // The target -1 means every process except the sender.
  if (signal == SIGKILL && (is_to_thread ? receiver != nullptr : target != -1)) {
    const auto receivers =
        is_to_thread ? std::vector{receiver->process} : supervisor.find_group(target, thread);
    if (end_with_sender(supervisor, thread, receivers)) return Reply::waits();
  }
  // A signal can be sent to a zombie, but the kernel has none for an adopted child.
  const Process* const adopted = supervisor.processes.kinship.adopted(target);
  if (tracee.call() == SYS_kill && adopted != nullptr && adopted->ended) return 0;
  const bool is_to_restored_group =
      tracee.call() == SYS_kill && target <= 0 && supervisor.processes.kinship.is_restored() &&
      thread.process->name.space == supervisor.processes.all.front()->name.space;
  const long sent = is_to_restored_group ? signal_one_by_one(supervisor, thread, target, signal)
                                         : thread.tracee.carry_out();
  if (sent < 0 || signal == 0) return sent;
  if (is_to_thread) {
    if (receiver != nullptr && receiver != &thread) supervisor.signalled(*receiver, signal);
  } else {
    supervisor.signalled_group(target, thread, signal);
  }
  return sent;
}

Reply open_process(Supervisor& supervisor, Thread& thread) {
  Process* const process =
      supervisor.find(static_cast<pid_t>(thread.tracee.argument(0)), *thread.process);
  const long made = thread.tracee.carry_out();
  if (made >= 0 && process != nullptr) {
    thread.process->open(static_cast<int>(made), file_of(*process));
  }
  return made;
}

Reply signal_file(Supervisor& supervisor, Thread& thread) {
  const auto file = std::dynamic_pointer_cast<ProcessFile>(
      thread.process->file(static_cast<int>(thread.tracee.argument(0))));
  const auto signal = static_cast<int>(thread.tracee.argument(1));
  const bool is_to_itself = file && &file->process() == thread.process;
  if (is_to_itself && signal == SIGKILL && end_with_sender(supervisor, thread, {thread.process}))
    return Reply::waits();
  const long sent = thread.tracee.carry_out();
  if (file && sent == 0 && signal != 0) {
    supervisor.signalled_group(file->process().name.number, thread, signal);
  }
  return sent;
}

// The kernel knows what is done to files; we read what it says, so that nobody waits there.
Reply observe_files(Supervisor& supervisor, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const std::uint64_t flags = tracee.call() == SYS_inotify_init1 ? tracee.argument(0) : 0;
  const long made = tracee.carry_out(SYS_inotify_init1, {flags | IN_NONBLOCK});
  if (made < 0) return made;
  const auto file =
      std::make_shared<ChangeFile>(supervisor.files.transfer.take(tracee, static_cast<int>(made)),
                                   supervisor.loading.takes_shortcuts);
  file->nonblocking = (flags & IN_NONBLOCK) != 0;
  supervisor.files.watchers.push_back(file);
  supervisor.files.are_watched_by_program |= !thread.process->is_timeless;
  thread.process->open(static_cast<int>(made), file);
  return made;
}

Reply note_address(Supervisor& /*supervisor*/, Thread& thread) {
  thread.cleared_at_exit = thread.tracee.argument(0);
  return Reply::kernel();
}

// Whoever waited in the kernel would hold up everybody: it is asked without waiting, and again when
// a child has ended.
Reply wait_for_child(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::by_signal) return interrupted(thread);
  if (thread.woken != Woken::not_yet) return Reply::again();
  if (const std::optional<long> stopped = wait_for_attached(thread)) return *stopped;
  const Kinship::Waited adopted = supervisor.processes.kinship.wait(thread);
  if (adopted.result) return *adopted.result;
  const Tracee& tracee = thread.tracee;
  const bool is_plain = tracee.call() == SYS_wait4;
  Tracee::Arguments arguments = tracee.arguments();
  std::uint64_t& options = arguments.at(is_plain ? 2 : 3);
  const bool waits = (options & WNOHANG) == 0;
  options |= WNOHANG;
  long result = thread.tracee.carry_out(tracee.call(), arguments);
  const std::uint64_t told = tracee.argument(2);
  if (result == -ECHILD && adopted.has_candidates) {
    result = 0;
    if (!is_plain && told != 0) tracee.put(told, siginfo_t{});
  }
  const bool is_nobody =
      result == 0 && (is_plain || (told != 0 && tracee.value<siginfo_t>(told).si_pid == 0));
  if (!is_nobody || !waits) return result;
  thread.process->waiting_parents.emplace_back(
      &thread, supervisor.processes.scheduler.sleep(thread, kNever));
  return Reply::waits();
}

// Only these options of prctl() stop.
Reply control_process(Supervisor& /*supervisor*/, Thread& thread) {
  constexpr std::uint64_t kMaxSlack = 3600 * kSecond;
  const auto option = static_cast<int>(thread.tracee.argument(0));
  if (option == PR_GET_TIMERSLACK) return thread.timer_slack;
  if (option == PR_SET_TIMERSLACK) {
    const auto slack = static_cast<Duration>(std::min(thread.tracee.argument(1), kMaxSlack));
    thread.timer_slack = slack == 0 ? thread.first_timer_slack : slack;
    return 0;
  }
  // A filter of its own may forbid the program to ask by a call that no kernel has.
  thread.process->may_ask = false;
  return Reply::kernel();
}

}  // namespace

std::span<const Call> process_calls() {
  static constexpr Call kCalls[] = {
      {SYS_mmap, map_memory},
      {SYS_rt_sigaction, handle_signal},
      {SYS_signalfd, make_signal_file},
      {SYS_signalfd4, make_signal_file},
      {SYS_kill, send_signal},
      {SYS_tkill, send_signal},
      {SYS_tgkill, send_signal},
      {SYS_set_tid_address, note_address},
      {SYS_rt_sigqueueinfo, send_signal},
      {SYS_rt_tgsigqueueinfo, send_signal},
      {SYS_pidfd_open, open_process},
      {SYS_pidfd_send_signal, signal_file},
      {SYS_inotify_init, observe_files},
      {SYS_inotify_init1, observe_files},
      {SYS_wait4, wait_for_child},
      {SYS_waitid, wait_for_child},
      {SYS_clone3, leave_to_kernel},
      {SYS_fork, leave_to_kernel},
      {SYS_vfork, leave_to_kernel},
      {SYS_execve, leave_to_kernel},
      {SYS_execveat, leave_to_kernel},
      {SYS_exit, leave_to_kernel},
      {SYS_exit_group, leave_to_kernel},
      {SYS_prctl, control_process},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
