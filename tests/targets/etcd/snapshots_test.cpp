// How etcd is started, seen by a program of that name that only writes down how it was.
#include "targets/etcd/snapshots.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "targets/etcd/etcd_target.hpp"
#include "tests/targets/etcd/loopback_environment.hpp"

namespace faultline::etcd {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(Snapshots, AreSetAsEachVersionHasIt) {
  const Snapshots snapshots{.every = 300, .catch_up = 20, .compaction_batch = 10};
  for (const char* version : {"3.4.23", "3.5.9"}) {
    EXPECT_THAT(arguments(snapshots, version),
                ElementsAre("--snapshot-count=300", "--experimental-compaction-batch-limit=10"))
        << version;
  }
  EXPECT_THAT(arguments(snapshots, "3.5.21"),
              ElementsAre("--snapshot-count=300", "--experimental-compaction-batch-limit=10",
                          "--experimental-snapshot-catchup-entries=20"));
  for (const char* version : {"3.6.0", "3.7.0-rc.1", "4.0"}) {
    EXPECT_THAT(arguments(snapshots, version),
                ElementsAre("--snapshot-count=300", "--compaction-batch-limit=10",
                            "--snapshot-catchup-entries=20"))
        << version;
  }
}

TEST(Snapshots, SeedsDrawDifferentOnesWithinAShortRun) {
  std::set<int> every;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    every.insert(draw_snapshots(Rng(seed)).every);
    EXPECT_EQ(draw_snapshots(Rng(seed)).every, draw_snapshots(Rng(seed)).every);
  }
  EXPECT_GT(every.size(), 2U);
  EXPECT_LE(*every.rbegin(), 1'000) << "half a minute of a test has more";
}

TEST(Snapshots, AFollowerNeedsOneWhenItMissedMoreThanIsKept) {
  const Snapshots snapshots{.every = 300, .catch_up = 20};
  EXPECT_EQ(entries_to_miss(snapshots, "3.4.23"), 5'301) << "what is kept cannot be set";
  EXPECT_EQ(entries_to_miss(snapshots, "3.5.21"), 321);
}

Task<> start(Target& target, Environment& environment) {
  (void)co_await target.start(environment);
}

std::string text_of(const std::string& path) {
  std::ifstream file(path);
  return std::string(std::istreambuf_iterator<char>(file), {});
}

TEST(EtcdTarget, StartsItWithSnapshotsAndTheSettingThatSomeMachinesNeed) {
  LoopbackEnvironment environment(1);
  const std::string folder = environment.directory(0);
  std::filesystem::create_directories(folder);
  const std::string program = folder + "/etcd";
  std::ofstream(program) << "#!/bin/sh\n"
                            "[ \"$1\" = --version ] && echo 'etcd Version: 3.6.4' && exit\n"
                            "{ echo \"$@\"; env; } > " +
                                folder + "/started\n";
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", (folder + ":" + path).c_str(), 1);
  ::setenv("ETCD_UNSUPPORTED_ARCH", "riscv64", 1);
  ::setenv("ETCD_NAME", "mine", 1);
  EtcdOptions options;
  options.client.port = environment.free_port();
  ASSERT_TRUE(
      apply_settings(std::vector<std::string>{"snapshots=frequent", "pre-vote=off"}, options));
  environment.run(start(*make_etcd_target(options), environment));
  ::setenv("PATH", path.c_str(), 1);
  ::unsetenv("ETCD_UNSUPPORTED_ARCH");
  ::unsetenv("ETCD_NAME");
  const std::string started = text_of(folder + "/started");
  EXPECT_THAT(started,
              HasSubstr("--pre-vote=false --snapshot-count=20 --compaction-batch-limit=1000 "
                        "--snapshot-catchup-entries=5"));
  EXPECT_THAT(started, HasSubstr("ETCD_UNSUPPORTED_ARCH=riscv64"));
  EXPECT_THAT(started, testing::Not(HasSubstr("ETCD_NAME=")));
}

}  // namespace
}  // namespace faultline::etcd
