// Calls by which threads wait: for files, for time, for each other.
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ctime>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/files/pipes.hpp"

namespace faultline::virtual_time {
namespace {

// Until what time a call that was given a patience waits; one below 0 is without end.
Time deadline_after(const Supervisor& supervisor, const Thread& thread, Duration patience) {
  if (thread.woken != Woken::not_yet) return thread.deadline;
  return patience < 0 ? kNever : own_now(supervisor, thread) + patience;
}

Reply futex(Supervisor& supervisor, Thread& thread) {
  return supervisor.processes.futexes.answer(supervisor, thread);
}

Reply make_epoll(Supervisor& /*supervisor*/, Thread& thread) {
  const long made = thread.tracee.carry_out();
  if (made >= 0) thread.process->open(static_cast<int>(made), std::make_shared<Epoll>());
  return made;
}

std::shared_ptr<Epoll> epoll_of(const Thread& thread) {
  return std::dynamic_pointer_cast<Epoll>(
      thread.process->file(static_cast<int>(thread.tracee.argument(0))));
}

Reply control_epoll(Supervisor& /*supervisor*/, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto epoll = epoll_of(thread);
  const auto descriptor = static_cast<int>(tracee.argument(2));
  const auto file = thread.process->file(descriptor);
  if (!epoll || !file) return Reply::kernel();  // it knows which error this is
  const auto operation = static_cast<int>(tracee.argument(1));
  if (file == epoll || operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD) return -EINVAL;
  return epoll->control(operation, descriptor, *file,
                        tracee.value<epoll_event>(tracee.argument(3)));
}

Reply wait_epoll(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto epoll = epoll_of(thread);
  if (!epoll) return Reply::kernel();
  if (static_cast<int>(tracee.argument(2)) <= 0) return -EINVAL;
  const std::vector<epoll_event> events =
      take_events(supervisor, *thread.process, static_cast<int>(tracee.argument(0)),
                  static_cast<int>(tracee.argument(2)));
  if (!events.empty()) {
    thread.tracee.put_result(events.data(), events.size() * sizeof events[0]);
    return std::ssize(events);
  }
  Duration patience = static_cast<int>(tracee.argument(3)) * kMillisecond;
  if (tracee.call() == SYS_epoll_pwait2) {
    const std::uint64_t at = tracee.argument(3);
    patience = at == 0 ? -1 : duration_of(tracee.value<timespec>(at));
  }
  if (patience == 0 || thread.woken == Woken::by_time) return 0;
  if (thread.woken == Woken::by_signal || is_signalled(thread))
    return interrupted_with_mask(thread);
  const Time deadline = deadline_after(supervisor, thread, patience);
  epoll->wait(thread, supervisor.processes.scheduler.sleep(thread, deadline));
  return Reply::waits();
}

// What poll() and select() ask for. A file of the kernel's is always ready.
short ready_for(const Thread& thread, int descriptor, short events) {
  const auto file = thread.process->file(descriptor);
  if (!file) {
    struct stat link {};
    const bool is_open = ::lstat(our_descriptor(thread, descriptor).c_str(), &link) == 0;
    return static_cast<short>(is_open ? events & (POLLIN | POLLOUT | POLLRDNORM | POLLWRNORM)
                                      : POLLNVAL);
  }
  const auto wanted = static_cast<std::uint32_t>(events) | kAlways;
  return static_cast<short>(with_synonyms(file->ready()) & wanted);
}

// How long poll() and select() wait that are told not to. A program that does nothing but look
// whether something has happened gets no further by that, and a second of it would take a minute:
// so it rests between two looks, as if another program had its processor.
Duration rest_between_looks(const Supervisor& supervisor, Thread& thread) {
  constexpr int kMostLooks = 1000;
  constexpr Duration kSoon = 500 * kMicrosecond;  // others may have their turns in between
  constexpr Duration kRest = kMillisecond;
  const Time before = std::exchange(thread.looked, supervisor.world.now());
  if (thread.woken != Woken::not_yet) return kRest;  // this is the end of one
  thread.looks = thread.looked - before < kSoon ? thread.looks + 1 : 0;
  return thread.looks > kMostLooks ? kRest : 0;
}

// Waits for any of the files. Woken again, the caller looks at them again.
Reply wait_for_any(Supervisor& supervisor, Thread& thread, const std::vector<int>& descriptors,
                   Duration patience) {
  if (thread.woken == Woken::by_signal || is_signalled(thread))
    return interrupted_with_mask(thread);
  const Time deadline = deadline_after(supervisor, thread, patience);
  const std::uint64_t wait = supervisor.processes.scheduler.sleep(thread, deadline);
  for (const int descriptor : descriptors) {
    if (const auto file = thread.process->file(descriptor)) file->wait(thread, wait);
  }
  return Reply::waits();
}

Reply poll_files(Supervisor& supervisor, Thread& thread) {
  constexpr std::uint64_t kMost = 65536;
  const Tracee& tracee = thread.tracee;
  std::vector<pollfd> asked(std::min(tracee.argument(1), kMost));
  tracee.read(tracee.argument(0), asked.data(), asked.size() * sizeof(pollfd));
  std::vector<int> descriptors;
  long count = 0;
  for (pollfd& one : asked) {
    one.revents = one.fd < 0 ? short{0} : ready_for(thread, one.fd, one.events);
    if (one.revents != 0) ++count;
    if (one.fd >= 0) descriptors.push_back(one.fd);
  }
  const std::uint64_t limit = tracee.argument(2);
  Duration patience = static_cast<int>(limit) * kMillisecond;
  if (tracee.call() == SYS_ppoll) {
    patience = limit == 0 ? -1 : duration_of(tracee.value<timespec>(limit));
  }
  if (count == 0 && patience == 0) patience = rest_between_looks(supervisor, thread);
  if (count > 0 || patience == 0 || thread.woken == Woken::by_time) {
    tracee.write(tracee.argument(0), asked.data(), asked.size() * sizeof(pollfd));
    return count;
  }
  return wait_for_any(supervisor, thread, descriptors, patience);
}

Duration patience_of_select(const Tracee& tracee) {
  const std::uint64_t at = tracee.argument(4);
  if (at == 0) return -1;
  if (tracee.call() == SYS_pselect6) return duration_of(tracee.value<timespec>(at));
  const auto limit = tracee.value<timeval>(at);
  return limit.tv_sec * kSecond + limit.tv_usec * kMicrosecond;
}

// Linux leaves the time that is left in the argument of select(), pselect() and ppoll().
void put_time_left(const Supervisor& supervisor, const Thread& thread, std::uint64_t at) {
  if (thread.woken == Woken::not_yet || thread.deadline == kNever) return;
  const Duration left = std::max<Duration>(0, thread.deadline - own_now(supervisor, thread));
  thread.tracee.call() == SYS_select ? thread.tracee.put(at, timeval_of(left))
                                     : thread.tracee.put(at, timespec_of(left));
}

template <Reply (*kAnswer)(Supervisor&, Thread&), int kTimeArgument>
Reply with_time_left(Supervisor& supervisor, Thread& thread) {
  const std::uint64_t at = thread.tracee.argument(kTimeArgument);
  const bool had_time = at != 0 && duration_of(thread.tracee.value<timespec>(at)) != 0;
  const Reply reply = kAnswer(supervisor, thread);
  if (had_time && reply.kind() != Reply::Kind::waits) put_time_left(supervisor, thread, at);
  return reply;
}

Reply select_files(Supervisor& supervisor, Thread& thread) {
  constexpr std::array<short, 3> kEvents = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  const Tracee& tracee = thread.tracee;
  const auto count = std::min<int>(static_cast<int>(tracee.argument(0)), FD_SETSIZE);
  std::array<fd_set, 3> sets{};
  std::vector<int> descriptors;
  long ready = 0;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    const std::uint64_t at = tracee.argument(static_cast<int>(i) + 1);
    if (at == 0) continue;
    const auto asked = tracee.value<fd_set>(at);
    for (int descriptor = 0; descriptor < count; ++descriptor) {
      if (!FD_ISSET(descriptor, &asked)) continue;
      descriptors.push_back(descriptor);
      const short found = ready_for(thread, descriptor, kEvents[i]);
      if (found == POLLNVAL) return -EBADF;
      if ((found & kEvents[i]) == 0) continue;
      FD_SET(descriptor, &sets[i]);
      ++ready;
    }
  }
  Duration patience = patience_of_select(tracee);
  if (ready == 0 && patience == 0) patience = rest_between_looks(supervisor, thread);
  if (ready == 0 && patience != 0 && thread.woken != Woken::by_time) {
    return wait_for_any(supervisor, thread, descriptors, patience);
  }
  const std::size_t size = (static_cast<std::size_t>(count) + 63) / 64 * 8;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    const std::uint64_t at = tracee.argument(static_cast<int>(i) + 1);
    if (at != 0) tracee.write(at, &sets[i], size);
  }
  return ready;
}

