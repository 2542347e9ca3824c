#include "harness/search/sweep/treatments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>

#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/survival_pool.hpp"
#include "harness/registry/registry.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"

namespace faultline::sweep {
namespace {

using scenario::is_among;
using scenario::Scenario;
using scenario::Step;
using scenario::Verb;

struct FaultRow {
  const char* name;
  const char* strike;
  const char* calls;
  std::vector<const char*> sequels;
};

// A crash before a call is the same as one after the call before it, so mostly only that one is
// tried. But before a file is replaced, the last call is often one of many to a log.
const std::vector<FaultRow>& fault_rows() {
  const char* const effects = "create write sync truncate rename unlink setattr send answer";
  const char* const slow_calls = "create write sync truncate rename unlink setattr send";
  const char* const changes = "create write truncate rename unlink setattr";
  const auto after_crash = {"relay", "blackout lead", "lead", "comeback"};
  const auto after_error = {"live-on relay", "live-on comeback"};
  static const std::vector<FaultRow> kRows{
      {"kill", "kill-after", effects, after_crash},
      {"kill-before", "kill-before", "truncate rename unlink", after_crash},
      {"enospc", "enospc", "create write rename", after_error},
      {"power", "power-after", effects, after_crash},
      {"eio", "eio", "open create write sync truncate rename unlink setattr", after_error},
      {"cut", "isolate-before", "send", {"absence", "relay"}},
      {"delay", "delay", slow_calls, {"late-kill comeback", ""}},
      {"reset", "reset", "connect accept send answer", {""}},
      {"stop", "pause-after", slow_calls, {"shutdown comeback"}},
      {"short-write", "short-write", "write", {"live-on comeback", "live-on relapse comeback"}},
      {"hold", "delay", "hold", {"late-kill comeback", "rush comeback"}},
      // A recovery may leave a file torn or unsynced, which only the next recovery notices.
      {"kill", "kill-after", changes, {"relapse comeback", "aftershock comeback"}},
      {"power", "power-after", "write", {"relapse comeback"}},
      // Another write to the same page would store the data that a failed sync has dropped.
      {"eio", "eio", "sync", {"idle comeback"}},
  };
  return kRows;
}

const Scenario& shipped_sequel(const std::string& name) {
  static const std::map<std::string, Scenario> kAll = [] {
    std::map<std::string, Scenario> all;
    for (const scenario::ShippedFile& file : scenario::shipped_files()) {
      if (file.folder == "sequels")
        all.emplace(file.name, require(read_scenario(file.text, scenario::Dialect::sequel)));
    }
    return all;
  }();
  if (!kAll.contains(name)) throw std::invalid_argument("there is no sequel " + name);
  return kAll.at(name);
}

Scenario sequel_of(std::string_view names) {
  Scenario all;
  for (const std::string& name : scenario::words_of(names)) {
    const Scenario& one = shipped_sequel(name);
    all.needs.insert(all.needs.end(), one.needs.begin(), one.needs.end());
    all.steps.insert(all.steps.end(), one.steps.begin(), one.steps.end());
  }
  return all;
}

class Promises {
 public:
  explicit Promises(const TestPlan& plan, bool may_need_all = false)
      : plan_(plan),
        survival_(require<UsageError>(find_target(plan.target)).survival.with(plan.settings)),
        avoided_(avoided_at_points(survival_, plan)) {
    if (may_need_all && !survival_.promises(kMinorityDown)) avoided_.emplace_back(kMinorityDown);
  }

  bool allow(Effect effect) const {
    if (is_disk_error(effect) && !traits_of(plan_.environment).emulates_kernel) return false;
    if (effect == Effect::power && (plan_.power_failure == "none" || avoids(kAvoidedLoss)))
      return false;
    return !avoids(avoided_name(effect));
  }

  bool allow(const FaultRow& row) const {
    return allow(PointFault::named(row.strike)->effect) &&
           !avoids(std::string(kAvoidedEffect) + row.name);
  }

  bool allow(const std::string& need) const {
    if (need == kKills) return !avoids(kKillNemesis);
    if (need == kPowerFailures) return !plan_.kills_gently && allow(Effect::power);
    if (need == kMinorityDown) return plan_.nodes >= 3 && !avoids(need) && !avoids("partition");
    if (need != "shutdowns") throw std::invalid_argument("a sequel cannot need " + need);
    return survival_.promises("stop") && !avoids("stop") &&
           traits_of(plan_.environment).emulates_kernel;
  }

 private:
  bool avoids(const std::string& name) const { return std::ranges::count(avoided_, name) > 0; }

