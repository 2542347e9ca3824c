#include "harness/search/shrink/trigger.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <utility>

#include "harness/api/call_op.hpp"
#include "harness/api/draw/argument_names.hpp"
#include "harness/api/names.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/search/shrink/first_drafts.hpp"

namespace faultline {
namespace {

using scenario::Step;
using scenario::Verb;

// Visits the members of all objects, the outer ones first. A member is removed unless `keeps`
// returns true for its name.
void keep_arguments(const std::string& call, Json& arguments,
                    const std::function<bool(const std::string&)>& keeps) {
  std::vector<std::pair<std::string, Json*>> open{{call + " ", &arguments}};
  for (std::size_t i = 0; i < open.size(); ++i) {
    const auto [field, json] = open[i];
    const auto inner = [&field = field, is_list = json->is_array()](const auto& part) {
      return field + (is_list ? "/*" : api::pointer_step(part.key()));
    };
    for (auto part = json->begin(); json->is_object() && part != json->end();)
      part = keeps(api::argument_name(inner(part))) ? std::next(part) : json->erase(part);
    for (auto part = json->begin(); json->is_structured() && part != json->end(); ++part)
      open.emplace_back(inner(part), &*part);
  }
}

class TriggerSearch {
 public:
  TriggerSearch(const FailedRun& run, Runner& runner) : run_(run), runner_(runner) {}

  std::vector<std::string> find() {
    constexpr std::size_t kMaxDrafts = 3;  // Later ones draw other calls.
    std::vector<Draft> drafts = drafts_of_run(run_);
    drafts.resize(std::min(drafts.size(), kMaxDrafts));
    const auto whole = std::ranges::find_if(drafts, std::bind_front(&TriggerSearch::fails, this));
    if (whole == drafts.end() || whole->scenario.steps.back().verb != Verb::compare ||
        whole->size() != whole->scenario.steps.size())
      return {};
    // The read that has shown the failure comes right before the comparison.
    const StepList& steps = whole->scenario.steps;
    const api::Call* const look = steps.size() > 1 ? call_of(steps[steps.size() - 2]) : nullptr;
    const std::size_t tail = look != nullptr && look->is_read ? 2 : 1;
    const auto beginning = [&](std::size_t length) {
      return whole->with_steps(kept_steps(steps, [&](std::size_t position) {
        return position < length || position + tail >= steps.size();
      }));
    };
    const std::size_t length = fewest(steps.size() - tail, beginning);
    const api::Call* const last = length > 0 ? call_of(steps[length - 1]) : nullptr;
    if (last == nullptr || last->is_read) return {};
    const Draft shortest = beginning(length);
    const api::Call& call = *lightest_needed(shortest, last);
    std::vector<std::string> names{avoided_call(call.name)};
    if (const std::string argument = needed_argument(shortest, call); !argument.empty())
      names.insert(names.begin(), std::string(kAvoidedArgument) + argument);
    return runner_.is_stopped() ? std::vector<std::string>() : names;
  }

 private:
  const api::Call* call_of(const Step& step) const {
    return step.verb == Verb::call ? api_->find(scenario::plain_text(step.get("value"))) : nullptr;
  }

  // All have one seed, so they are the same run until their steps differ. A shorter run may show
  // the failure in another field.
  bool fails(const Draft& draft) {
    std::optional<TestPlan> plan = draft.plan(run_.recorded.plan.seed);
    if (!plan || runner_.is_stopped()) return false;
    plan->start_seed = plan->seed;
    const TrialOutcome outcome = runner_.run_one({.test = {.plan = *plan, .random = true}});
    return std::ranges::any_of(outcome.report().parts, [this](const Report& part) {
      return std::ranges::any_of(run_.failure.known, [&part](const FailureName& name) {
        return std::ranges::count(part.findings, name.kind, &Finding::kind) > 0;
      });
    });
  }

  // Returns a size at which the draft fails, while the next smaller one passes. It fails at `most`.
  std::size_t fewest(std::size_t most, const std::function<Draft(std::size_t)>& of_size) {
    for (std::size_t least = 0; least < most;) {
      const std::size_t middle = (least + most) / 2;
      if (fails(of_size(middle))) {
        most = middle;
      } else {
        least = middle + 1;
      }
    }
    return most;
  }

  // The last call may be an everyday one, which only shows what a rarer call has done. The weights
  // in the description say which calls a search can best do without. Calls are added in the order
  // of their first use, and the first one stays, since most others depend on what it has made.
  const api::Call* lightest_needed(const Draft& draft, const api::Call* last) {
    const StepList& steps = draft.scenario.steps;
    std::vector<const api::Call*> lighter;
    for (const Step& step : steps) {
      const api::Call* const call = call_of(step);
      if (call != nullptr && !call->is_read && call->weight < last->weight &&
          std::ranges::count(lighter, call) == 0)
        lighter.push_back(call);
    }
    std::erase(lighter, first_success());
    const std::size_t needed = fewest(lighter.size(), [&](std::size_t count) {
      return draft.with_steps(kept_steps(steps, [&](std::size_t position) {
        return std::ranges::count(std::span(lighter).subspan(count), call_of(steps[position])) == 0;
      }));
    });
    return needed == 0 ? last : lighter[needed - 1];
  }

  const api::Call* first_success() const {
    const auto first = std::ranges::find_if(
        run_.history, [](const Op& op) { return op.f == kApiCall && op.type == OpType::ok; });
    const auto call = first == run_.history.end() ? std::nullopt : api::CallOp::of(*first);
    return call ? api_->find(call->name) : nullptr;
  }

  // Removes arguments from the last step with that call; see keep_arguments().
  Draft with_arguments(const Draft& draft, const api::Call& call,
                       const std::function<bool(const std::string&)>& keeps) const {
    StepList steps = draft.scenario.steps;
    const auto step = std::ranges::find_if(steps.rbegin(), steps.rend(),
                                           [&](const Step& one) { return call_of(one) == &call; });
    if (step == steps.rend() || !step->has("with")) return draft;
    Json arguments = api::json_or_text(step->get("with").text());
    keep_arguments(call.name, arguments, keeps);
    std::ranges::find(step->fields, "with", &scenario::Field::name)->value =
        api::json_text(arguments);
    return draft.with_steps(std::move(steps));
  }

  // The outer arguments are added first, so this finds the innermost one that is needed.
  std::string needed_argument(const Draft& draft, const api::Call& call) {
    std::vector<std::string> optional;
    with_arguments(draft, call, [&](const std::string& name) {
      if (std::ranges::count(optional, name) == 0 && fits_into_list(name) &&
          has_optional_argument(*api_, name))
        optional.push_back(name);
      return true;
    });
    const std::size_t needed = fewest(optional.size(), [&](std::size_t count) {
      return with_arguments(draft, call, [&](const std::string& name) {
        return std::ranges::count(std::span(optional).subspan(count), name) == 0;
      });
    });
    return needed == 0 ? "" : optional[needed - 1];
  }

  const FailedRun& run_;
  Runner& runner_;
  const std::shared_ptr<const api::TestedApi> api_ = api_of(run_.recorded.plan);
};

}  // namespace

std::vector<std::string> find_trigger(const FailedRun& run, Runner& runner) {
  return TriggerSearch(run, runner).find();
}

}  // namespace faultline
