#include "harness/search/sweep/opening.hpp"

#include <algorithm>
#include <tuple>

#include "harness/core/rng.hpp"
#include "harness/search/campaign/fresh_seeds.hpp"

namespace faultline::sweep {

// Cases get as much time as scenarios, so the sweep can try only a few for each survey. More would
// queue up and delay the full list, which chooses better sites. One of them is in a class that has
// had few cases. The other is in the class with the most sites, since those of a log's writes would
// otherwise wait for most of their faults until all rare classes have had theirs.
std::vector<Case> Opening::take(const Survey& survey) {
  constexpr std::size_t kCasesOfSurvey = 2;
  std::vector<std::pair<Case, std::string>> candidates;
  for (const Case& one : cases_of({&survey, 1})) {
    if (one.site->step > 0) candidates.emplace_back(one, class_of(one.site->point));
  }
  std::map<std::string, std::ptrdiff_t> sites;
  for (const Site& site : survey.sites) ++sites[class_of(site.point)];
  if (is_fresh_seed(survey.plan.seed)) Rng(survey.plan.seed).split("opening").shuffle(candidates);
  std::vector<Case> cases;
  while (cases.size() < kCasesOfSurvey && !candidates.empty()) {
    const auto best = std::ranges::min_element(candidates, {}, [&](const auto& one) {
      const std::string& fault = one.first.treatment->fault;
      return std::tuple(of_pair_[{fault, one.second}], of_fault_[fault],
                        cases.empty() ? of_class_[one.second] : -sites[one.second]);
    });
    const Case& its = best->first;
    ++of_fault_[its.treatment->fault];
    ++of_class_[best->second];
    ++of_pair_[{its.treatment->fault, best->second}];
    const Survey& kept =
        kept_.emplace_back(Survey{survey.plan, {*its.site}, {*its.treatment}, survey.position});
    cases.push_back({&kept, kept.sites.data(), kept.treatments.data()});
    candidates.erase(best);
  }
  return cases;
}

}  // namespace faultline::sweep