// Whether the thread is the one by which Go's runtime looks after its others: it sleeps in a
// function of that thread's own.
bool is_monitor(Thread& thread) {
  const GoFunction& function = thread.process->image.monitor;
  if (function.begin == 0) return false;
  if (!thread.is_monitor) {
    const auto stack = thread.tracee.value<std::array<std::uint64_t, 16>>(thread.tracee.regs.rsp);
    thread.is_monitor = std::ranges::any_of(stack, [&](std::uint64_t address) {
      return address >= function.begin && address < function.end;
    });
  }
  return *thread.is_monitor;
}

bool stays_in_kernel(const Thread& thread) {
  const long call = thread.tracee.call();
  if (thread.polling.rests || thread.is_held) return true;  // The monitor has to preempt it.
  return thread.asleep && call != SYS_futex && call != SYS_epoll_pwait && call != SYS_nanosleep;
}

// Go's monitor is there for threads that stay long in a call of the kernel's, whose processor it
// gives to others. As long as there is none it may sleep: see wake_monitor_for().
Duration shortest_sleep(Supervisor& supervisor, Thread& thread) {
  constexpr Duration kQuiet = 100 * kMillisecond;
  if (thread.timer_slack != kUsualTimerSlack) return 0;  // It cares how long it sleeps.
  if (!is_monitor(thread)) {
    // Go sleeps for 3 us before it takes over the next goroutine of another thread. During a switch
    // that must not take a millisecond, since the held thread waits for its rival.
    const bool is_awaited = thread.process->image.monitor.begin != 0 && supervisor.holds &&
                            supervisor.holds->switches().holds_any();
    return is_awaited ? 0 : Supervisor::kShortestSleep;
  }
  thread.process->monitor = &thread;
  const bool is_quiet = std::ranges::none_of(
      thread.process->threads, [](const Thread* one) { return stays_in_kernel(*one); });
  return is_quiet ? kQuiet : Supervisor::kShortestSleep;
}

