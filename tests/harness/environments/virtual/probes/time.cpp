// Clocks, sleeps and timers, and what else a program learns of its machine.
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

constexpr itimerspec kInAnHour{{0, 0}, {3600, 0}};
constexpr itimerspec kSoon{{0, 0}, {0, 1'000'000}};

PROBE(ASleepThatIsInterruptedSaysWhatIsLeft) {
  catch_signal(SIGUSR1, SA_RESTART);
  const timespec hour{3600, 0};
  timespec left{};
  GIVES_AFTER(interrupt(), ::syscall(SYS_nanosleep, &hour, &left), -EINTR);
  HOLDS(left.tv_sec > 3000 && left.tv_sec < 3600);
  GIVES_AFTER(interrupt(), ::pause(), -EINTR);
  const timespec wrong{0, 1'000'000'000};
  GIVES(::nanosleep(&wrong, nullptr), -EINVAL);
  const timespec long_ago{1, 0};
  GIVES(::clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &long_ago, nullptr), 0);
}

PROBE(ATimerFileCountsHowOftenItRang) {
  GIVES(::timerfd_create(99, 0), -EINVAL);
  const int timer = ::timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  itimerspec old{{9, 9}, {9, 9}};
  GIVES(::timerfd_settime(kClosed, 0, &kSoon, nullptr), -EBADF);
  GIVES(::timerfd_gettime(kClosed, &old), -EBADF);
  GIVES(::timerfd_gettime(timer, &old), 0);
  GIVES(old.it_value.tv_sec + old.it_value.tv_nsec, 0);
  GIVES(::timerfd_settime(timer, 0, &kInAnHour, nullptr), 0);
  READS(take(timer), "EAGAIN");
  GIVES(::timerfd_settime(timer, 0, &kSoon, &old), 0);
  HOLDS(old.it_value.tv_sec > 3000);
  pollfd asked{timer, POLLIN, 0};
  GIVES(::poll(&asked, 1, -1), 1);
  READS(take(timer, 4), "EINVAL");
  READS(take(timer), std::string("\1\0\0\0\0\0\0\0", 8));
  READS(take(timer), "EAGAIN");
}

PROBE(AProcessHasOneAlarm) {
  catch_signal(SIGALRM);
  const itimerval hour{{0, 0}, {3600, 0}};
  const itimerval often{{0, 1000}, {0, 1000}};
  itimerval old{};
  GIVES(::setitimer(ITIMER_VIRTUAL, &hour, nullptr), 0);
  GIVES(::alarm(3600), 0);
  GIVES(::getitimer(ITIMER_PROF, &old), 0);
  GIVES(old.it_value.tv_sec, 0);
  GIVES(::getitimer(ITIMER_REAL, &old), 0);
  HOLDS(old.it_value.tv_sec > 3000);
  old = {};
  GIVES(::setitimer(ITIMER_REAL, &often, &old), 0);
  HOLDS(old.it_value.tv_sec > 3000);
  GIVES(::pause(), -EINTR);
  ::alarm(0);
}

long make_timer(int kind, int* number, pid_t thread = 0) {
  sigevent event{};
  event.sigev_notify = kind;
  event.sigev_signo = SIGUSR1;
  event._sigev_un._tid = thread;
  return ::syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, number);
}

PROBE(PosixTimersSignalAsTheyWereTold) {
  int timer = 0;
  itimerspec old{};
  GIVES(::syscall(SYS_timer_settime, 77, 0, &kSoon, nullptr), -EINVAL);
  GIVES(::syscall(SYS_timer_gettime, 77, &old), -EINVAL);
  GIVES(::syscall(SYS_timer_delete, 77), -EINVAL);
  GIVES(make_timer(SIGEV_THREAD_ID, &timer, 0), -EINVAL);
  GIVES(make_timer(SIGEV_NONE, static_cast<int*>(nowhere())), -EFAULT);
  GIVES(make_timer(SIGEV_NONE, &timer), 0);
  GIVES(::syscall(SYS_timer_settime, timer, 0, &kInAnHour, nullptr), 0);
  GIVES(::syscall(SYS_timer_settime, timer, 0, &kSoon, &old), 0);
  HOLDS(old.it_value.tv_sec > 3000);
  sleep_ms(3);  // SIGUSR1 would end the process
  block(SIGUSR1);
  GIVES(make_timer(SIGEV_THREAD_ID, &timer, ::gettid()), 0);
  GIVES(::syscall(SYS_timer_settime, timer, 0, &kSoon, nullptr), 0);
  const std::uint64_t wanted = 1 << (SIGUSR1 - 1);
  GIVES(::syscall(SYS_rt_sigtimedwait, &wanted, nullptr, nullptr, sizeof wanted), SIGUSR1);
}

