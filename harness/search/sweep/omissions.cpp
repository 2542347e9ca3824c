#include "harness/search/sweep/omissions.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/scenario/scenario_reader.hpp"

namespace faultline::sweep {
namespace {

// In a cluster, each visit has more sequels and each case runs more nodes.
std::size_t few_visits_of(const TestPlan& plan) {
  return plan.nodes == 1 ? PointTable::kFewVisits : kFewVisitsInCluster;
}

std::map<std::string_view, std::size_t> visits_by_point(const std::vector<Survey>& surveys) {
  std::map<std::string_view, std::size_t> visits;
  for (const Survey& survey : surveys) {
    for (const Site& site : survey.sites) {
      if (site.obstacle.empty()) visits[site.point] += 1 + static_cast<std::size_t>(site.unlisted);
    }
  }
  return visits;
}

// After a crash, the same code often finds other files. For example, its open() empties a temporary
// file that it would otherwise create. So this name has no context, and `create` is `truncate`.
std::string change_of(const std::string& point) {
  std::string name = call_and_subject(class_of(point));
  if (call_of(point) == PointCall::create)
    name.replace(0, name.find(' '), name_of(PointCall::truncate));
  return is_while_starting(point) ? name.append(" ").append(kStarting) : name;
}

std::size_t other_choices_of(const TestPlan& plan) {
  const auto& read = scenario::steps_of(plan);
  if (!read) return 0;
  std::size_t others = 0;
  for (const scenario::Step* step : all_steps(read->steps))
    others += step->verb == scenario::Verb::one_of ? step->steps.size() - 1 : 0;
  return others;
}

}  // namespace

Omissions add_other_visits(const std::vector<Survey>& surveys, std::vector<Case>& cases) {
  const std::map<std::string_view, std::size_t> visits = visits_by_point(surveys);
  std::set<std::pair<const Site*, const Treatment*>> tried;
  for (const Case& one : cases) tried.emplace(one.site, one.treatment);
  const auto first_added = std::ssize(cases);
  Omissions omissions;
  for (const Survey& survey : surveys) {
    if (const std::size_t others = other_choices_of(survey.plan); others > 0)
      omissions[kOtherChoices][survey.plan.scenario_name] += others;
    for (const Site& site : survey.sites) {
      if (survey.avoids(site.point) || !place_of(site.point).empty()) continue;
      if (!site.obstacle.empty()) {
        omissions[site.obstacle][site.point] += static_cast<std::size_t>(site.count);
        continue;
      }
      const bool is_rare = visits.at(site.point) <= few_visits_of(survey.plan);
      std::size_t missed = 0;
      for (const Treatment& treatment : survey.treatments) {
        if (!treatment.fits(site)) continue;
        const bool is_new = !tried.contains({&site, &treatment});
        if (is_new && is_rare) cases.push_back({&survey, &site, &treatment});
        const auto unlisted = static_cast<std::size_t>(site.unlisted);
        missed = std::max(missed, unlisted + (is_new && !is_rare ? 1 : 0));
      }
      if (missed > 0) omissions[kUntriedVisits][class_of(site.point)] += missed;
    }
  }
  std::stable_partition(cases.begin() + first_added, cases.end(), [](const Case& one) {
    return one.treatment->is_crash() && changes_file(one.site->point);
  });
  return omissions;
}

KnownChanges::KnownChanges(const std::vector<Survey>& surveys) {
  std::set<std::string> points;
  for (const Survey& survey : surveys) {
    for (const Site& site : survey.sites) points.insert(site.point);
  }
  for (const std::string& point : points) known_.insert(change_of(point));
}

std::vector<std::string> KnownChanges::others_in(const PointCoverage& run,
                                                 const Survey& survey) const {
  constexpr std::size_t kMaxOthers = 10;  // Each line of the journal may have them.
  std::set<std::string> others;
  for (const auto& [id, point] : run.points) {
    if (others.size() < kMaxOthers && changes_file(point.name) && !survey.avoids(point.name) &&
        !known_.contains(change_of(point.name)))
      others.insert(call_and_subject(point.name));
  }
  return {others.begin(), others.end()};
}

}  // namespace faultline::sweep