Reply sleep(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::by_time) return 0;
  const Tracee& tracee = thread.tracee;
  const bool is_plain = tracee.call() == SYS_nanosleep;
  if (thread.woken == Woken::by_signal) {
    const std::uint64_t rest = tracee.argument(is_plain ? 1 : 3);
    const bool is_relative = is_plain || (tracee.argument(1) & TIMER_ABSTIME) == 0;
    if (rest != 0 && is_relative) {
      tracee.put(rest,
                 timespec_of(std::max<Duration>(0, thread.deadline - own_now(supervisor, thread))));
    }
    return -EINTR;
  }
  const auto time = tracee.value<timespec>(tracee.argument(is_plain ? 0 : 2));
  if (!is_valid(time)) return -EINVAL;
  const Duration asked = duration_of(time);
  if (!is_plain && (tracee.argument(1) & TIMER_ABSTIME) != 0) {
    supervisor.processes.scheduler.sleep(thread, asked, dial_of(tracee.argument(0)));
  } else {
    const Duration patience = std::max(asked, shortest_sleep(supervisor, thread));
    supervisor.processes.scheduler.sleep(thread, own_now(supervisor, thread) + patience);
  }
  return Reply::waits();
}

Reply pause(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::by_signal || is_signalled(thread))
    return interrupted_with_mask(thread);
  supervisor.processes.scheduler.sleep(thread, kNever);
  return Reply::waits();
}

