#include "harness/search/sweep/opening.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "harness/core/rng.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/search/records/fresh_seeds.hpp"

namespace faultline::sweep {
namespace {

std::string key_of(const Case& one) {
  const TestPlan& plan = one.survey->plan;
  return fmt::format("{} {} {} {} {} {}", system_of(plan), plan.nodes, one.site->point,
                     one.site->role, one.treatment->fault, one.treatment->sequel);
}

}  // namespace

// The sweep has time for only a few cases of each survey. More would queue up and delay the full
// list, which chooses better sites. Most go to the classes that only this survey has reached so
// far, since their code runs rarely, and above all to changes of the node's state. One more is in
// the class with the most sites, or else a log's writes would wait long for most of their faults.
Opening::Cases Opening::take(const Survey& survey) {
  constexpr std::size_t kCasesOfChange = 3;
  constexpr std::size_t kMaxOfNewClasses = 8;
  const std::set<std::string> of_state = classes_of_state({&survey, 1});
  Candidates all;
  for (const Case& one : cases_of({&survey, 1})) {
    if (one.site->step > 0) all.emplace_back(one, class_of(one.site->point));
  }
  if (is_fresh_seed(survey.plan.seed)) Rng(survey.plan.seed).split("opening").shuffle(all);
  Candidates changes;
  Candidates others;
  for (const auto& one : all) {
    if (!of_class_.contains(one.second))
      (of_state.contains(one.second) ? changes : others).push_back(one);
  }
  Cases cases{crashes_among_peers(survey.plan, all)};
  std::size_t new_changes = 0;
  std::size_t new_others = 0;
  for (const auto& [one, name] : all) {
    if (!of_class_.emplace(name, 0).second) continue;
    ++(of_state.contains(name) ? new_changes : new_others);
    if (survey.plan.nodes == 1 && of_state.contains(name)) struck_alone_.insert(name);
  }
  const auto by_cases = [this](const std::string& name) { return of_class_[name]; };
  cases.of_new_classes.append_range(
      choose(changes, std::min(kCasesOfChange * new_changes, kMaxOfNewClasses), by_cases));
  cases.of_new_classes.append_range(choose(others, std::min<std::size_t>(new_others, 1), by_cases));
  std::map<std::string, std::ptrdiff_t> sites;
  for (const Site& site : survey.sites) ++sites[class_of(site.point)];
  cases.others = choose(all, 1, [&sites](const std::string& name) { return -sites[name]; });
  return cases;
}

// A crash on a single node cannot show that replicas differ after the recovery. So each class of
// change that a single node made first gets one more crash, in the first cluster that makes it. The
// crashes are spread over steps and roles, since two in the same ones meet nearly the same state.
std::vector<Case> Opening::crashes_among_peers(const TestPlan& plan, const Candidates& candidates) {
  std::vector<Case> cases;
  if (plan.nodes == 1 || tests_api(plan)) return cases;
  std::map<std::string, std::vector<Case>> crashes;  // by class
  for (const auto& [one, name] : candidates) {
    if (one.treatment->is_crash() && one.treatment->sequel == "comeback" &&
        struck_alone_.contains(name))
      crashes[name].push_back(one);
  }
  std::map<std::pair<std::size_t, std::string>, int> turns;
  const auto turns_of = [&turns](const Case& one) -> int& {
    return turns[{one.site->step, one.site->role}];
  };
  for (const auto& [name, its] : crashes) {
    const Case& one = *std::ranges::min_element(its, {}, turns_of);
    ++turns_of(one);
    struck_alone_.erase(name);
    cases.push_back(keep(one));
  }
  return cases;
}

std::vector<Case> Opening::choose(Candidates& candidates, std::size_t count,
                                  const std::function<std::ptrdiff_t(const std::string&)>& rank) {
  std::vector<Case> cases;
  while (cases.size() < count && !candidates.empty()) {
    const auto best = std::ranges::min_element(candidates, {}, [&](const auto& one) {
      const std::string& fault = one.first.treatment->fault;
      return std::tuple(of_pair_[{fault, one.second}], of_fault_[fault], rank(one.second));
    });
    const Case& its = best->first;
    ++of_fault_[its.treatment->fault];
    ++of_class_[best->second];
    ++of_pair_[{its.treatment->fault, best->second}];
    cases.push_back(keep(its));
    candidates.erase(best);
  }
  return cases;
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
  const Survey& kept = kept_.emplace_back(
      Survey{one.survey->plan, {*one.site}, {*one.treatment}, one.survey->position});
  return {&kept, kept.sites.data(), kept.treatments.data()};
}

bool Opening::has_like(const Case& one) const {
  return given_.contains(key_of(one));
}

}  // namespace faultline::sweep
