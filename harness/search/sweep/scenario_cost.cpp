#include "harness/search/sweep/scenario_cost.hpp"

#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline {
namespace {

// These steps make the nodes work, or wait for them. Most others take effect at once.
bool is_slow(const scenario::Verb& verb) {
  using enum scenario::Verb::Known;
  return verb.is_among({await, read, elect, stand, start, restart, stop, heal, hand_over,
                        add_member, remove_member, demote, maintain, compare});
}

// Returns the cost for one node. `has_load` says whether clients work beside the steps.
double cost_of(const std::vector<scenario::Step>& steps, int rate, bool& has_load) {
  constexpr double kOpsInUnit = 5;
  constexpr double kOpsOfSnapshot = 100;
  double cost = 0;
  for (const scenario::Step& step : steps) {
    const auto most = [&step](const char* field) {
      return static_cast<double>(scenario::count_in(step.get(field, 1))->max);
    };
    cost += most("times") * cost_of(step.steps, rate, has_load);
    if (step.verb == scenario::Verb::load) has_load = step.fields.empty();
    if (step.has("time")) {
      // Operations that overlap share their messages and syncs, so they cost about half.
      cost += to_seconds(scenario::time_in(step.get("time"))->max) *
              (1 + (has_load ? rate / kOpsInUnit / 2 : 0));
    } else if (is_slow(step.verb)) {
      cost += 1;
    }
    if (step.verb == scenario::Verb::writes) cost += most("count") / kOpsInUnit;
    if (step.has("snapshot")) cost += kOpsOfSnapshot / kOpsInUnit;
    if (step.verb == scenario::Verb::lag) cost += 10 * kOpsOfSnapshot / kOpsInUnit;
  }
  return cost;
}

}  // namespace

double estimated_cost(const TestPlan& plan) {
  constexpr double kCostOfAnyRun = 15;
  const auto& read = scenario::steps_of(plan);
  bool has_load = false;
  return kCostOfAnyRun + (read ? plan.nodes * cost_of(read->steps, plan.rate, has_load) : 0);
}

}  // namespace faultline