Reply wait_for_signal(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto wanted = tracee.value<std::uint64_t>(tracee.argument(0));
  const std::uint64_t pending = signals_of(thread, "SigPnd:") | signals_of(thread, "ShdPnd:");
  if ((pending & wanted) != 0) return Reply::kernel();
  const std::uint64_t limit = tracee.argument(2);
  const Duration patience = limit == 0 ? -1 : duration_of(tracee.value<timespec>(limit));
  if (patience == 0 || thread.woken == Woken::by_time) return -EAGAIN;
  if (thread.woken == Woken::by_signal) return -EINTR;
  supervisor.processes.scheduler.sleep(thread, deadline_after(supervisor, thread, patience));
  return Reply::waits();
}

Reply yield(Supervisor& /*supervisor*/, Thread& thread) {
  thread.yields = true;
  return 0;
}

}  // namespace

void wake_monitor_for(Supervisor& supervisor, Thread& thread) {
  if (thread.process->monitor == nullptr || !stays_in_kernel(thread)) return;
  supervisor.world.after(Supervisor::kShortestSleep, [&supervisor, &thread, wait = thread.wait] {
    Thread* const monitor = thread.process->monitor;
    const bool still_waits =
        ((thread.asleep && thread.wait == wait) || thread.polling.rests || thread.is_held) &&
        !thread.ended;
    if (!still_waits || monitor == nullptr || monitor->tracee.call() != SYS_nanosleep) return;
    supervisor.processes.scheduler.wake(*monitor, Woken::by_time);
  });
}

std::vector<epoll_event> take_events(Supervisor& supervisor, const Process& process, int descriptor,
                                     int most) {
  auto& epoll = dynamic_cast<Epoll&>(*process.file(descriptor));
  KnownAnswers& answers = supervisor.loading.pages.answers();
  std::vector<epoll_event> events =
      epoll.take(static_cast<std::size_t>(most), [&](int number, File& file) {
        if (process.file(number).get() == &file) answers.note(number, file);
      });
  const auto timer = process.files.find(static_cast<int>(process.own_timer));
  if (epoll.ready() == 0) {
    answers.note_no_event(descriptor, epoll);
  } else if (timer != process.files.end() && epoll.tells_only(*timer->second)) {
    answers.note_no_event_after_timer(descriptor, epoll);
  }
  return events;
}

std::span<const Call> waiting_calls() {
  static constexpr Call kCalls[] = {
      {SYS_futex, futex},
      {SYS_epoll_create, make_epoll},
      {SYS_epoll_create1, make_epoll},
      {SYS_epoll_ctl, control_epoll},
      {SYS_epoll_wait, wait_epoll},
      {SYS_epoll_pwait, wait_epoll},
      {SYS_epoll_pwait2, wait_epoll},
      {SYS_poll, poll_files},
      {SYS_ppoll, with_time_left<poll_files, 2>},
      {SYS_select, with_time_left<select_files, 4>},
      {SYS_pselect6, with_time_left<select_files, 4>},
      {SYS_nanosleep, sleep},
      {SYS_clock_nanosleep, sleep},
      {SYS_pause, pause},
      {SYS_rt_sigsuspend, pause},
      {SYS_rt_sigtimedwait, wait_for_signal},
      {SYS_sched_yield, yield},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
