#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "tests/effort.hpp"
#include "tests/targets/bug_name.hpp"
#include "tests/targets/paxos/random_run.hpp"

namespace faultline::paxos {
namespace {

kv::MakeRun runs_of(const Config& config) {
  return [config](std::uint64_t seed) { return std::make_unique<RandomRun>(seed, config); };
}

TEST(Random, NoScheduleBreaksPaxos) {
  kv::expect_unbroken(runs_of({}), 1, scaled(150));
}

TEST(Random, SmallWindowsAndSnapshotsBreakNothingEither) {
  Config config;
  config.alpha = 3;
  config.max_batch = 1;
  config.max_lesson = 4;
  config.snapshot_every = 5;
  config.keep_behind = 2;
  kv::expect_unbroken(runs_of(config), 1001, 60);
}

class EachPaxosBug : public testing::TestWithParam<BugOf<Bugs>> {};

TEST_P(EachPaxosBug, IsFoundBySearching) {
  Config config;
  config.alpha = 4;
  config.bugs.*(GetParam().flag) = true;
  kv::expect_found(GetParam().name, runs_of(config));
}

// Those that this search hardly finds, or whose answers it cannot read; there are tests of their
// own.
std::vector<BugOf<Bugs>> bugs_to_find() {
  std::vector<BugOf<Bugs>> bugs(known_bugs().begin(), known_bugs().end());
  std::erase_if(bugs, [](const BugOf<Bugs>& bug) {
    return bug.name == "stale-promise" || bug.name == "snapshot-drops-accepted" ||
           bug.name == "answer-by-slot" || bug.name == "accept-without-promise" ||
           bug.name == "reuse-ballot" || bug.name == "members-at-once";
  });
  return bugs;
}

INSTANTIATE_TEST_SUITE_P(Bugs, EachPaxosBug, testing::ValuesIn(bugs_to_find()), bug_name<Bugs>);

}  // namespace
}  // namespace faultline::paxos
