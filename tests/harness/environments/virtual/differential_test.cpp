// The virtual disk and the virtual sockets against those of the kernel: the same random calls are
// made on both. In the virtual world this test program itself makes them.
#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/virtual_environment.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "tests/harness/environments/virtual/random_file_calls.hpp"
#include "tests/harness/environments/virtual/random_name_calls.hpp"
#include "tests/harness/environments/virtual/random_socket_calls.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr std::uint64_t kDiskSeeds = 60;
constexpr std::uint64_t kSocketSeeds = 500;
constexpr std::array kRoles{"files", "names"};
constexpr const char* kAllKept = "some files lost writes";

// Collects what power failures did to the files.
class Findings {
 public:
  void look(std::uint64_t seed, const fs::path& folder) {
    const RandomFileCalls calls(seed);
    const std::string broken = calls.broken_promise(folder);
    if (!broken.empty()) text_ += fmt::format("seed {}: {}\n", seed, broken);
    losses_ += calls.has_lost(folder) ? 1 : 0;
  }
  void look_at_names(std::uint64_t seed, const fs::path& folder, const fs::path& scratch) {
    const auto outcome = RandomNameCalls(seed).judge(folder, scratch);
    if (!outcome.broken.empty()) text_ += fmt::format("seed {}: {}\n", seed, outcome.broken);
    may_lose_names_ += outcome.may_lose ? 1 : 0;
    lost_all_names_ += outcome.may_lose && outcome.has_lost_all ? 1 : 0;
  }
  // Returns kAllKept if all promises were kept, and the failures were no trivial ones: of those
  // that could lose names, this percentage must have lost all that they could.
  std::string text(std::uint64_t percent) const {
    if (may_lose_names_ < kDiskSeeds / 2 || 100 * lost_all_names_ < percent * may_lose_names_) {
      return text_ + fmt::format("{} of {} lost all names", lost_all_names_, may_lose_names_);
    }
    return text_ + (losses_ > kDiskSeeds / 2 ? kAllKept : "few losses");
  }

 private:
  std::string text_;
  std::uint64_t losses_ = 0;
  std::uint64_t may_lose_names_ = 0;
  std::uint64_t lost_all_names_ = 0;
};

Task<> lose_virtual_power(Environment& environment) {
  const Powers powers = environment.powers();
  Findings findings;
  for (std::uint64_t seed = 1; seed <= kDiskSeeds; ++seed) {
    const fs::path folder = fs::path(powers.launching->directory(0)) / std::to_string(seed);
    fs::create_directory(folder);
    const fs::path names = folder.parent_path() / fmt::format("names{}", seed);
    for (const char* const role : kRoles) {
      const std::vector<std::string> command{"/proc/self/exe", role, std::to_string(seed)};
      const auto launched = powers.launching->launch(0, command);
      if (!launched) throw std::runtime_error(launched.error().message);
      co_await sleep_until(environment.clock(), environment.clock().now() + kSecond);
      if (!powers.processes->kill(0)) throw std::runtime_error(environment.node_log(0).back());
    }
    findings.look(seed, folder);
    findings.look_at_names(seed, names, "/dev/shm/names");
  }
  fmt::print("{}", findings.text(15));
}

// The programs of the virtual world.
int run_inside(std::string_view role, const std::string& argument) {
  if (role == "sockets") {
    for (std::uint64_t seed = 1; seed <= kSocketSeeds; ++seed) {
      fmt::print("{}\n", make_random_socket_calls(argument, seed, 1ms));
    }
  } else if (role == "files") {
    RandomFileCalls(std::stoull(argument)).make(argument, true);
    ::sleep(1000);
  } else if (role == "names") {
    RandomNameCalls(std::stoull(argument)).make("names" + argument);
    ::sleep(1000);
  } else {
    VirtualEnvironment environment(1, 1);
    if (!environment.prepare(kRunDirectory)) return 1;
    environment.run(lose_virtual_power(environment));
  }
  return 0;
}

Result<VirtualEnd> run_virtually(const std::string& role, const std::string& argument) {
  const ScratchDirectory directory;
  return run_in_virtual_time({.nodes = 1,
                              .power_failure = PowerFailure::any,
                              .directory = directory.path(),
                              .arguments = {role, argument}},
                             [] { return false; });
}

