#include "harness/run/machine_watch.hpp"

#include <gtest/gtest.h>

#include "harness/core/validating.hpp"
#include "harness/environments/sim/sim_environment.hpp"
#include "harness/generators/generators.hpp"
#include "harness/run/controller.hpp"
#include "harness/scenario/random/random_run.hpp"
#include "tests/noop.hpp"

namespace faultline {
namespace {

// A machine in virtual time, where programs wait for so much of the time, all together.
class BusyMachine final : public Environment {
 public:
  explicit BusyMachine(std::optional<int> percent) : percent_(percent) {}

  int size() const override { return inner_.size(); }
  Clock& clock() override { return inner_.clock(); }
  Powers powers() override { return {}; }
  void run(Task<> main) override { inner_.run(std::move(main)); }
  std::vector<std::string> node_log(NodeId) override { return {}; }
  std::optional<Duration> take_processor_waits() override {
    if (!percent_) return std::nullopt;
    const Time now = clock().now();
    return (now - std::exchange(asked_, now)) * *percent_ / 100;
  }

 private:
  const std::optional<int> percent_;
  Time asked_ = 0;
  sim::SimEnvironment inner_{3, {}, Rng(1)};
};

class Reads final : public Workload {
 public:
  std::vector<Symbol> functions() const override { return {f::kRead}; }
  Gen generator() const override { return gen::repeat(invocation(f::kRead)); }
  Gen final_generator(const std::vector<Value>&) const override { return nullptr; }
  std::unique_ptr<Checker> checker() const override { return noop_checker(); }
};

std::vector<StarvedMark> marks_of_run(std::optional<int> percent, const char* environment) {
  TestPlan plan;
  plan.environment = environment;
  plan.time_limit = 5 * kSecond;
  Parts parts{.make_director = scenario::make_random_run};
  parts.environment = validating(std::make_unique<BusyMachine>(percent));  // as of every test
  parts.target = noop_target();
  parts.workload = std::make_unique<Reads>();
  parts.nemesis = noop_nemesis();
  std::vector<StarvedMark> marks;
  RunHooks hooks;
  hooks.record = [&marks](const Op& op) {
    const auto mark = StarvedMark::of(op);
    if (mark && op.type == OpType::info) marks.push_back(*mark);
  };
  EXPECT_TRUE(run_test(plan, parts, hooks));
  return marks;
}

TEST(MachineWatch, TellsFromMomentToMomentHowLongProgramsWaited) {
  const std::vector<StarvedMark> marks = marks_of_run(50, "local");
  ASSERT_GE(marks.size(), 4U);
  EXPECT_EQ(marks[0].to, marks[1].from);
  EXPECT_EQ(marks[0].to - marks[0].from, kSecond);
  EXPECT_EQ(marks[0].waited, kSecond / 2);
}

TEST(MachineWatch, ManyThatWaitTogetherLoseNoMoreThanTheTime) {
  const std::vector<StarvedMark> marks = marks_of_run(2000, "local");
  ASSERT_FALSE(marks.empty());
  EXPECT_EQ(marks.front().waited, kSecond);
}

TEST(MachineWatch, TellsNothingOfAMachineThatKeepsUpOrIsNotKnown) {
  EXPECT_TRUE(marks_of_run(5, "local").empty());
  EXPECT_TRUE(marks_of_run(std::nullopt, "local").empty());
  EXPECT_TRUE(marks_of_run(50, "sim").empty());
}

}  // namespace
}  // namespace faultline
