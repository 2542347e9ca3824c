// A program whose system calls may be answered without a stop, and must have the same results then.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <string>
#include <thread>
#include <vector>

#include "tests/harness/environments/virtual/inside.hpp"
#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time {
namespace {

using probes::ask;
using SystemCall = long (*)(long, long, long, long);

// Always with a stop: the number is not known where the call is made.
template <int kNumber>
long stop(long first, long second, long third, long fourth) {
  const long result = ::syscall(kNumber, first, second, third, fourth, 0L, 0L);
  return result < 0 ? -errno : result;
}

struct Calls {
  SystemCall read;
  SystemCall write;
  SystemCall futex;
  SystemCall epoll_wait;
  SystemCall sendmsg;
  SystemCall recvmsg;
  SystemCall recvfrom;
  SystemCall nanosleep;
};
constexpr Calls kAsking{ask<SYS_read>,    ask<SYS_write>,   ask<SYS_futex>,    ask<SYS_epoll_wait>,
                        ask<SYS_sendmsg>, ask<SYS_recvmsg>, ask<SYS_recvfrom>, ask<SYS_nanosleep>};
constexpr Calls kStopping{stop<SYS_read>,       stop<SYS_write>,    stop<SYS_futex>,
                          stop<SYS_epoll_wait>, stop<SYS_sendmsg>,  stop<SYS_recvmsg>,
                          stop<SYS_recvfrom>,   stop<SYS_nanosleep>};

std::array<int, 2> connected() {
  std::array<int, 2> ends{};
  ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data());
  return ends;
}

long address(const void* of) {
  return reinterpret_cast<long>(of);
}

// Messages back and forth, with a look for more after each.
std::string exchange(const Calls& calls) {
  const auto ends = connected();
  const int epoll = ::epoll_create1(0);
  epoll_event event{EPOLLIN | EPOLLET, {}};
  ::epoll_ctl(epoll, EPOLL_CTL_ADD, ends[1], &event);
  std::string seen;
  for (int i = 0; i < 300; ++i) {
    const std::string message = std::to_string(i * i);
    std::array<char, 64> bytes{};
    seen += std::to_string(calls.write(ends[0], address(message.data()), std::ssize(message), 0));
    seen += std::to_string(calls.epoll_wait(epoll, address(&event), 1, 1000));
    seen += std::to_string(calls.epoll_wait(epoll, address(&event), 1, 0));
    seen += std::to_string(calls.read(ends[1], address(bytes.data()), bytes.size(), 0));
    seen += bytes.data();
    seen += std::to_string(calls.read(ends[1], address(bytes.data()), bytes.size(), 0));
    if (i % 100 == 99) ::fcntl(ends[1], F_SETFL, O_NONBLOCK);
  }
  ::close(ends[0]);
  seen += std::to_string(calls.read(ends[1], address(&event), 1, 0));
  ::close(ends[1]);
  ::close(epoll);
  return seen;
}

// Until there is no more room, then reads it all.
std::string fill(const Calls& calls) {
  const auto ends = connected();
  const std::vector<char> part(1000, 'x');
  std::string seen;
  long sent = 0;
  for (long size = 1; size > 0;) {
    size = calls.write(ends[0], address(part.data()), std::ssize(part), 0);
    size > 0 ? sent += size : 0;
    if (size <= 0) seen += std::to_string(size);
  }
  std::vector<char> bytes(3000);
  for (long size = 1; size > 0; sent -= size) {
    size = calls.read(ends[1], address(bytes.data()), std::ssize(bytes), 0);
    if (size <= 0) break;
  }
  ::close(ends[0]);
  ::close(ends[1]);
  return seen + " " + std::to_string(sent);
}

// Two threads that take turns.
std::string wake(const Calls& calls) {
  std::atomic<std::uint32_t> turn = 0;
  std::string order;
  const auto play = [&](std::uint32_t own) {
    for (int i = 0; i < 200; ++i) {
      while (turn != own) calls.futex(address(&turn), FUTEX_WAIT_PRIVATE, 1 - own, 0);
      order += static_cast<char>('a' + own);
      turn = 1 - own;
      calls.futex(address(&turn), FUTEX_WAKE_PRIVATE, 1, 0);
    }
  };
  std::thread other(play, 1);
  play(0);
  other.join();
  return order + std::to_string(calls.futex(address(&turn), FUTEX_WAKE_PRIVATE, 1, 0));
}

// From and to memory that is not there.
std::string nowhere(const Calls& calls) {
  const auto ends = connected();
  char byte = 'x';
  std::string seen;
  for (int i = 0; i < 3; ++i) {
    seen += std::to_string(calls.write(ends[0], address(&byte), 1, 0));
    seen += std::to_string(calls.write(ends[0], 8, 1, 0));
    seen += std::to_string(calls.read(ends[1], address(&byte), 1, 0));
    seen += std::to_string(calls.read(ends[1], 8, 1, 0));
  }
  ::close(ends[0]);
  ::close(ends[1]);
  return seen;
}

// Messages in pieces, which are looked at before they are taken, and not all at once.
std::string messages(const Calls& calls) {
  const auto ends = connected();
  std::string seen;
  for (int i = 0; i < 50; ++i) {
    std::string first = std::to_string(i * i);
    std::string second = "abcdef";
    std::array<iovec, 2> out{{{first.data(), first.size()}, {second.data(), second.size()}}};
    msghdr message{};
    message.msg_iov = out.data();
    message.msg_iovlen = out.size();
    seen += std::to_string(calls.sendmsg(ends[0], address(&message), MSG_NOSIGNAL, 0));
    std::array<char, 16> look{};
    constexpr long kLook = MSG_PEEK | MSG_DONTWAIT;
    seen += std::to_string(calls.recvfrom(ends[1], address(look.data()), 4, kLook));
    std::array<char, 3> head{};
    std::array<char, 16> rest{};
    std::array<iovec, 2> in{{{head.data(), head.size()}, {rest.data(), 2}}};
    message.msg_iov = in.data();
    seen += std::to_string(calls.recvmsg(ends[1], address(&message), 0, 0));
    seen += std::to_string(calls.read(ends[1], address(rest.data() + 2), 14, 0));
    seen += std::to_string(calls.recvfrom(ends[1], address(look.data()), 4, kLook));
    seen += look.data() + std::string(head.begin(), head.end()) + rest.data();
  }
  ::close(ends[0]);
  ::close(ends[1]);
  return seen;
}

