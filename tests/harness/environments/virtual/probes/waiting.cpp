// Calls that wait for files: epoll, poll and select.
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

long control(int watcher, int operation, int descriptor) {
  epoll_event event{EPOLLIN, {}};
  return ::epoll_ctl(watcher, operation, descriptor, &event);
}

long count_events(int epoll, int patience_ms = 0, int most = 8) {
  std::array<epoll_event, 8> events{};
  return ::epoll_wait(epoll, events.data(), most, patience_ms);
}

PROBE(EpollRefusesWhatMakesNoSense) {
  GIVES(::epoll_create1(O_APPEND), -EINVAL);
  const int epoll = ::epoll_create1(0);
  const auto [in, out] = make_pipe();
  GIVES(control(epoll, EPOLL_CTL_ADD, kClosed), -EBADF);
  GIVES(control(epoll, EPOLL_CTL_ADD, epoll), -EINVAL);
  GIVES(control(out, EPOLL_CTL_ADD, in), -EINVAL);
  GIVES(control(epoll, EPOLL_CTL_MOD, in), -ENOENT);
  GIVES(control(epoll, EPOLL_CTL_ADD, in), 0);
  GIVES(control(epoll, EPOLL_CTL_ADD, in), -EEXIST);
  GIVES(control(epoll, 9, in), -EINVAL);
  GIVES(count_events(in), -EINVAL);
  GIVES(::syscall(SYS_epoll_wait, epoll, nowhere(), 0, 0), -EINVAL);
  READS(take(epoll), "EINVAL");
}

PROBE(EpollReportsOnlyWhatIsReadyNow) {
  const int epoll = ::epoll_create1(0);
  const int outer = ::epoll_create1(0);
  const Ends pipe = make_pipe();
  control(epoll, EPOLL_CTL_ADD, pipe.in);
  control(outer, EPOLL_CTL_ADD, epoll);
  GIVES(events_of(epoll), 0);
  put(pipe.out, "x");
  put(pipe.out, "y");
  GIVES(count_events(outer), 1);
  GIVES(count_events(epoll), 1);
  take(pipe.in);
  GIVES(count_events(epoll), 0);
  GIVES(count_events(epoll, 2), 0);
  GIVES_AFTER(put(pipe.out, "x"), count_events(epoll, -1), 1);
  GIVES(control(epoll, EPOLL_CTL_DEL, pipe.in), 0);
  GIVES(count_events(epoll), 0);
}

PROBE(EpollWaitsAsLongAsItIsTold) {
  const int epoll = ::epoll_create1(0);
  epoll_event event{};
  const timespec moment{0, 3'000'000};
  const long begin = now_ms();
  GIVES(::syscall(SYS_epoll_pwait2, epoll, &event, 1, &moment, nullptr, 0), 0);
  HOLDS(now_ms() - begin >= 3);
  catch_signal(SIGUSR1, SA_RESTART);
  GIVES_AFTER(interrupt(), ::syscall(SYS_epoll_pwait2, epoll, &event, 1, nullptr, nullptr, 0),
              -EINTR);
  GIVES_AFTER(interrupt(), count_events(epoll, -1), -EINTR);
}

PROBE(TheMaskOfACallLetsAPendingSignalThrough) {
  catch_signal(SIGUSR1);
  block(SIGUSR1);
  sigset_t none;
  ::sigemptyset(&none);
  epoll_event event{};
  const int epoll = ::epoll_create1(0);
  GIVES((interrupt(), ::epoll_pwait(epoll, &event, 1, -1, &none)), -EINTR);
  GIVES((interrupt(), ::ppoll(nullptr, 0, nullptr, &none)), -EINTR);
  GIVES((interrupt(), ::pselect(0, nullptr, nullptr, nullptr, nullptr, &none)), -EINTR);
  GIVES((interrupt(), ::sigsuspend(&none)), -EINTR);
  GIVES_AFTER(interrupt(), ::sigsuspend(&none), -EINTR);
  GIVES(caught(), 5);
  interrupt();
  GIVES(::poll(nullptr, 0, 2), 0);
  GIVES(caught(), 0);
}

