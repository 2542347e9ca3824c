#include "harness/search/sweep/opening.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

#include "harness/core/rng.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/scenario/language.hpp"
#include "harness/search/records/fresh_seeds.hpp"

namespace faultline::sweep {
namespace {

std::string key_of(const Case& one) {
  const TestPlan& plan = one.survey->plan;
  return fmt::format("{} {} {} {} {} {}", system_of(plan), plan.nodes, one.site->point,
                     one.site->role, one.treatment->fault, one.treatment->sequel);
}

// The few cases that test a change of a file best. A sync gets a power failure, since a kill loses
// no unsynced data. A rename gets a crash on both sides, since it switches between two files.
struct BasicTest {
  const char* faults;  // One of these is enough.
  const char* calls;
  bool needs_peers;  // A single node cannot show that replicas differ after the recovery.
};
constexpr std::array<BasicTest, 4> kBasicTests{{
    {"kill", "create write truncate rename unlink", true},
    {"kill-before", "rename", true},
    {"power", "sync", true},
    {"enospc eio", "create write sync rename", false},
}};

struct LackingTest {
  int surveys = 0;       // the number of surveys that have reached the class
  std::size_t test = 0;  // its position in kBasicTests
  std::string name;      // of the class

  auto operator<=>(const LackingTest&) const = default;
};

// A crash is followed by a plain restart, since an election may repair the damage.
bool belongs_to(const BasicTest& test, const Case& one) {
  const Treatment& treatment = *one.treatment;
  return scenario::is_among(treatment.fault, test.faults) &&
         scenario::is_among(name_of(*call_of(one.site->point)), test.calls) &&
         (treatment.is_crash() ? treatment.sequel == "comeback"
                               : treatment.sequel.starts_with("live-on"));
}

}  // namespace

// The sweep has time for only a few cases of each survey. More would queue up and delay the full
// list, which chooses better sites. A case in a scenario of the API costs several times as much as
// the same strike elsewhere, so those scenarios wait for the full list if there are others.
Opening::Cases Opening::take(const Survey& survey) {
  if (tests_api(survey.plan) && has_other_workload_) return {};
  has_other_workload_ = !tests_api(survey.plan);
  Candidates all;
  for (const Case& one : cases_of({&survey, 1})) {
    if (one.site->step > 0) all.emplace_back(one, class_of(one.site->point));
  }
  if (all.empty()) return {};
  if (is_fresh_seed(survey.plan.seed)) Rng(survey.plan.seed).split("opening").shuffle(all);
  Cases cases{basic_tests(survey, all)};
  const Case other = with_rarest_fault(survey, all);
  const bool is_new_fault = of_fault_[other.treatment->fault] == 1;
  if (is_new_fault) {
    cases.urgent.insert(cases.urgent.begin(), other);
  } else {
    cases.others.push_back(other);
  }
  return cases;
}

// Returns the basic tests that the survey's changes of state still lack. Classes that few surveys
// have reached come first, since no later one may reach them. The cases are spread over steps and
// roles, since two in the same ones meet nearly the same state.
std::vector<Case> Opening::basic_tests(const Survey& survey, const Candidates& candidates) {
  constexpr std::size_t kMaxCases = 8;
  const std::set<std::string> of_state = classes_of_state({&survey, 1});
  for (const std::string& name : of_state) ++surveys_of_class_[name];
  const Tested now = survey.plan.nodes > 1 ? Tested::with_peers : Tested::alone;
  std::map<LackingTest, std::vector<Case>> lacking;
  for (const auto& [one, name] : candidates) {
    for (std::size_t test = 0; test < kBasicTests.size() && of_state.contains(name); ++test) {
      const Tested enough = kBasicTests.at(test).needs_peers ? now : Tested::alone;
      if (tested_[{test, name}] < enough && belongs_to(kBasicTests.at(test), one))
        lacking[{surveys_of_class_[name], test, name}].push_back(one);
    }
  }
  std::vector<Case> cases;
  std::map<std::pair<std::size_t, std::string>, int> turns;
  for (const auto& [key, its] : lacking | std::views::take(kMaxCases)) {
    const Case& best = *std::ranges::min_element(its, {}, [&](const Case& one) {
      return std::pair(turns[{one.site->step, one.site->role}], of_fault_[one.treatment->fault]);
    });
    ++turns[{best.site->step, best.site->role}];
    tested_[{key.test, key.name}] = now;
    cases.push_back(keep(best));
  }
  return cases;
}

// Among equals it takes the class with the most sites, or else a log's writes would wait long for
// most of their faults.
Case Opening::with_rarest_fault(const Survey& survey, const Candidates& candidates) {
  std::map<std::string, std::ptrdiff_t> sites;
  for (const Site& site : survey.sites) ++sites[class_of(site.point)];
  const auto rank = [&](const Candidates::value_type& one) {
    const std::string& fault = one.first.treatment->fault;
    return std::tuple(of_pair_[{fault, one.second}], of_fault_[fault], -sites[one.second]);
  };
  return keep(std::ranges::min_element(candidates, {}, rank)->first);
}

std::vector<Case> Opening::take_first(const std::vector<Case>& cases, std::size_t count) {
  std::vector<Case> taken;
  for (const Case& one : cases) {
    if (taken.size() < count && !has_like(one)) taken.push_back(keep(one));
  }
  return taken;
}

Case Opening::keep(const Case& one) {
  given_.insert(key_of(one));
  ++of_fault_[one.treatment->fault];
  ++of_pair_[{one.treatment->fault, class_of(one.site->point)}];
  const Survey& kept = kept_.emplace_back(
      Survey{one.survey->plan, {*one.site}, {*one.treatment}, one.survey->position});
  return {&kept, kept.sites.data(), kept.treatments.data()};
}

bool Opening::has_like(const Case& one) const {
  return given_.contains(key_of(one));
}

}  // namespace faultline::sweep
