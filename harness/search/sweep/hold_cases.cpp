#include "harness/search/sweep/hold_cases.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "harness/core/tools/stable_hash.hpp"

namespace faultline::sweep {
namespace {

// A kill during a hold shows whether other threads store a change that is half done. Ordinary
// requests make most changes, so it begins with their code. A hold without a kill shows a race, and
// begins with the code that only a fault or an operator's action reaches, which is tested least.
// In each of these parts, every function gets one case before any gets a second.
std::vector<Case> in_order_of_functions(const std::vector<Case>& cases,
                                        const std::set<std::string_view>& ordinary) {
  std::map<std::string, std::size_t> of_function;
  std::map<std::string_view, std::size_t> of_place;
  std::multimap<std::tuple<std::size_t, bool, std::size_t, std::uint64_t>, Case> ranked;
  for (const Case& one : cases) {
    const std::string& point = one.site->point;
    const std::string function = point.substr(0, point.find(' ', point.find(' ') + 1));
    const bool comes_later = ordinary.contains(point) == one.treatment->sequel.starts_with("rush");
    ranked.emplace(
        std::tuple(of_place[point]++, comes_later, of_function[function]++, stable_hash(function)),
        one);
  }
  std::vector<Case> ordered;
  ordered.reserve(cases.size());
  for (const auto& [rank, one] : ranked) ordered.push_back(one);
  return ordered;
}

}  // namespace

// A cluster comes before a single node, since the other nodes show what the held one should have.
std::vector<Case> hold_cases_of(std::vector<Case> sites) {
  std::ranges::stable_sort(sites, {}, [](const Case& one) { return one.survey->plan.nodes == 1; });
  std::set<std::tuple<std::string, std::string_view, std::string_view>> seen;
  std::set<std::string_view> ordinary;
  std::map<std::string_view, std::vector<Case>> by_sequel;
  for (const Case& at : sites) {
    const Site& site = *at.site;
    if (site.after.empty()) ordinary.insert(site.point);
    if (!seen.emplace(system_of(at.survey->plan), site.point, site.role).second) continue;
    for (const Treatment& treatment : at.survey->treatments) {
      if (treatment.fits(site))
        by_sequel[treatment.sequel].push_back({at.survey, &site, &treatment});
    }
  }
  std::multimap<std::size_t, Case> in_turns;
  for (const auto& [sequel, cases] : by_sequel) {
    std::size_t turn = 0;
    for (const Case& one : in_order_of_functions(cases, ordinary)) in_turns.emplace(turn++, one);
  }
  std::vector<Case> all;
  all.reserve(in_turns.size());
  for (const auto& [turn, one] : in_turns) all.push_back(one);
  return all;
}

}  // namespace faultline::sweep
