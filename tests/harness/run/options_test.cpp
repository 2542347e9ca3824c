#include "harness/plan/options.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "harness/planning/virtual_options.hpp"

namespace faultline::options_test {
namespace {

// Returns the plan with another value than the default in the option's field.
TestPlan with_other_value(const PlanOption& option) {
  TestPlan plan;
  const auto change = [&plan](auto member) {
    if constexpr (std::is_member_pointer_v<decltype(member)>) {
      auto& field = plan.*member;
      using Field = std::remove_reference_t<decltype(field)>;
      if constexpr (std::is_same_v<Field, bool>) {
        field = !field;
      } else if constexpr (std::is_arithmetic_v<Field>) {
        ++field;
      } else if constexpr (std::is_assignable_v<Field&, std::string>) {
        field = "last";
      } else if constexpr (std::is_same_v<Field, std::optional<std::uint64_t>>) {
        field = 1;
      } else {
        field.emplace_back();
      }
    }
  };
  std::visit(change, option.field);
  return plan;
}

TEST(Options, EachFieldHasOneRowAndSurvivesBeingStored) {
  for (const PlanOption& option : plan_options()) {
    const TestPlan plan = with_other_value(option);
    if (plan == TestPlan()) continue;
    EXPECT_EQ(differences(plan, TestPlan()), OptionSet().set(option.row())) << option.flag;
    const auto read = plan_from_json(to_json(plan));
    EXPECT_TRUE(read && *read == plan) << option.flag;
  }
}

// Otherwise a target would be installed again in each run, since that is tried in real time.
TEST(Options, RealTimeRefusesExactlyThoseThatAreOnlyForVirtualTime) {
  for (const PlanOption& option : plan_options()) {
    TestPlan plan = with_other_value(option);
    plan.environment = "local";
    EXPECT_NE(check_options_of_virtual_time(plan).has_value(), option.has(PlanOption::only_virtual))
        << option.flag;
    EXPECT_TRUE(
        check_options_of_virtual_time(with_only(plan, ~options_with(PlanOption::only_virtual))));
  }
}

}  // namespace
}  // namespace faultline::options_test
