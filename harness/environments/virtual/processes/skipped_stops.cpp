// The supervisor's part of the shortcuts (loading/shortcuts.hpp): it says when nothing else would
// happen at a stop, and afterwards notes what the stops that were left out would have noted.
#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// A write to a log or to a file of assertions is noticed at the next stop.
bool may_change_file(const Thread& thread) {
  constexpr long kHarmless[] = {SYS_read, SYS_close,  SYS_ioctl,       SYS_fcntl,
                                SYS_mmap, SYS_openat, SYS_rt_sigaction};
  return thread.goes_to_kernel && std::ranges::count(kHarmless, thread.tracee.call()) == 0;
}

bool has_processor_timer(const Process& process) {
  return std::ranges::any_of(process.processor_timers,
                             [](const ProcessorTimer& timer) { return timer.next != kNever; });
}

// The controller looks only for writes. Another program may also look for the closing of a file.
bool are_watchers_quiet(const Files& files) {
  return !files.are_watched_by_program && std::ranges::all_of(files.watchers, [](const auto& weak) {
    const auto watcher = weak.lock();
    return !watcher || watcher->is_quiet();
  });
}

}  // namespace

// Returns whether something other than the call itself may make use of the thread's next stop.
bool Supervisor::needs_next_stop(const Thread& thread) const {
  const Process& process = *thread.process;
  const bool counts_stops = work || processes.interrupts_threads || has_processor_timer(process) ||
                            spinning.counts_stops_of(thread) || (holds && !holds->is_idle());
  const bool is_debugged = stop_at_ != kNever || debugging.calls.is_open();
  return counts_stops || is_debugged || !process.may_ask || processes.scheduler.has_timeless() ||
         may_change_file(thread) || !are_watchers_quiet(files);
}

void Supervisor::allow_shortcuts(const Thread& thread) {
  const Process& process = *thread.process;
  Shortcuts& shortcuts = loading.pages.answers().shortcuts;
  const bool is_allowed = loading.takes_shortcuts && !needs_next_stop(thread);
  shortcuts.until = is_allowed ? world.next_event_of_any_kind() : 0;
  if (onlooker != nullptr)
    shortcuts.until = std::min(shortcuts.until, onlooker->end_of_shortcuts(process));
  shortcuts.plain_descriptors = process.unreported_errors.empty() ? ~process.low_files : 0;
  shortcuts.knows_files = process.is_told_usual_files();
  shortcuts.restarting = process.restarting;
  shortcuts.last_call = Shortcuts::kNoCall;  // Another thread may have died without a stop.
}

bool Supervisor::note_skipped_stops(Thread& thread) {
  Shortcuts& shortcuts = loading.pages.answers().shortcuts;
  const long call = std::exchange(shortcuts.last_call, Shortcuts::kNoCall);
  if (call == Shortcuts::kNoCall) return false;
  thread.tracee.note_skipped(call);
  thread.process->restarting = shortcuts.restarting;
  note_running(*thread.process, shortcuts.last_time - world.now());
  spinning.note_skipped_stop(thread, shortcuts.last_time);
  return true;
}

}  // namespace faultline::virtual_time
