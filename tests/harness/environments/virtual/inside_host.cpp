// Programs that look at the host on which they run, and say what they saw.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utime.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <thread>

#include "tests/harness/environments/virtual/inside.hpp"

namespace faultline::virtual_time {
namespace {

std::string text_of(const sockaddr* address) {
  std::array<char, INET_ADDRSTRLEN> text{};
  const auto* const inet = reinterpret_cast<const sockaddr_in*>(address);
  ::inet_ntop(AF_INET, &inet->sin_addr, text.data(), text.size());
  return text.data();
}

// Its name, what that means, and its interfaces in each way there is to ask for them.
int tell_addresses() {
  std::array<char, 64> name{};
  if (::gethostname(name.data(), name.size()) != 0) return errno;
  addrinfo* found = nullptr;
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  if (::getaddrinfo(name.data(), nullptr, &wanted, &found) != 0) return errno;
  fmt::print("{} is {}", name.data(), text_of(found->ai_addr));
  ::freeaddrinfo(found);
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return errno;
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr || one->ifa_addr->sa_family != AF_INET) continue;
    fmt::print(", {} {} {}", one->ifa_name, text_of(one->ifa_addr), text_of(one->ifa_netmask));
  }
  ::freeifaddrs(all);
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  ifreq about{};
  about.ifr_ifindex = 2;
  if (::ioctl(socket, SIOCGIFNAME, &about) != 0) return errno;
  if (::ioctl(socket, SIOCGIFADDR, &about) != 0) return errno;
  fmt::print(", {} {}", about.ifr_name, text_of(&about.ifr_addr));
  std::array<ifreq, 4> room{};
  ifconf list{};
  list.ifc_len = sizeof room;
  list.ifc_req = room.data();
  if (::ioctl(socket, SIOCGIFCONF, &list) != 0) return errno;
  fmt::print(", {} in all", static_cast<std::size_t>(list.ifc_len) / sizeof(ifreq));
  return 0;
}

void wait(int seconds) {
  std::this_thread::sleep_for(std::chrono::seconds(seconds));
}

// How long ago the file changed, in seconds.
long age_of(const char* path) {
  struct stat about {};
  ::stat(path, &about);
  return std::time(nullptr) - about.st_mtime;
}

// When files have changed, and how long this process was on a processor.
int tell_times() {
  const std::filesystem::path folder = "/dev/shm/times";
  std::filesystem::create_directory(folder);
  std::filesystem::current_path(folder);
  std::ofstream("old") << "x";
  wait(5);
  std::ofstream("new") << "x";
  wait(2);
  fmt::print("{} {} {}, ", age_of("old"), age_of("new"), age_of("."));
  ::unlink("new");
  const utimbuf long_ago{0, 60};
  ::utime("old", &long_ago);
  fmt::print("{} {}, ", std::time(nullptr) - age_of("old"), age_of("."));
  const std::clock_t begin = std::clock();
  wait(100);
  const std::clock_t idle = std::clock();
  while (std::clock() < idle + CLOCKS_PER_SEC / 100) continue;
  fmt::print("{} s asleep", (idle - begin) / CLOCKS_PER_SEC);
  std::filesystem::remove_all(folder);
  return 0;
}

// Listens by IPv4 and IPv6, and prints what ss and lsof read of that.
int show_tables() {
  sockaddr_in old{};
  old.sin_family = AF_INET;
  old.sin_port = htons(4000);
  old.sin_addr.s_addr = ::inet_addr("10.99.0.200");
  sockaddr_in6 own{};
  own.sin6_family = AF_INET6;
  own.sin6_port = htons(4001);
  const int first = ::socket(AF_INET, SOCK_STREAM, 0);
  const int second = ::socket(AF_INET6, SOCK_STREAM, 0);
  if (::bind(first, reinterpret_cast<const sockaddr*>(&old), sizeof old) != 0 ||
      ::bind(second, reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0 ||
      ::listen(first, 1) != 0 || ::listen(second, 1) != 0) {
    return errno;
  }
  for (const char* const name : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    fmt::print("{}", std::string(std::istreambuf_iterator(std::ifstream(name).rdbuf()), {}));
  }
  struct stat about {};
  ::fstat(first, &about);
  const auto link = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", first));
  const bool is_same = link == fmt::format("socket:[{}]", about.st_ino);
  fmt::print("{}", is_same ? "the same file" : "another file");
  return 0;
}

// Two threads count up without a lock.
int count_up() {
  constexpr int kTimes = 1000;
  static volatile int count = 0;
  const auto run = [] {
    for (int i = 0; i < kTimes; ++i) count = count + 1;
  };
  std::thread one(run);
  std::thread other(run);
  one.join();
  other.join();
  fmt::print("{} lost\n", 2 * kTimes - count);
  return 0;
}

// Queues a signal with a value for a child that waits for it.
int queue_signal() {
  sigset_t wanted;
  ::sigemptyset(&wanted);
  ::sigaddset(&wanted, SIGUSR1);
  ::sigprocmask(SIG_BLOCK, &wanted, nullptr);
  const pid_t child = ::fork();
  if (child == 0) {
    siginfo_t told{};
    ::_exit(::sigwaitinfo(&wanted, &told) == SIGUSR1 ? told.si_value.sival_int : 0);
  }
  wait(1);
  int status = 0;
  if (::sigqueue(child, SIGUSR1, {.sival_int = 42}) != 0) return errno;
  if (::waitpid(child, &status, 0) != child) return errno;
  fmt::print("{}", WEXITSTATUS(status));
  return 0;
}

// Older kernels have no attributes of users on files in memory, and say so.
int use_attributes() {
  const char* const path = "/dev/shm/attributes";
  std::ofstream(path) << "x";
  std::array<char, 16> value{};
  const bool is_set = ::setxattr(path, "user.colour", "green", 5, 0) == 0;
  if (!is_set && errno != EOPNOTSUPP) return errno;
  if (is_set && ::getxattr(path, "user.colour", value.data(), value.size()) != 5) return errno;
  fmt::print("{}", is_set ? value.data() : "not supported");
  return 0;
}

int ask_for_io_uring() {
  std::array<char, 128> parameters{};
  const long made = ::syscall(SYS_io_uring_setup, 8, parameters.data());
  fmt::print("{}", made < 0 && errno == ENOSYS);
  return 0;
}

}  // namespace

int run_host(std::string_view name) {
  if (name == "tables") return show_tables();
  if (name == "count up") return count_up();
  if (name == "times") return tell_times();
  if (name == "queue") return queue_signal();
  if (name == "attributes") return use_attributes();
  if (name == "io_uring") return ask_for_io_uring();
  if (name == "addresses") return tell_addresses();
  return -1;
}

}  // namespace faultline::virtual_time