VIRTUAL_PROBE(AShortSleepLastsForTheTimerSlack) {
  const auto now = [] {
    timespec time{};
    ::clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1'000'000'000 + time.tv_nsec;
  };
  const auto begin = now();
  const timespec soon{(begin + 20'000) / 1'000'000'000, (begin + 20'000) % 1'000'000'000};
  GIVES(::clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &soon, nullptr), 0);
  HOLDS(now() - begin >= 50'000);
}

VIRTUAL_PROBE(TimersEndWithTheirProcess) {
  const auto set_timers = [] {
    const itimerval often{{0, 1000}, {0, 1000}};
    const itimerspec as_often{{0, 1'000'000}, {0, 1'000'000}};
    int timer = 0;
    ::setitimer(ITIMER_REAL, &often, nullptr);
    make_timer(SIGEV_SIGNAL, &timer);
    ::syscall(SYS_timer_settime, timer, 0, &as_often, nullptr);
    ::signal(SIGALRM, SIG_IGN);
    ::signal(SIGUSR1, SIG_IGN);
  };
  GIVES(end_of(child(set_timers)), 0);
  sleep_ms(90L * 24 * 3600 * 1000);  // billions of signals would not let it end
}

PROBE(CallsAboutTheMachineCheckTheirArguments) {
  std::uint64_t mask = 0;
  timespec time{};
  GIVES(::syscall(SYS_sched_getaffinity, 0, 4, &mask), -EINVAL);
  GIVES(::syscall(SYS_getrandom, nowhere(), 8, 0), -EFAULT);
  GIVES(::syscall(SYS_clock_gettime, CLOCK_MONOTONIC, nowhere()), -EFAULT);
  constexpr clockid_t kOfNobody = ~5'000'000 * 8 + 2;  // the processor time of no process
  GIVES(::clock_gettime(kOfNobody, &time), -EINVAL);
}

VIRTUAL_PROBE(ProcessorTimeIsCountedByThreadAndByProcess) {
  const auto worked_us = [](clockid_t clock) {
    timespec time{};
    GIVES(::clock_gettime(clock, &time), 0);
    return time.tv_sec * 1'000'000 + time.tv_nsec / 1000;
  };
  const auto work = [] {
    for (int i = 0; i < 2000; ++i) ::close(kClosed);
  };
  (void)Later(work);
  clockid_t of_thread = 0;
  clockid_t of_process = 0;
  ::pthread_getcpuclockid(::pthread_self(), &of_thread);
  ::clock_getcpuclockid(::getpid(), &of_process);
  for (const clockid_t clock : {of_thread, CLOCK_THREAD_CPUTIME_ID}) HOLDS(worked_us(clock) < 2000);
  for (const clockid_t clock : {of_process, CLOCK_PROCESS_CPUTIME_ID}) {
    HOLDS(worked_us(clock) > 2000 && worked_us(clock) < 5000);
  }
  GIVES(end_of(child(work)), 0);
  rusage usage{};
  ::getrusage(RUSAGE_CHILDREN, &usage);
  HOLDS(usage.ru_utime.tv_usec > 2000);
}

VIRTUAL_PROBE(TheProcessorsCounterShowsVirtualTime) {
  const std::uint64_t begin = __builtin_ia32_rdtsc();
  sleep_ms(1000);
  std::uint64_t low = 0;
  std::uint64_t high = 0;
  std::uint64_t processor = 7;
  asm volatile("rdtscp" : "=a"(low), "=d"(high), "+c"(processor));
  GIVES(((high << 32 | low) - begin) / 1'000'000, 1000);
  GIVES(processor, 0);
}

PROBE(AThreadInheritsItsTimerSlack) {
  GIVES(::prctl(PR_SET_TIMERSLACK, 7000), 0);
  const auto reset = [] {
    GIVES(::prctl(PR_SET_TIMERSLACK, 9), 0);
    GIVES(::prctl(PR_GET_TIMERSLACK), 9);
    GIVES(::prctl(PR_SET_TIMERSLACK, 0), 0);
    GIVES(::prctl(PR_GET_TIMERSLACK), 7000);
  };
  GIVES(end_of(child(reset)), 0);
}

VIRTUAL_PROBE(AWaitEndsLateByTheTimerSlack) {
  const auto slept_us = [] {
    const timespec moment{0, 100'000};
    const std::uint64_t begin = __builtin_ia32_rdtsc();
    ::nanosleep(&moment, nullptr);
    return (__builtin_ia32_rdtsc() - begin) / 1000;
  };
  for (const long slack_us : {1, 5000}) {
    ::prctl(PR_SET_TIMERSLACK, slack_us * 1000);
    const long late = static_cast<long>(slept_us()) - 100 - slack_us;
    HOLDS(late >= 0 && late < 25);
  }
}

}  // namespace
}  // namespace faultline::virtual_time::probes
