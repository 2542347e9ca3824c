// Programs that make calls of one kind, and say what came of them.
#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/aio_abi.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <fstream>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/harness/environments/virtual/inside.hpp"

namespace faultline::virtual_time {
namespace {

// Waits for ten minutes to pass by the time of day, in each way there is, and says how long it
// took.
int wait_for_time_of_day() {
  using Clock = std::chrono::system_clock;
  const auto begin = std::chrono::steady_clock::now();
  const auto end = Clock::now() + std::chrono::minutes(10);
  const std::time_t seconds = Clock::to_time_t(end);
  const timespec at{seconds, 0};
  std::mutex mutex;
  std::vector<std::thread> threads;
  const auto add = [&](const char* name, const std::function<void()>& wait) {
    threads.emplace_back([&, name, wait] {
      wait();
      const auto taken = std::chrono::steady_clock::now() - begin;
      const std::lock_guard lock(mutex);
      fmt::print("{} {}\n", name, std::chrono::round<std::chrono::seconds>(taken).count());
    });
  };
  add("sleep", [&] { ::clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &at, nullptr); });
  add("condition", [&] {
    std::mutex own;
    std::unique_lock lock(own);
    std::condition_variable().wait_until(lock, end, [] { return false; });
  });
  add("timerfd", [&] {
    const int timer = ::timerfd_create(CLOCK_REALTIME, 0);
    const itimerspec setting{{0, 0}, at};
    ::timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, nullptr);
    std::uint64_t count = 0;
    if (::read(timer, &count, sizeof count) != sizeof count) fmt::print("cannot be read");
  });
  add("monotonic", [&] { std::this_thread::sleep_for(std::chrono::seconds(20)); });
  for (std::thread& thread : threads) thread.join();
  return 0;
}

// POSIX timers, which tell by a signal, or by a thread of the C library's.
int use_timers() {
  static std::atomic<int> signals = 0;
  static std::atomic<int> threads = 0;
  ::signal(SIGUSR1, [](int) { ++signals; });
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGUSR1;
  timer_t first{};
  if (::timer_create(CLOCK_MONOTONIC, &event, &first) != 0) return 1;
  event = {};
  event.sigev_notify = SIGEV_THREAD;
  event.sigev_value.sival_int = 7;
  event.sigev_notify_function = [](sigval value) { threads += value.sival_int; };
  timer_t second{};
  if (::timer_create(CLOCK_REALTIME, &event, &second) != 0) return 2;
  const itimerspec every_second{{1, 0}, {1, 0}};
  const itimerspec once{{0, 0}, {2, 0}};
  ::timer_settime(first, 0, &every_second, nullptr);
  ::timer_settime(second, 0, &once, nullptr);
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(5500);
  while (std::chrono::steady_clock::now() < end) std::this_thread::sleep_until(end);
  itimerspec left{};
  ::timer_gettime(first, &left);
  fmt::print("{} {} {}", signals.load(), threads.load(), left.it_value.tv_nsec > 490'000'000);
  return ::timer_delete(first) + ::timer_delete(second);
}

// Sends with a time limit to a receiver that does not read.
int send_with_limit() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) return 1;
  const timeval limit{3, 0};
  ::setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  const std::string bytes(1 << 16, 'x');
  const auto begin = std::chrono::steady_clock::now();
  while (::send(ends[0], bytes.data(), bytes.size(), 0) > 0) {
  }
  const bool is_over = errno == EAGAIN;
  const auto taken = std::chrono::steady_clock::now() - begin;
  fmt::print("{} {}", is_over, std::chrono::round<std::chrono::seconds>(taken).count());
  return 0;
}

