// Models make calls of the same effect equal, and tell the search where a call can be legal.
#include <gtest/gtest.h>

#include <optional>

#include "checkers/models/models.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::prepared_calls_test {
namespace {

Call prepared(const char* model, const char* f, const char* argument, const char* result,
              Outcome outcome = Outcome::ok) {
  return find_model(model)->prepare(
      {Symbol::of(f), parse_scenario_value(argument), parse_scenario_value(result), outcome}, {});
}

TEST(PreparedCalls, ARefusedAttemptToLockIsTheSameWhoeverMadeIt) {
  for (const char* lock : {"owner-aware-mutex", "fenced-mutex"}) {
    EXPECT_TRUE(prepared(lock, "try-acquire", "ann", "false") ==
                prepared(lock, "try-acquire", "bob", "false"))
        << lock;
  }
}

TEST(PreparedCalls, ACrashedAcquireHasNoToken) {
  EXPECT_EQ(prepared("fenced-mutex", "acquire", "1", "7").result, Value(7));
  EXPECT_EQ(prepared("fenced-mutex", "acquire", "1", "7", Outcome::unknown).result, Value());
}

TEST(PreparedCalls, TheOrderOfAnAtLeastOnceDrainDoesNotMatter) {
  EXPECT_TRUE(prepared("at-least-once-queue", "drain", "nil", "[3 1 2]") ==
              prepared("at-least-once-queue", "drain", "nil", "[1 2 3]"));
}

TEST(PreparedCalls, ACrashedContainsDoesNotSayThatTheElementIsThere) {
  const Call crashed = prepared("set", "contains", "1", "nil", Outcome::unknown);
  EXPECT_EQ(find_model("set")->item_effect(crashed).kind, ItemEffect::Kind::other);
}

TEST(PreparedCalls, AVersionedReadIsReachedOnlyFromEarlierVersions) {
  const auto distance_to = [](const char* read) {
    return find_model("versioned-register")
        ->distance(parse_scenario_value("[3 30]"),
                   prepared("versioned-register", "read", "nil", read));
  };
  EXPECT_EQ(distance_to("[5 50]"), 2U);
  EXPECT_EQ(distance_to("[3 30]"), 0U);
  EXPECT_EQ(distance_to("[3 31]"), std::nullopt);
  EXPECT_EQ(distance_to("[2 20]"), std::nullopt);
}

}  // namespace
}  // namespace faultline::prepared_calls_test
