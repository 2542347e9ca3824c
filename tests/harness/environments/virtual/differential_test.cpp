// The virtual disk and the virtual sockets against those of the kernel: the same random calls are
// made on both. In the virtual world this test program itself makes them.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/virtual_environment.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "tests/harness/environments/virtual/disk_scenarios.hpp"
#include "tests/harness/environments/virtual/random_file_calls.hpp"
#include "tests/harness/environments/virtual/random_log_calls.hpp"
#include "tests/harness/environments/virtual/random_name_calls.hpp"
#include "tests/harness/environments/virtual/random_socket_calls.hpp"
#include "tests/leave_out.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr std::uint64_t kDiskSeeds = 60;
constexpr std::uint64_t kLogSeeds = 60;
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

// Prints the sequences after which the disk never loses all that ext4 loses, or loses more. A third
// of the power failures lose all that they can.
Task<> lose_virtual_renames(Environment& environment) {
  constexpr int kMinTries = 6;
  constexpr int kMaxTries = 40;
  const Powers powers = environment.powers();
  const fs::path folder = fs::path(powers.launching->directory(0)) / "logs";
  for (std::uint64_t seed = 1; seed <= kLogSeeds; ++seed) {
    const RandomLogCalls calls(seed);
    int least = calls.renames();
    for (int i = 0; i < kMinTries || (i < kMaxTries && least > calls.durable_renames()); ++i) {
      const std::vector<std::string> command{"/proc/self/exe", "log", std::to_string(seed)};
      if (!powers.launching->launch(0, command)) throw std::runtime_error("it cannot be launched");
      co_await sleep_until(environment.clock(), environment.clock().now() + kSecond);
      if (!powers.processes->kill(0)) throw std::runtime_error(environment.node_log(0).back());
      least = std::min(least, calls.renames_in(folder));
      fs::remove_all(folder);
    }
    if (least == calls.durable_renames()) continue;
    fmt::print("{} renames, not {}, after {}\n", least, calls.durable_renames(), calls.text());
  }
  fmt::print("done");
}