// One epoll for a pipe, a counter and two sockets, to which the program writes itself.
std::string tell(const Calls& calls) {
  const auto one = connected();
  const auto other = connected();
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_NONBLOCK) != 0) return "no pipe";
  const int counter = ::eventfd(0, EFD_NONBLOCK);
  const std::array<std::array<int, 2>, 4> ways{
      {{one[0], one[1]}, {other[0], other[1]}, {pipe[1], pipe[0]}, {counter, counter}}};
  const int epoll = ::epoll_create1(0);
  for (std::uint32_t i = 0; i < ways.size(); ++i) {
    epoll_event event{EPOLLIN | EPOLLET, {}};
    event.data.u32 = i;
    ::epoll_ctl(epoll, EPOLL_CTL_ADD, ways.at(i)[1], &event);
  }
  std::string seen;
  const std::uint64_t number = 7;
  std::array<char, 64> bytes{};
  for (std::size_t round = 0; round < 200; ++round) {
    for (std::size_t i = 0; i < ways.size(); ++i) {
      if ((round >> i & 1) == 0) continue;
      for (std::size_t times = 0; times <= round % 3; ++times) {
        seen += std::to_string(calls.write(ways.at(i)[0], address(&number), sizeof number, 0));
      }
    }
    std::array<epoll_event, 8> events{};
    const long count = calls.epoll_wait(epoll, address(events.data()), std::ssize(events), 0);
    seen += " " + std::to_string(count) + ":";
    for (long i = 0; i < count; ++i) {
      const std::uint32_t way = events.at(static_cast<std::size_t>(i)).data.u32;
      seen += std::to_string(way);
      long size = 1;
      while (size > 0) {
        size = calls.read(ways.at(way)[1], address(bytes.data()), std::ssize(bytes), 0);
        seen += "," + std::to_string(size);
      }
    }
  }
  for (const auto& way : ways) {
    ::close(way[0]);
    if (way[1] != way[0]) ::close(way[1]);
  }
  ::close(epoll);
  return seen;
}

volatile std::sig_atomic_t alarms = 0;

// Waits that end by time, and some by a signal, whose handler makes such calls itself.
std::string wait(const Calls& calls) {
  static const Calls* called = nullptr;
  called = &calls;
  struct sigaction action {};
  action.sa_handler = [](int /*signal*/) {
    const timespec moment{0, 2'000'000};
    called->nanosleep(address(&moment), 0, 0, 0);
    alarms = alarms + 1;
  };
  ::sigaction(SIGALRM, &action, nullptr);
  const int epoll = ::epoll_create1(0);
  alarms = 0;
  std::string seen;
  const auto timed = [&](auto&& call) {
    const auto begin = std::chrono::steady_clock::now();
    seen += std::to_string(call());
    const std::chrono::duration<double, std::milli> taken =
        std::chrono::steady_clock::now() - begin;
    seen += fmt::format(" after {:.0f} ms, ", taken.count());
  };
  std::uint32_t word = 5;
  epoll_event event{};
  const timespec patience{0, 30'000'000};
  for (const bool is_interrupted : {false, true}) {
    const itimerval alarm{{0, 0}, {0, 10'000}};
    const auto begin = [&] {
      if (is_interrupted) ::setitimer(ITIMER_REAL, &alarm, nullptr);
    };
    timed([&] { return begin(), calls.nanosleep(address(&patience), 0, 0, 0); });
    timed([&] { return begin(), calls.epoll_wait(epoll, address(&event), 1, 30); });
    timed([&] {
      return begin(), calls.futex(address(&word), FUTEX_WAIT_PRIVATE, 5, address(&patience));
    });
    timed([&] { return calls.futex(address(&word), FUTEX_WAIT_PRIVATE, 4, address(&patience)); });
  }
  ::close(epoll);
  return seen + std::to_string(alarms);
}

// A program may have a filter that ends it if it makes calls which no kernel has.
void forbid_unknown_calls() {
  constexpr std::uint32_t kFirstUnknown = 1000;
  std::array<sock_filter, 4> filter{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                                     {BPF_JMP | BPF_JGE | BPF_K, 0, 1, kFirstUnknown},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_KILL_PROCESS},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
  const sock_fprog program{filter.size(), filter.data()};
  if (::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) fmt::print("no filter ");
}

}  // namespace

int use_answers(bool by_stops) {
  const Calls& calls = by_stops ? kStopping : kAsking;
  const auto compare = [&](const char* name, auto&& use) {
    const std::string seen = use(calls);
    return fmt::format("{} {}", name, seen == use(kStopping) ? "same" : seen);
  };
  fmt::print("{}, {}, {}, {}, {}, {}, {}, ", compare("exchange", exchange), compare("fill", fill),
             compare("wake", wake), compare("nowhere", nowhere), compare("messages", messages),
             compare("tell", tell), compare("wait", wait));
  forbid_unknown_calls();
  fmt::print("{}", compare("filtered", messages));
  return 0;
}

}  // namespace faultline::virtual_time