bool lacks_virtual_time(const Result<VirtualEnd>& end) {
  return !end && end.error().message.find("cannot be made here") != std::string::npos;
}

TEST(AfterAPowerFailure, TheVirtualDiskHasAllThatWasSynced) {
  const auto end = run_virtually("power", "failures");
  if (lacks_virtual_time(end)) GTEST_SKIP() << end.error().message;
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said, kAllKept);
}

// Stops a file system as a power failure does: nothing more is written, not even its journal.
bool shut_down(const fs::path& mount_point) {
  constexpr unsigned long kShutDown = _IOR('X', 125, std::uint32_t);  // EXT4_IOC_SHUTDOWN
  std::uint32_t no_log_flush = 2;
  const FileDescriptor root(::open(mount_point.c_str(), O_RDONLY));
  return ::ioctl(root.get(), kShutDown, &no_log_flush) == 0;
}

// This shows that the test above demands no more than a real disk keeps.
TEST(AfterAPowerFailure, Ext4HasAllThatWasSynced) {
  const ScratchDirectory scratch(kInMemory);
  const fs::path disk = scratch / "disk";
  const auto shell = [&](const char* script) {
    return std::system(fmt::format("cd '{}' && PATH=$PATH:/usr/sbin:/sbin && {}",
                                   scratch.path().string(), script)
                           .c_str()) == 0;
  };
  // The mount, and with it the loop device, ends with this process at the latest.
  const bool is_mounted =
      ::unshare(CLONE_NEWNS) == 0 && ::mount("", "/", "", MS_REC | MS_PRIVATE, nullptr) == 0 &&
      shell("mkdir disk && mkfs.ext4 -q -b 4096 image 24M >/dev/null && mount -o loop image disk");
  if (!is_mounted) GTEST_SKIP() << "needs root, mkfs.ext4 and a loop device";
  Findings findings;
  for (std::uint64_t seed = 1; seed <= kDiskSeeds; ++seed) {
    const fs::path folder = disk / std::to_string(seed);
    fs::create_directory(folder);
    RandomFileCalls(seed).make(folder, false);
    ASSERT_TRUE(shut_down(disk));
    ASSERT_TRUE(shell("umount disk && mount -o loop image disk"));
    findings.look(seed, folder);
    RandomNameCalls(seed).make(folder / "names");
    ASSERT_TRUE(shut_down(disk));
    ASSERT_TRUE(shell("umount disk && mount -o loop image disk"));
    findings.look_at_names(seed, folder / "names", scratch / "names");
  }
  ::umount(disk.c_str());
  // So ext4 keeps no more names than the virtual disk must, unless its timer happens to commit.
  EXPECT_EQ(findings.text(90), kAllKept);
}

class VirtualSockets : public testing::TestWithParam<std::string> {};

TEST_P(VirtualSockets, AnswerAsThoseOfTheKernel) {
  const auto end = run_virtually("sockets", GetParam());
  if (lacks_virtual_time(end)) GTEST_SKIP() << end.error().message;
  ASSERT_TRUE(end) << end.error().message;
  std::istringstream lines(end->said);
  for (std::uint64_t seed = 1; seed <= kSocketSeeds; ++seed) {
    std::string ours;
    std::getline(lines, ours);
    // The kernel of a busy machine may deliver later than the call returns.
    std::string kernels;
    for (const auto pause : {0ms, 1ms, 100ms}) {
      if (kernels != ours) kernels = make_random_socket_calls(GetParam(), seed, pause);
    }
    ASSERT_EQ(ours, kernels) << "seed " << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(Of, VirtualSockets,
                         testing::Values("tcp", "udp", "stream", "seqpacket", "dgram"),
                         [](const auto& kind) { return kind.param; });

}  // namespace
}  // namespace faultline::virtual_time

int main(int argc, char** argv) {
  if (argc == 3 && argv[1][0] != '-') {
    return faultline::virtual_time::run_inside(argv[1], argv[2]);
  }
  testing::InitGoogleMock(&argc, argv);
  return RUN_ALL_TESTS();
}
