// Compares the LogTree with logs that are plain lists of terms.
#include "checkers/protocols/log_tree.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/rng.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::protocols::log_tree_test {
namespace {

using TermList = std::vector<std::int64_t>;

LogPosition position_in(const TermList& log, std::int64_t index) {
  if (index < 1 || index > std::ssize(log)) return {};
  return {log[static_cast<std::size_t>(index - 1)], index};
}
LogPosition end_of(const TermList& log) {
  return position_in(log, std::ssize(log));
}

// Each term adds entries to a part of an earlier log. Returns each log at each of its lengths.
std::vector<TermList> random_logs(Rng& rng) {
  std::vector<TermList> logs;
  for (std::int64_t term = 1; term <= 7; ++term) {
    TermList log = logs.empty() || rng.chance(1, 6) ? TermList() : rng.pick(logs);
    for (std::int64_t left = rng.between(0, 3); left > 0; --left) {
      log.push_back(term);
      logs.push_back(log);
    }
  }
  return logs;
}

// A tree that has seen only some entries may know less, but nothing wrong.
void compare(const LogTree& tree, const TermList& one, const TermList& other, bool knows_all) {
  const std::int64_t shared = std::ranges::mismatch(one, other).in1 - one.begin();
  const auto expect = [knows_all](auto found, auto truth) {
    EXPECT_TRUE(found == truth || (!knows_all && found == decltype(found){}));
  };
  expect(tree.entry_at(end_of(one), std::ssize(other)), position_in(one, std::ssize(other)));
  expect(tree.common(end_of(one), end_of(other)), position_in(one, shared));
  expect(tree.differ(end_of(one), end_of(other)),
         shared < std::min(std::ssize(one), std::ssize(other)));
}

void compare_random_trees(bool knows_all) {
  for (std::uint64_t run = 0; run < 1000; ++run) {
    Rng rng = Rng(seed()).split(run);
    std::vector<TermList> logs = random_logs(rng);
    rng.shuffle(logs);
    SCOPED_TRACE(testing::PrintToString(logs));
    LogTree tree(3);
    for (const TermList& log : logs) {
      if (!knows_all && rng.chance(1, 3)) continue;
      const bool has_before = knows_all || rng.chance(2, 3);
      const LogPosition before = position_in(log, has_before ? std::ssize(log) - 1 : 0);
      ASSERT_TRUE(tree.add(end_of(log), before, nullptr));
    }
    for (const TermList& one : logs) {
      for (const TermList& other : logs) compare(tree, one, other, knows_all);
    }
    if (testing::Test::HasFailure()) return;
  }
}

TEST(LogTree, AnswersLikePlainLogsIfItHasSeenAllEntries) {
  compare_random_trees(true);
}

TEST(LogTree, SaysNothingWrongIfItHasSeenSomeEntries) {
  compare_random_trees(false);
}

TEST(LogTree, RefusesEntriesThatContradictTheBeginningOfATerm) {
  LogTree tree(3);
  ASSERT_TRUE(tree.add({3, 5}, {1, 4}, nullptr));
  EXPECT_FALSE(tree.add({3, 5}, {2, 4}, nullptr));
  EXPECT_FALSE(tree.add({3, 6}, {1, 5}, nullptr));
  EXPECT_FALSE(tree.add({3, 4}, {}, nullptr));
  EXPECT_FALSE(tree.add({2, 6}, {3, 5}, nullptr)) << "terms never fall";
  ASSERT_TRUE(tree.add({4, 7}, {}, nullptr));
  EXPECT_FALSE(tree.add({4, 8}, {3, 7}, nullptr));
}

TEST(LogTree, KeepsNoCommandOfAFarIndex) {
  LogTree tree(3);
  const SentMessage message;
  for (const std::int64_t index : {std::int64_t{1}, ProtocolMessage::kMaxNumber}) {
    EXPECT_EQ(tree.add_command({index, 1, 7}, message), nullptr);
    EXPECT_EQ(tree.add_command({index, 1, 8}, message) != nullptr, index == 1);
  }
}

}  // namespace
}  // namespace faultline::protocols::log_tree_test