PROBE(PollCountsTheFilesThatAreReady) {
  const Ends pipe = make_pipe();
  std::array<pollfd, 5> asked{{{pipe.in, POLLIN, -1},
                               {pipe.out, POLLOUT, 0},
                               {-1, POLLIN, -1},
                               {make_file("file"), POLLIN, 0},
                               {kClosed, POLLIN, 0}}};
  GIVES(::poll(asked.data(), asked.size(), -1), 3);
  GIVES(asked[0].revents | asked[2].revents, 0);
  GIVES(asked[1].revents, POLLOUT);
  GIVES(asked[3].revents, POLLIN);
  GIVES(asked[4].revents, POLLNVAL);
  const timespec moment{0, 3'000'000};
  const long begin = now_ms();
  GIVES(::poll(asked.data(), 1, 2), 0);
  GIVES(::ppoll(asked.data(), 1, &moment, nullptr), 0);
  HOLDS(now_ms() - begin >= 5);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), ::poll(asked.data(), 1, -1), -EINTR);
  GIVES_AFTER(put(pipe.out, "x"), ::ppoll(asked.data(), 1, nullptr, nullptr), 1);
}

// Returns in which of the three sets select() leaves the descriptor: 1, 2 and 4 added up.
long sets_with(int descriptor, timeval* limit) {
  std::array<fd_set, 3> sets{};
  for (fd_set& set : sets) FD_SET(descriptor, &set);
  if (::syscall(SYS_select, descriptor + 1, sets.data(), &sets[1], &sets[2], limit) < 0) return -1;
  long found = 0;
  for (std::size_t i = 0; i < sets.size(); ++i)
    found |= FD_ISSET(descriptor, &sets.at(i)) ? 1 << i : 0;
  return found;
}

PROBE(SelectLeavesTheFilesThatAreReadyInItsSets) {
  const Ends pipe = make_pipe();
  timeval at_once{};
  GIVES(sets_with(pipe.in, &at_once), 0);
  GIVES(sets_with(pipe.out, &at_once), 2);
  GIVES(sets_with(make_file("file"), &at_once), 3);
  const int closed = ::dup(pipe.in);
  ::close(closed);
  GIVES(sets_with(closed, &at_once), -EBADF);
  timeval moment{0, 3000};
  const timespec another{0, 3'000'000};
  const long begin = now_ms();
  GIVES(sets_with(pipe.in, &moment), 0);
  GIVES(::pselect(0, nullptr, nullptr, nullptr, &another, nullptr), 0);
  HOLDS(now_ms() - begin >= 6);
  GIVES_AFTER(put(pipe.out, "x"), sets_with(pipe.in, nullptr), 1);
  take(pipe.in);
  ::close(pipe.out);
  GIVES(sets_with(pipe.in, &at_once), 1);  // the end of a pipe is no exceptional condition
}

VIRTUAL_PROBE(AWaitThatIsWokenInVainKeepsItsDeadline) {
  const Ends pair = make_pair(SOCK_STREAM);
  pollfd asked{pair.in, POLLPRI, 0};
  const long begin = now_ms();
  GIVES_AFTER(put(pair.out, "x"), ::poll(&asked, 1, 100), 0);
  GIVES(now_ms() - begin, 100);
  const timespec limit{0, 20'000'000};
  GIVES(::pselect(0, nullptr, nullptr, nullptr, &limit, nullptr), 0);
  GIVES(now_ms() - begin, 120);
}

VIRTUAL_PROBE(AProgramThatOnlyLooksRestsBetweenItsLooks) {
  for (const bool selects : {false, true}) {
    sleep_ms(10);
    const long begin = now_ms();
    for (int i = 0; i < 1100; ++i) {
      timeval at_once{};
      selects ? ::select(0, nullptr, nullptr, nullptr, &at_once) : ::poll(nullptr, 0, 0);
    }
    HOLDS(now_ms() - begin >= 90);
  }
}

}  // namespace
}  // namespace faultline::virtual_time::probes
