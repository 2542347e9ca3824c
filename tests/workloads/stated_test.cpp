// Workloads that a user states as a table.
#include "workloads/stated.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "checkers/stats.hpp"
#include "harness/generators/generators.hpp"
#include "tests/harness/generators/simulator.hpp"

namespace faultline::stated_test {
namespace {

using Kind = DrawnValue::Kind;
using ::testing::ElementsAre;

DrawnValue range(std::int64_t from, std::int64_t to) {
  return {.kind = Kind::range, .from = from, .to = to};
}

TEST(DrawnValue, EachKindDrawsWhatItSays) {
  Rng rng(1);
  std::int64_t next = 7;
  const DrawnValue fixed{.constant = "a"};
  const DrawnValue unique{.kind = Kind::unique};
  const DrawnValue all{.kind = Kind::list, .parts = {fixed, unique, unique}};
  EXPECT_EQ(all.draw(rng, next), Value(Value::List{"a", 7, 8}));
  std::set<std::int64_t> drawn;
  for (int i = 0; i < 100; ++i) drawn.insert(range(3, 5).draw(rng, next).integer());
  EXPECT_THAT(drawn, ElementsAre(3, 4, 5));
  const DrawnValue choice{.kind = Kind::choice, .parts = {fixed, range(1, 1)}};
  std::set<Value> chosen;
  for (int i = 0; i < 50; ++i) chosen.insert(choice.draw(rng, next));
  EXPECT_THAT(chosen, ElementsAre(Value(1), Value("a")));
}

TEST(StatedWorkload, ChoosesOperationsByWeightAndNeverRepeatsAUniqueValue) {
  const Symbol buy = Symbol::of("buy");
  const Symbol stock = Symbol::of("stock");
  StatedWorkload stated{"shop", {{{buy, 3, {.kind = Kind::unique}}, {stock, 1, {}}}, {stock}}};
  stated.make_checker = [] { return make_stats(); };
  const auto workload = make_stated_workload(stated);
  EXPECT_EQ(workload->object(), "shop");
  EXPECT_THAT(workload->functions(), ElementsAre(buy, stock));
  std::map<std::string, int> times;
  std::set<Value> values;
  for (const Op& op : quick(gen::limit(400, gen::clients(workload->generator())))) {
    ++times[op.f.name()];
    if (op.f == buy) values.insert(op.value);
  }
  EXPECT_NEAR(times["buy"], 300, 40);
  EXPECT_EQ(static_cast<int>(values.size()), times["buy"]);
}

TEST(StatedWorkload, AsksInTheEndUntilItIsAnswered) {
  const Symbol buy = Symbol::of("buy");
  const Symbol stock = Symbol::of("stock");
  StatedWorkload stated{"shop", {{{buy, 1, {}}}, {stock}}};
  stated.make_checker = [] { return make_stats(); };
  const Gen last = gen::clients(make_stated_workload(stated)->final_generator({}));
  int asked = 0;
  const auto fails_at_first = [&asked](const Op& op) {
    Op done = completion(op, ++asked < 3 ? OpType::fail : OpType::ok);
    done.time = op.time + kLatency;
    return done;
  };
  const History ops = invocations(simulate(last, fails_at_first, {1, 1}));
  EXPECT_THAT(lines(ops, "f"), ElementsAre("buy", "buy", "buy", "stock"));
}

TEST(StatedWorkload, DrawsOtherUniqueValuesInTheEnd) {
  const Symbol buy = Symbol::of("buy");
  StatedWorkload stated{"shop", {{{buy, 1, {.kind = Kind::unique}}}, {}}};
  stated.make_checker = [] { return make_stats(); };
  const auto workload = make_stated_workload(stated);
  std::set<Value> values;
  std::size_t count = 0;
  const auto take = [&](const Gen& gen) {
    for (const Op& op : quick(gen::limit(100, gen::clients(gen)))) {
      values.insert(op.value);
      ++count;
    }
  };
  take(workload->generator());
  take(workload->final_generator({}));
  take(workload->final_generator_again({}, 1));
  EXPECT_GE(count, 102);
  EXPECT_EQ(values.size(), count);
}

TEST(StatedWorkload, RepeatsNothingThatAProgramListed) {
  const Symbol buy = Symbol::of("buy");
  const auto listed = [&] {
    return std::vector<Op>{invocation(buy, 1), invocation(buy, 2), invocation(buy, 3)};
  };
  StatedWorkload stated{"shop", {{{buy, 1, {}}}, {}}, listed};
  stated.make_checker = [] { return make_stats(); };
  const auto alone = make_stated_workload(stated);
  EXPECT_THAT(lines(quick(gen::clients(alone->generator())), "v"), ElementsAre("1", "2"));
  EXPECT_THAT(lines(quick(gen::clients(alone->final_generator({}))), "v"), ElementsAre("3"));
  stated.table.last = {Symbol::of("stock")};
  const auto with_last = make_stated_workload(stated);
  EXPECT_THAT(lines(quick(gen::clients(with_last->generator())), "v"), ElementsAre("1", "2", "3"));
  EXPECT_THAT(lines(quick(gen::clients(with_last->final_generator({}))), "f"),
              ElementsAre("stock"));
}

}  // namespace
}  // namespace faultline::stated_test
