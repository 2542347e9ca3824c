#include "harness/search/shrink/shrink_calls.hpp"

#include <algorithm>

#include "harness/api/call_op.hpp"
#include "harness/api/compare/quiet.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/names.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/scenario/language.hpp"
#include "harness/search/regression/retelling.hpp"
#include "harness/search/shrink/shrink_list.hpp"

namespace faultline {
namespace {

using CallSteps = std::vector<scenario::Step>;

// Returns the value without each one of its optional parts in turn. Without a lifetime, for
// example, a correct system could fail in the same way.
std::vector<Json> without_one_part(const api::TestedApi& api, const std::string& field,
                                   const Json& json) {
  std::vector<Json> all;
  for (std::ptrdiff_t i = 0; json.is_structured() && i < std::ssize(json); ++i) {
    const auto part = std::next(json.begin(), i);
    const std::string inner = field + (json.is_array() ? "/*" : api::pointer_step(part.key()));
    if (!is_always_sent(api, inner)) {
      Json& fewer = all.emplace_back(json);
      fewer.erase(std::next(fewer.begin(), i));
    }
    for (Json& smaller : without_one_part(api, inner, *part))
      *std::next(all.emplace_back(json).begin(), i) = std::move(smaller);
  }
  return all;
}

class CallShrinker {
 public:
  CallShrinker(const FailedRun& run, Runner& runner) : run_(run), runner_(runner) {}

  std::optional<ShrunkCalls> shrink() && {
    if (!find_beginning()) return std::nullopt;
    drop_kinds_of_calls();
    drop_steps();
    drop_references();
    drop_steps();
    drop_arguments();
    drop_steps();
    return std::move(best_);
  }

 private:
  // The cheapest scenario comes first: the calls, and only the comparison that has failed.
  bool find_beginning() {
    constexpr int kSeeds = 3;
    const bool can_snapshot = std::ranges::count(given_target(run_.recorded.plan.target).own_faults,
                                                 api::kSnapshotFault) > 0;
    const CallSteps all = retold_calls(run_.recorded.plan, run_.history);
    const auto with_only = [&](std::string_view verbs) {
      CallSteps some = all;
      std::erase_if(some, [&](const auto& step) { return !scenario::is_among(step.verb, verbs); });
      if (some.empty() || some.back().verb != "compare") some.push_back(all.back());
      return some;
    };
    for (int i = 0; i < kSeeds; ++i, ++seed_) {
      // Unless a snapshot is forced, many calls may be needed only to fill the log.
      CallSteps forced = with_only("call");
      forced.back() = {"compare", {{"across", "snapshot"}}};
      if (can_snapshot && accept(forced)) return true;
      if (accept(with_only("call")) || accept(with_only("call compare")) || accept(all))
        return true;
    }
    return false;
  }

  // The last step is the comparison, which stays.
  void drop_groups(const std::function<std::string(std::size_t)>& group_of) {
    const CallSteps all = steps_;
    std::vector<std::string> groups;
    Positions group_of_step;
    for (std::size_t i = 0; i + 1 < all.size(); ++i) {
      const auto found = std::ranges::find(groups, group_of(i));
      group_of_step.push_back(static_cast<std::size_t>(found - groups.begin()));
      if (found == groups.end()) groups.push_back(group_of(i));
    }
    const auto fails = [&](const Positions& kept) {
      CallSteps some;
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (i + 1 == all.size() || std::ranges::binary_search(kept, group_of_step[i]))
          some.push_back(all[i]);
      }
      return accept(std::move(some));
    };
    ddmin(groups.size(), fails, [this] { return runner_.is_stopped(); });
  }

  // A failure mostly needs few kinds of calls, whose steps lie all over the run.
  void drop_kinds_of_calls() {
    drop_groups([this](std::size_t i) {
      return steps_[i].verb == "call" ? steps_[i].get("value").text() : "";
    });
  }

  void drop_steps() {
    drop_groups([](std::size_t i) { return std::to_string(i); });
  }

  bool accept_arguments(std::size_t step, const Json& arguments) {
    CallSteps changed = steps_;
    std::ranges::find(changed[step].fields, "with", &scenario::Field::name)->value =
        api::json_text(arguments);
    return accept(std::move(changed));
  }

  // A call may be needed only because a later one has taken a small number from its answer.
  void drop_references() {
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      if (!steps_[i].has("with")) continue;
      api::LabelledAnswers answers;
      for (const Op& event : best_.history) {
        if (const auto call = api::CallOp::of(event)) answers[call->label] = call->answer;
      }
      const Json before = api::json_or_text(steps_[i].get("with").text());
      Json arguments = before;
      api::for_each_leaf(before, [&](const api::Leaf& leaf, const Json& value) {
        const std::optional<Json> sent = api::resolved(value, answers);
        if (sent && api::bare_text(*sent).size() < 4)
          arguments[Json::json_pointer(leaf.pointer)] = *sent;
      });
      if (arguments != before) accept_arguments(i, arguments);
    }
  }

  void drop_arguments() {
    const auto described = api_of(run_.recorded.plan);
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      for (std::size_t part = 0; steps_[i].has("with") && !runner_.is_stopped();) {
        const auto smaller = without_one_part(*described, steps_[i].get("value").text() + " ",
                                              api::json_or_text(steps_[i].get("with").text()));
        if (part >= smaller.size()) break;
        if (!accept_arguments(i, smaller[part])) ++part;
      }
    }
  }

  bool accept(CallSteps steps) {
    steps = with_tidy_labels(steps);
    const TestPlan& recorded = run_.recorded.plan;
    const scenario::Scenario scenario{.steps = steps, .is_lenient = true};
    TestPlan plan = recorded;
    plan.scenario = to_yaml(scenario);
    if (runner_.is_stopped() || !tried_.emplace(seed_, plan.scenario.text()).second) return false;
    plan.scenario_name = "regression";
    plan.start_seed = recorded.start_seed.value_or(recorded.seed);
    plan.seed = seed_;
    plan.swarm = plan.all_lead = false;
    Fields kept = flags_with(PlanOption::of_cluster | PlanOption::of_system);
    kept.insert({"--scenario", "--swarm", "--seed", "--all-lead"});
    if (can_reseed(plan)) kept.emplace("--start-seed");
    const Result<TestPlan> whole = complete_plan(plan, kept);
    if (!whole || find_obstacle(scenario, *whole)) return false;
    TrialOutcome outcome =
        runner_.run_one({.test = {.plan = *whole, .random = true}, .wants_history = true});
    ++best_.runs;
    if (!run_.failure.is_in(outcome.report())) return false;
    best_ = {*whole, std::move(outcome.history), best_.runs};
    steps_ = std::move(steps);
    return true;
  }

  const FailedRun& run_;
  Runner& runner_;
  std::uint64_t seed_ = run_.recorded.plan.seed;
  std::set<std::pair<std::uint64_t, std::string>> tried_;
  CallSteps steps_;
  ShrunkCalls best_;
};

}  // namespace

std::optional<ShrunkCalls> shrink_calls(const FailedRun& run, Runner& runner) {
  return CallShrinker(run, runner).shrink();
}

}  // namespace faultline