// Prints each outcome that the scenario has had.
Task<> break_virtual_disk(Environment& environment, std::size_t number) {
  const Powers powers = environment.powers();
  auto& disks = dynamic_cast<DiskPower&>(*powers.processes);
  const fs::path folder = powers.launching->directory(0);
  const std::array<DiskFault, 3> faults{DiskFault::none, disk_scenarios()[number].fault,
                                        DiskFault::none};
  std::set<std::string> outcomes;
  for (int round = 0; round < 20; ++round) {
    const std::vector<std::string> command{"/proc/self/exe", "scenario", std::to_string(number)};
    if (!powers.launching->launch(0, command)) throw std::runtime_error("it cannot be launched");
    for (std::size_t phase = 0; phase < faults.size(); ++phase) {
      disks.impair(0, faults.at(phase));
      const Duration length = phase == 0 ? kSecond / 2 : kSecond;
      co_await sleep_until(environment.clock(), environment.clock().now() + length);
    }
    powers.processes->kill(0);
    outcomes.insert(DiskScenario::outcome_in(folder));
    for (const char* const name : {"data", "other", "results"}) fs::remove(folder / name);
  }
  fmt::print("{}", fmt::join(outcomes, " or "));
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
  } else if (role == "log") {
    RandomLogCalls(std::stoull(argument)).make("logs");
    ::sleep(1000);
  } else if (role == "scenario") {
    disk_scenarios()[std::stoul(argument)].run_in(".", [] { ::sleep(1); });
    ::sleep(1000);
  } else {
    VirtualEnvironment environment(1, 1);
    if (!environment.prepare(kRunDirectory)) return 1;
    environment.run(role == "power"     ? lose_virtual_power(environment)
                    : role == "renames" ? lose_virtual_renames(environment)
                                        : break_virtual_disk(environment, std::stoul(argument)));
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

bool shell_in(const ScratchDirectory& scratch, const char* script) {
  const std::string command =
      fmt::format("cd '{}' && PATH=$PATH:/usr/sbin:/sbin && {}", scratch.path().string(), script);
  return std::system(command.c_str()) == 0;
}

// Mounts, and with them loop devices, then end with this process at the latest.
bool has_own_mounts() {
  return ::unshare(CLONE_NEWNS) == 0 && ::mount("", "/", "", MS_REC | MS_PRIVATE, nullptr) == 0;
}

// This shows that the test above demands no more than a real disk keeps.
TEST(AfterAPowerFailure, Ext4HasAllThatWasSynced) {
  const ScratchDirectory scratch(kInMemory);
  const fs::path disk = scratch / "disk";
  const auto shell = [&](const char* script) { return shell_in(scratch, script); };
  const bool is_mounted =
      has_own_mounts() &&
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

TEST(RenamesBetweenSyncedWrites, AreLostOnTheVirtualDiskUnlessTheLogGrows) {
  const auto end = run_virtually("renames", "of logs");
  if (lacks_virtual_time(end)) GTEST_SKIP() << end.error().message;
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->said, "done");
}

// The timer of the journal is set so that it cannot commit during the test.
TEST(RenamesBetweenSyncedWrites, AreLostOnExt4UnlessTheLogGrows) {
  const ScratchDirectory scratch(kInMemory);
  const fs::path disk = scratch / "disk";
  const auto shell = [&](const char* script) { return shell_in(scratch, script); };
  const bool is_mounted =
      has_own_mounts() &&
      shell(
          "mkdir disk && mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 image 24M >/dev/null && "
          "mount -o loop,commit=600 image disk");
  if (!is_mounted) GTEST_SKIP() << "needs root, mkfs.ext4 and a loop device";
  std::uint64_t losses = 0;
  for (std::uint64_t seed = 1; seed <= kLogSeeds; ++seed) {
    const RandomLogCalls calls(seed);
    const fs::path folder = disk / std::to_string(seed);
    calls.make(folder);
    ASSERT_TRUE(shut_down(disk));
    ASSERT_TRUE(shell("umount disk && mount -o loop,commit=600 image disk"));
    EXPECT_EQ(calls.renames_in(folder), calls.durable_renames()) << calls.text();
    losses += calls.renames_in(folder) < calls.renames() ? 1 : 0;
  }
  ::umount(disk.c_str());
  EXPECT_GT(losses, kLogSeeds / 4);
}

TEST(AfterABrokenDisk, TheVirtualDiskHasWhatTheScenariosExpect) {
  for (std::size_t number = 0; number < disk_scenarios().size(); ++number) {
    const auto end = run_virtually("broken", std::to_string(number));
    if (lacks_virtual_time(end)) GTEST_SKIP() << end.error().message;
    ASSERT_TRUE(end) << end.error().message;
    if (end->said == "no O_DIRECT") {
      leave_out("this kernel has no O_DIRECT for files in memory");
    } else {
      EXPECT_EQ(end->said, disk_scenarios()[number].expected) << disk_scenarios()[number].name;
    }
  }
}

// Makes the blocks of a file unwritable. They become holes in the image, whose own disk is then
// filled up.
void punch_blocks(const fs::path& file, const fs::path& image) {
  constexpr unsigned long kMapBlock = _IO(0, 1);  // FIBMAP
  constexpr off_t kBlock = 4096;
  const FileDescriptor data(::open(file.c_str(), O_RDONLY));
  const FileDescriptor device(::open(image.c_str(), O_RDWR));
  for (int page = 0; page < static_cast<int>(fs::file_size(file) / kBlock); ++page) {
    int block = page;
    ASSERT_EQ(::ioctl(data.get(), kMapBlock, &block), 0);
    ASSERT_EQ(::fallocate(device.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, block * kBlock,
                          kBlock),
              0);
  }
}

// Leaves no block for another file.
void fill_up(const fs::path& filler) {
  constexpr off_t kBlock = 4096;
  const FileDescriptor file(::open(filler.c_str(), O_WRONLY | O_CREAT, 0600));
  for (off_t at = 0; ::fallocate(file.get(), 0, at, kBlock) == 0;) at += kBlock;
}

TEST(AfterABrokenDisk, Ext4HasWhatTheScenariosExpect) {
  const ScratchDirectory scratch(kInMemory);
  const fs::path disk = scratch / "disk";
  const bool is_mounted =
      has_own_mounts() &&
      shell_in(scratch,
               "mkdir disk memory && mount -t tmpfs -o size=28M none memory && "
               "mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 memory/image 24M >/dev/null && "
               "fallocate -l 24M memory/image && mount -o loop memory/image disk");
  if (!is_mounted) {
    ::umount((scratch / "memory").c_str());
    GTEST_SKIP() << "needs root, mkfs.ext4 and a loop device";
  }
  for (const DiskScenario& scenario : disk_scenarios()) {
    const fs::path folder = disk / scenario.name;
    const bool fails = scenario.fault == DiskFault::sync_errors;
    const fs::path filler = fails ? scratch / "memory/filler" : disk / "filler";
    fs::create_directory(folder);
    scenario.run_in(folder, [&] {
      if (fs::remove(filler) || scenario.fault == DiskFault::none) return;
      if (fails) punch_blocks(folder / "data", scratch / "memory/image");
      fill_up(filler);
    });
    ASSERT_TRUE(shut_down(disk));
    ASSERT_TRUE(shell_in(scratch, "umount disk && mount -o loop memory/image disk"));
    EXPECT_EQ(DiskScenario::outcome_in(folder), scenario.expected) << scenario.name;
  }
  EXPECT_TRUE(shell_in(scratch, "umount disk && umount -l memory"));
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
