// Calls that the supervisor has to see only because of checkpoints or addresses. They cost no
// virtual time and no turn, as if they had not stopped.
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <cerrno>
#include <filesystem>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/checkpoints/segments.hpp"
#include "harness/environments/virtual/loading/layout.hpp"

namespace faultline::virtual_time {
namespace {

void note_watch(const Thread& thread, int watch) {
  const auto file = std::dynamic_pointer_cast<ChangeFile>(
      thread.process->file(static_cast<int>(thread.tracee.argument(0))));
  if (!file || watch < 0) return;
  std::error_code ignored;
  const std::filesystem::path directory =
      std::filesystem::read_symlink(fmt::format("/proc/{}/cwd", thread.tracee.tid()), ignored);
  file->watched[watch] = directory / thread.tracee.text(thread.tracee.argument(1));
}

bool maps_code_or_shared_data(const Tracee& tracee) {
  return (tracee.argument(2) & PROT_EXEC) != 0 ||
         ((tracee.argument(2) & PROT_WRITE) != 0 && (tracee.argument(3) & MAP_SHARED) != 0);
}

}  // namespace

bool answer_silently(Supervisor& supervisor, Thread& thread) {
  Tracee& tracee = thread.tracee;
  Processes& processes = supervisor.processes;
  const Kinship& kinship = processes.kinship;
  const auto by_kernel = [&] { return static_cast<pid_t>(tracee.carry_out()); };
  switch (tracee.call()) {
    case SYS_mmap:
      if (maps_code_or_shared_data(tracee)) return false;
      [[fallthrough]];
    case SYS_mremap: tracee.answer(carry_out_mapping(tracee)); break;
    case SYS_getppid:
      tracee.answer(kinship.reported_parent(thread.process->number, by_kernel()));
      break;
    case SYS_getpgid:
    case SYS_getpgrp: tracee.answer(kinship.reported_group(by_kernel())); break;
    case SYS_getsid: tracee.answer(kinship.reported_session(by_kernel())); break;
    case SYS_setpgid: {
      // The kernel refuses it for a child or a session that it does not know.
      const pid_t result = by_kernel();
      if ((result == -ESRCH || result == -EPERM) && kinship.is_restored() &&
          (kinship.adopted(static_cast<pid_t>(tracee.argument(0))) != nullptr ||
           kinship.adopted(thread.process->number) != nullptr)) {
        supervisor.give_up(Supervisor::name_of(*thread.process) + " changes an old process group");
      }
      break;
    }
    case SYS_shmget:  // The kernel's own count would go on through all runs of a world.
      give_next_segment(processes.next_segment);
      if (by_kernel() == processes.next_segment) ++processes.next_segment;
      break;
    case SYS_inotify_add_watch: note_watch(thread, by_kernel()); break;
    case SYS_mount:
    case SYS_umount2:
    case SYS_chroot:
    case SYS_pivot_root:
      if (by_kernel() == 0) processes.have_mounted = true;
      break;
    default: return false;
  }
  return true;
}

}  // namespace faultline::virtual_time