// Asks who is at the other end of a socket, and binds several sockets to one address.
int share_addresses() {
  std::array<int, 2> ends{};
  ucred peer{};
  socklen_t size = sizeof peer;
  const bool is_told = ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0 &&
                       ::getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
  fmt::print("{} ", is_told && peer.pid == ::getpid() && peer.uid == ::geteuid());
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(2200);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const auto* const raw = reinterpret_cast<const sockaddr*>(&address);
  const auto bind = [&](int type, int option) {
    const int made = ::socket(AF_INET, type, 0);
    const int yes = 1;
    if (option != 0) ::setsockopt(made, SOL_SOCKET, option, &yes, sizeof yes);
    return ::bind(made, raw, sizeof address) == 0 ? made : -1;
  };
  std::array<int, 2> listeners{};
  for (int& listener : listeners) {
    listener = bind(SOCK_STREAM | SOCK_NONBLOCK, SO_REUSEPORT);
    if (::listen(listener, 64) != 0) return errno;
  }
  int listens = 0;
  size = sizeof listens;
  ::getsockopt(listeners[0], SOL_SOCKET, SO_ACCEPTCONN, &listens, &size);
  fmt::print("{} {} ", listens, bind(SOCK_STREAM, 0));
  for (int i = 0; i < 20; ++i) {
    if (::connect(::socket(AF_INET, SOCK_STREAM, 0), raw, sizeof address) != 0) return errno;
  }
  std::array<int, 2> taken{};
  for (std::size_t i = 0; i < 2; ++i) {
    while (::accept(listeners.at(i), nullptr, nullptr) >= 0) ++taken.at(i);
  }
  fmt::print("{} {} ", taken[0] > 0 && taken[1] > 0, taken[0] + taken[1]);
  const int first = bind(SOCK_DGRAM | SOCK_NONBLOCK, SO_REUSEADDR);
  const int second = bind(SOCK_DGRAM, SO_REUSEADDR);
  char byte = 'x';
  ::sendto(::socket(AF_INET, SOCK_DGRAM, 0), &byte, 1, 0, raw, sizeof address);
  fmt::print("{} {}", ::recv(second, &byte, 1, 0), ::recv(first, &byte, 1, 0));
  return 0;
}

constexpr std::uint16_t kPortOfFirst = 2100;

// Takes connections, and never says a word.
int accept_all() {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in any{};
  any.sin_family = AF_INET;
  any.sin_port = htons(kPortOfFirst);
  const auto* const here = reinterpret_cast<const sockaddr*>(&any);
  if (::bind(listener, here, sizeof any) != 0 || ::listen(listener, 8) != 0) return errno;
  while (::accept(listener, nullptr, nullptr) >= 0) continue;
  return errno;
}

