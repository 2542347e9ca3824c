// A Treatment is a fault with the steps that follow it. This file says which treatments a target
// gets at which points, and how a scenario gets one. Pure functions, apart from the registries.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/scenario/survey.hpp"

namespace faultline::sweep {

using scenario::Site;

struct Treatment {
  std::string fault;   // A user knows it by this name.
  PointFault strike;   // The trap injects this.
  std::string sequel;  // These files of scenario/sequels follow. Without any, the scenario goes on.
  std::string calls;   // It strikes at these calls. "answer" means a message to a client.

  // Returns whether it can strike at the site.
  bool fits(const Site& site) const;
  bool is_crash() const { return strike.effect == Effect::kill || strike.effect == Effect::power; }
};

// Returns those that the plan's target promises to survive and that the plan does not avoid. Those
// that are most likely to show a bug come first. A target that does not say what it survives gets
// no sequel without a minority if it `may_need_all` of its nodes.
std::vector<Treatment> treatments_for(const TestPlan& plan, bool may_need_all = false);

// Returns whether the plan's scenario expects the cluster to serve while a minority is down.
bool takes_minority_down(const TestPlan& plan);

// Returns the plan of a survey with one strike at a site that the survey has listed. Throws
// std::invalid_argument if the treatment names a sequel that does not exist.
TestPlan with_strike(TestPlan survey, const Site& site, const Treatment& treatment);

// Returns the plan of a survey in which nodes lose no power, or else are shut down instead of
// killed. Returns nullopt if that would change nothing.
std::optional<TestPlan> gentler_form(TestPlan survey);

// Writes out short repetitions at the top level, since a trap stands only there.
TestPlan unrolled(TestPlan survey);

// Lets all nodes restart at the end of a scenario in which none does, so that it has a recovery.
TestPlan with_recovery(TestPlan survey);

}  // namespace faultline::sweep