  const TestPlan& plan_;
  const Survival survival_;
  std::vector<std::string> avoided_;
};

Scenario steps_of(const TestPlan& plan) {
  return require<UsageError>(scenario::steps_of(plan));
}

void replace_kills(std::vector<Step>& steps) {
  for (Step& step : steps) {
    replace_kills(step.steps);
    if (step.verb == Verb::kill) step.verb = Verb::stop;
    if (step.verb == Verb::restart)
      step = {Verb::steps, {}, {{Verb::stop, step.fields}, {Verb::start, {{"nodes", "latest"}}}}};
  }
}

}  // namespace

// A node has acknowledged nothing during its first start, so it only has to come up after a kill.
bool Treatment::fits(const Site& site) const {
  if (site.step == 0) return fault == "kill" && sequel == "comeback" && changes_file(site.point);
  if (is_among(fault, "enospc short-write") && !site.takes_space) return false;
  const std::string_view call =
      matches_point("send client", site.point) ? "answer" : name_of(*call_of(site.point));
  return is_among(call, calls);
}

bool takes_minority_down(const TestPlan& plan) {
  return std::ranges::count(steps_of(plan).needs, kMinorityDown) > 0;
}

std::vector<Treatment> treatments_for(const TestPlan& plan, bool may_need_all) {
  const Promises promises(plan, may_need_all);
  const auto is_allowed = [&promises](const std::string& need) { return promises.allow(need); };
  std::vector<Treatment> all;
  for (const FaultRow& row : fault_rows()) {
    const PointFault strike = *PointFault::named(row.strike);
    for (const std::string sequel : row.sequels) {
      // With an even number of nodes, neither side of its partition would have a majority.
      if (is_among("lead", sequel) && plan.nodes % 2 == 0) continue;
      if (promises.allow(row) && std::ranges::all_of(sequel_of(sequel).needs, is_allowed))
        all.push_back({row.name, strike, sequel, row.calls});
    }
  }
  return all;
}

TestPlan with_strike(TestPlan survey, const Site& site, const Treatment& treatment) {
  const std::string at = call_and_subject(site.point);
  if (site.step == 0) {
    survey.first_strike =
        fmt::format("{} {} {} {}", treatment.strike.name(), site.nodes, site.count, at);
    return survey;
  }
  Step trap{Verb::trap,
            {{"at", at}, {"nodes", site.nodes}, {"fault", treatment.strike.name()}},
            sequel_of(treatment.sequel).steps};
  if (site.count > 1) trap.fields.push_back({"count", site.count});
  // The later steps of the scenario were not written for this fault.
  if (trap.steps.empty()) trap.fields.push_back({"afterwards", "any"});
  // A hold outlasts the wait of `late-kill`, but neither that of `rush` nor the usual time-outs.
  if (!place_of(at).empty()) trap.fields.push_back({"delay", "400ms"});
  Scenario struck = steps_of(survey);
  struck.about += fmt::format("{} sweep has added the fault {} at `{}`",
                              struck.about.empty() ? "A" : "; a", treatment.fault, at);
  const auto position = static_cast<std::ptrdiff_t>(std::min(site.step, struck.steps.size()) - 1);
  struck.steps.insert(struck.steps.begin() + position, trap);
  survey.scenario = to_yaml(struck);
  survey.survey = false;
  return survey;
}

std::optional<TestPlan> gentler_form(TestPlan survey) {
  if (!traits_of(survey.environment).emulates_kernel) return std::nullopt;
  if (!std::exchange(survey.kills_gently, true)) return survey;
  Scenario gentle = steps_of(survey);
  if (Promises(survey).allow("shutdowns")) replace_kills(gentle.steps);
  const Steps before = std::exchange(survey.scenario, to_yaml(gentle));
  return before == survey.scenario ? std::nullopt : std::optional(survey);
}

TestPlan unrolled(TestPlan survey) {
  constexpr std::int64_t kMaxTimes = 5;
  Scenario flat = steps_of(survey);
  for (const Step& step : std::exchange(flat.steps, {})) {
    const Value times = step.get("times", 1);
    if (!step.verb.is_among({Verb::repeat, Verb::steps}) || !times.is_integer() ||
        times.integer() < 1 || times.integer() > kMaxTimes) {
      flat.steps.push_back(step);
      continue;
    }
    for (std::int64_t i = 0; i < times.integer(); ++i)
      flat.steps.insert(flat.steps.end(), step.steps.begin(), step.steps.end());
  }
  survey.scenario = to_yaml(flat);
  return survey;
}

TestPlan with_recovery(TestPlan survey) {
  Scenario whole = steps_of(survey);
  const auto starts = [](const Step* step) {
    return step->verb.is_among({Verb::start, Verb::restart});
  };
  if (std::ranges::any_of(all_steps(whole.steps), starts) || !Promises(survey).allow(kKills))
    return survey;
  whole.steps.insert(whole.steps.end(), {{Verb::heal},
                                         {Verb::restart, {{"nodes", "all"}}},
                                         {Verb::await, {{"ready"}}},
                                         {Verb::read, {{"via", "all"}}},
                                         {Verb::writes, {{"count", 2}}}});
  survey.scenario = to_yaml(whole);
  return survey;
}

}  // namespace faultline::sweep