// Has connections to the first node that wait for an answer, each with other options, and says when
// and how each ended.
int notice_silence() {
  sockaddr_in first{};
  first.sin_family = AF_INET;
  first.sin_port = htons(kPortOfFirst);
  first.sin_addr.s_addr = ::inet_addr("10.99.0.1");
  const auto connect = [&] {
    const int made = ::socket(AF_INET, SOCK_STREAM, 0);
    if (::connect(made, reinterpret_cast<const sockaddr*>(&first), sizeof first) != 0) {
      fmt::print("cannot connect: {}\n", errno);
    }
    return made;
  };
  const auto set = [](int socket, int level, int name, int value) {
    int told = 0;
    socklen_t size = sizeof told;
    const bool is_set = ::setsockopt(socket, level, name, &value, sizeof value) == 0 &&
                        ::getsockopt(socket, level, name, &told, &size) == 0 && told == value;
    if (!is_set) fmt::print("option {} is {}\n", name, told);
  };
  const auto wait = [](const char* name, int socket, bool sends) {
    using std::chrono::steady_clock;
    std::this_thread::sleep_for(std::chrono::seconds(5));
    const auto begin = steady_clock::now();
    char byte = 0;
    if (sends && ::send(socket, &byte, 1, 0) != 1) fmt::print("cannot send\n");
    const ssize_t size = ::recv(socket, &byte, 1, 0);
    const int error = size < 0 ? errno : 0;
    const auto taken = std::chrono::round<std::chrono::seconds>(steady_clock::now() - begin);
    fmt::print("{}: {} after {} s\n", name, error == ETIMEDOUT ? "timeout" : "?", taken.count());
    std::fflush(stdout);
  };
  const int sending = connect();
  const int silent = connect();
  set(sending, IPPROTO_TCP, TCP_USER_TIMEOUT, 10'000);
  set(silent, SOL_SOCKET, SO_KEEPALIVE, 1);
  set(silent, IPPROTO_TCP, TCP_KEEPIDLE, 20);
  set(silent, IPPROTO_TCP, TCP_KEEPINTVL, 3);
  set(silent, IPPROTO_TCP, TCP_KEEPCNT, 4);
  std::thread other([&] { wait("user timeout", sending, true); });
  wait("keepalive", silent, false);
  other.join();
  return 0;
}

// Writes and reads a file by the kernel's asynchronous calls, and waits for what never comes.
int use_asynchronous_calls() {
  aio_context_t context = 0;
  if (::syscall(SYS_io_setup, 8, &context) != 0) return errno;
  const int file = ::open("/dev/shm/file", O_RDWR | O_CREAT, 0600);
  const int counter = ::eventfd(0, 0);
  std::string text = "hello";
  const auto submit = [&](std::uint16_t what) {
    iocb request{};
    request.aio_lio_opcode = what;
    request.aio_fildes = static_cast<std::uint32_t>(file);
    request.aio_buf = reinterpret_cast<std::uint64_t>(text.data());
    request.aio_nbytes = text.size();
    request.aio_flags = IOCB_FLAG_RESFD;
    request.aio_resfd = static_cast<std::uint32_t>(counter);
    iocb* one = &request;
    return ::syscall(SYS_io_submit, context, 1, &one);
  };
  const long written = submit(IOCB_CMD_PWRITE);
  std::array<io_event, 4> events{};
  const long first = ::syscall(SYS_io_getevents, context, 1, 4, events.data(), nullptr);
  text = ".....";
  const long read = submit(IOCB_CMD_PREAD);
  const long second = ::syscall(SYS_io_getevents, context, 1, 4, events.data(), nullptr);
  std::uint64_t told = 0;
  if (::read(counter, &told, sizeof told) != sizeof told) return 1;
  const timespec limit{1, 0};
  const long none = ::syscall(SYS_io_getevents, context, 1, 4, events.data(), &limit);
  std::thread other([&] {
    std::this_thread::sleep_for(std::chrono::seconds(1));
    ::syscall(SYS_io_destroy, context);
  });
  const long gone = ::syscall(SYS_io_getevents, context, 1, 4, events.data(), nullptr);
  const bool is_invalid = gone < 0 && errno == EINVAL;
  other.join();
  fmt::print("{}{}{}{}{} {} {} {}", written, first, read, second, none, text, told, is_invalid);
  return 0;
}

// A timerfd that rings each second, of a host whose clock goes twice as fast.
int count_seconds() {
  const int timer = ::timerfd_create(CLOCK_MONOTONIC, 0);
  const itimerspec setting{{1, 0}, {1, 0}};
  ::timerfd_settime(timer, 0, &setting, nullptr);
  for (std::uint64_t count = 0; ::read(timer, &count, sizeof count) == sizeof count;) {
    std::ofstream("count", std::ios::app) << '.' << std::flush;
  }
  return 1;
}

}  // namespace

int run_calls(std::string_view name) {
  if (name == "time of day") return wait_for_time_of_day();
  if (name == "count") return count_seconds();
  if (name == "timers") return use_timers();
  if (name == "send") return send_with_limit();
  if (name == "share") return share_addresses();
  if (name == "accept") return accept_all();
  if (name == "notice silence") return notice_silence();
  if (name == "asynchronous") return use_asynchronous_calls();
  return -1;
}

}  // namespace faultline::virtual_time
