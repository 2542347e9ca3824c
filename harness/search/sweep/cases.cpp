#include "harness/search/sweep/cases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <cmath>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "harness/core/avoided.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/scenario/language.hpp"
#include "harness/search/sweep/hold_cases.hpp"
#include "harness/search/sweep/scenario_cost.hpp"

namespace faultline::sweep {
namespace {

// A random word such as "xKqTnWbe" has several capitals in its middle, and few small letters. A
// name such as "WiredTigerLog" has mostly small letters, and at least two for each of its parts.
bool looks_random(std::string_view word) {
  const auto is_capital = [](unsigned char c) { return std::isupper(c) != 0; };
  const auto small =
      std::ranges::count_if(word, [](unsigned char c) { return std::islower(c) != 0; });
  if (small == 0 || std::ranges::count_if(word.substr(1), is_capital) < 2) return false;
  std::ptrdiff_t parts = 0;
  for (std::size_t i = 0; i < word.size(); ++i)
    parts += is_capital(word[i]) && (i == 0 || !is_capital(word[i - 1])) ? 1 : 0;
  return small < 2 * parts || small <= std::ranges::count_if(word, is_capital);
}

std::string without_random_words(const std::string& path) {
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0 || c == '#'; };
  std::string result;
  for (auto begin = path.begin(); begin != path.end();) {
    const auto end = std::max(std::find_if_not(begin, path.end(), is_letter), begin + 1);
    const std::string_view word(begin, end);
    result += looks_random(word) ? "#" : word;
    begin = end;
  }
  return result;
}

// The folder "data-#/" may be a second "data/".
std::string without_folder_numbers(std::string path) {
  for (const char* number : {"-#/", "_#/", ".#/"}) boost::algorithm::replace_all(path, number, "/");
  return path;
}

std::string situation_of(const Survey& survey, const Site& site) {
  return fmt::format("{} {} {} {} {} {} {}", system_of(survey.plan), survey.plan.workload,
                     site.role, site.after, site.is_subject, site.is_needed, site.is_repeated);
}

// A healthy majority repairs a damaged node. So a site is best if the cluster needs the node, and
// if the node is just dealing with a fault. A small cluster shows more than a single node, and
// costs less than a large one. The fewer sites a point has, the less likely a random run hits it.
auto rank_of(const Case& one, bool is_costly, std::size_t sites_of_point) {
  const Site& site = *one.site;
  return std::tuple(site.step == 0, site.is_repeated, is_costly, !site.is_needed, !site.is_subject,
                    std::abs(one.survey->plan.nodes - 3), one.survey->plan.nodes, sites_of_point,
                    site.since);
}

// Returns the first and last visits of places or else of the other points, as cases without a
// treatment.
std::vector<Case> sites_of(std::span<const Survey> surveys, bool wants_places) {
  std::vector<Case> all;
  for (const Survey& survey : surveys) {
    for (const Site& site : survey.sites) {
      if (place_of(site.point).empty() != wants_places && site.obstacle.empty() &&
          !site.is_between && !survey.avoids(site.point))
        all.push_back({&survey, &site});
    }
  }
  return all;
}

// Each case in a scenario of the API ends with comparisons under each leader and after a restart.
double cost_of_case(const Survey& survey) {
  return estimated_cost(survey.plan) / survey.plan.nodes * (tests_api(survey.plan) ? 3 : 1);
}

// Returns the sites of each class, the best first. A site is costly if a scenario of less than half
// the cost reaches the same point.
std::map<std::string, std::vector<Case>> sites_by_class(std::vector<Case> all) {
  struct OfPoint {
    std::size_t sites = 0;
    double least_cost = HUGE_VAL;
  };
  std::unordered_map<const Survey*, double> costs;
  std::unordered_map<std::string_view, OfPoint> points;
  for (const Case& one : all) {
    if (!costs.contains(one.survey)) costs[one.survey] = cost_of_case(*one.survey);
    OfPoint& point = points[one.site->point];
    ++point.sites;
    point.least_cost = std::min(point.least_cost, costs.at(one.survey));
  }
  std::ranges::stable_sort(all, {}, [&](const Case& one) {
    const OfPoint& point = points.at(one.site->point);
    return rank_of(one, costs.at(one.survey) > 2 * point.least_cost, point.sites);
  });
  std::map<std::string, std::vector<Case>> classes;
  for (const Case& one : all) classes[class_of(one.site->point)].push_back(one);
  return classes;
}

// Among sites that are alike, each treatment goes to the first one whose scenario allows it. How a
// node changes its files after a fault depends on all earlier steps, so such sites are alike only
// within a scenario. The last visit in a step gets only crashes, and only if it changes a file.
std::vector<Case> distinct_cases(const std::vector<Case>& sites) {
  using Likeness = std::tuple<std::string_view, bool, std::string, const Survey*>;
  std::map<Likeness, std::set<std::pair<std::string_view, std::string_view>>> treated;
  std::vector<Case> cases;
  for (const Case& at : sites) {
    const Site& site = *at.site;
    const Survey* const own = site.is_subject && changes_file(site.point) ? at.survey : nullptr;
    auto& seen = treated[{site.point, site.takes_space, situation_of(*at.survey, site), own}];
    for (const Treatment& treatment : at.survey->treatments) {
      if (site.is_repeated && !(treatment.is_crash() && changes_file(site.point))) continue;
      if (seen.emplace(treatment.fault, treatment.sequel).second && treatment.fits(site))
        cases.push_back({at.survey, at.site, &treatment});
    }
  }
  return cases;
}

// A case is new in an aspect if no earlier case of its class has the same value there. Each point
// needs a plain restart. Other sequels may depose the leader, which hides bugs in the leader's
// state, such as a snapshot that it never sends again.
enum Aspect : std::uint8_t {
  kRole,
  kFault,
  kPoint,
  kPlainRestart,
  kSituation,
  kTreatment,
  kAspects
};

struct Candidate {
  Case its;
  std::array<std::uint64_t, kAspects> values;
  std::size_t round = 0;
};

Candidate candidate_of(const Case& one) {
  const Site& site = *one.site;
  const Treatment& treatment = *one.treatment;
  return {one,
          {stable_hash(site.role), stable_hash(treatment.fault), stable_hash(site.point),
           treatment.sequel == "comeback" ? stable_hash(site.point) : 0,
           stable_hash(situation_of(*one.survey, site)),
           stable_hash(site.role + treatment.fault + treatment.sequel)}};
}

using SeenValues = std::array<std::unordered_set<std::uint64_t>, kAspects>;

// Returns 0 unless the case is new in that aspect, and more if it is new in others, too. A new role
// keeps the first fault and sequel, since those show most.
int novelty_of(const Candidate& one, std::size_t aspect, const SeenValues& seen) {
  const auto is_new = [&](std::size_t i) { return seen.at(i).contains(one.values.at(i)) ? 0 : 1; };
  if (is_new(aspect) == 0) return 0;
  return 1 + 2 * is_new(kPoint) + (aspect == kRole ? 0 : is_new(kTreatment));
}

// The aspects take turns, and each brings a case forward that is new in it. A fault that the class
// has not had yet has every other turn. Returns how many cases were brought forward. The first case
// keeps its place, and a plain restart follows it, since an election may repair the damage.
std::size_t bring_new_forward(std::vector<Candidate>& cases) {
  if (cases.empty()) return 0;
  SeenValues seen;
  for (std::size_t i = 0; i < kAspects; ++i) seen.at(i).insert(cases.front().values.at(i));
  auto next = cases.begin() + 1;
  const auto bring_forward = [&](std::size_t aspect) {
    const auto novelty = [&](const Candidate& one) { return novelty_of(one, aspect, seen); };
    const auto found = std::ranges::max_element(next, cases.end(), {}, novelty);
    if (found == cases.end() || novelty(*found) == 0) return false;
    for (std::size_t i = 0; i < kAspects; ++i) seen.at(i).insert(found->values.at(i));
    std::rotate(next++, found, found + 1);
    return true;
  };
  bool has_new_faults = true;
  bring_forward(kPlainRestart);
  for (std::size_t aspect = kTreatment, idle = 0; idle < kAspects;
       aspect = (aspect + 1) % kAspects) {
    has_new_faults = has_new_faults && bring_forward(kFault);
    idle = bring_forward(aspect) ? 0 : idle + 1;
  }
  return static_cast<std::size_t>(next - cases.begin());
}

// The class begins with the fault that the fewest classes have begun with so far.
void begin_with_rarest_fault(std::vector<Candidate>& cases, std::map<std::string, int>& of_fault) {
  const auto first = std::ranges::min_element(
      cases, {}, [&of_fault](const Candidate& one) { return of_fault[one.its.treatment->fault]; });
  if (first == cases.end()) return;
  ++of_fault[first->its.treatment->fault];
  std::rotate(cases.begin(), first, first + 1);
}

// After the first round, a class of four points has twice the cases of a single point in each
// round. Cases that are new in no aspect come after all others.
std::vector<Candidate> candidates_of_class(const std::vector<Case>& sites,
                                           std::map<std::string, int>& of_fault) {
  constexpr std::size_t kFirstLateRound = 1'000'000;
  constexpr std::size_t kCasesOfLateRound = 64;
  std::vector<Candidate> cases;
  std::set<std::string_view> points;
  for (const Case& at : sites) points.insert(at.site->point);
  for (const Case& one : distinct_cases(sites)) cases.push_back(candidate_of(one));
  // A message may promise that something is stored, and only a power failure shows that it is not.
  if (call_of(sites.front().site->point) == PointCall::send) {
    std::stable_partition(cases.begin(), cases.end(), [](const Candidate& one) {
      return one.its.treatment->strike.effect == Effect::power;
    });
  }
  begin_with_rarest_fault(cases, of_fault);
  const std::size_t early = bring_new_forward(cases);
  const auto share = static_cast<std::size_t>(std::sqrt(points.size()));
  for (std::size_t i = 0; i < cases.size(); ++i)
    cases[i].round = i < early ? (i + share - 1) / share : kFirstLateRound + i / kCasesOfLateRound;
  return cases;
}

std::string subject_of_class(const std::string& name) {
  const std::vector<std::string> words = scenario::words_of(name);
  return words.size() > 1 ? words[1] : "";
}

}  // namespace

bool Survey::avoids(std::string_view point) const {
  return std::ranges::count(plan.avoided, avoided_file_of(point)) > 0;
}

std::string system_of(const TestPlan& plan) {
  return fmt::format("{} {} {} {}", plan.target, fmt::join(plan.versions, ","),
                     fmt::join(plan.settings, ","), fmt::join(plan.bugs, ","));
}

std::string class_of(std::string_view point) {
  if (!place_of(point).empty()) return "places in the code";
  const bool is_of_file = is_on_file(call_of(point).value_or(PointCall::send));
  const std::vector<std::string> words = scenario::words_of(point);
  std::string name;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (i > 1 && (word.starts_with('@') || word == "size" || word == kStarting)) break;
    if (!is_of_file && i > 2 && !scenario::is_among(words[i - 1], "reply type")) break;
    name += (i > 0 ? " " : "") +
            (i == 1 && is_of_file ? without_folder_numbers(without_random_words(word)) : word);
  }
  return name;
}

// A file that a node never syncs, renames or opens again holds little that a crash could damage.
// Examples are locks, and files that only test whether a folder can be written.
std::set<std::string> classes_of_state(std::span<const Survey> surveys) {
  std::set<std::string_view> points;
  for (const Case& one : sites_of(surveys, false)) points.insert(one.site->point);
  std::set<std::string> classes;
  std::set<std::string> files;
  for (const std::string_view point : points) {
    const std::string& name = *classes.insert(class_of(point)).first;
    if (scenario::is_among(name_of(*call_of(name)), "sync rename open"))
      files.insert(subject_of_class(name));
  }
  std::erase_if(classes, [&files](const std::string& name) {
    return !changes_file(name) || !files.contains(subject_of_class(name));
  });
  return classes;
}

// Within a round, the cases of one step are neighbours, so that they can use the same checkpoint.
std::vector<Case> cases_of(std::span<const Survey> surveys) {
  constexpr std::size_t kCasesPerHold = 4;
  constexpr std::size_t kRoundsPerMinorCase = 4;
  std::vector<std::pair<std::tuple<std::size_t, bool, const Survey*, std::size_t>, Case>> all;
  const auto classes = sites_by_class(sites_of(surveys, false));
  const std::set<std::string> of_state = classes_of_state(surveys);
  std::map<std::string, int> of_fault;
  for (const auto& [name, sites] : classes) {
    const bool matters = of_state.contains(name) || call_of(name) == PointCall::send;
    for (const Candidate& one : candidates_of_class(sites, of_fault)) {
      const std::size_t round = one.round * (matters ? 1 : kRoundsPerMinorCase);
      const Case& its = one.its;
      all.push_back({{round, its.site->step == 0, its.survey, its.site->step}, its});
    }
  }
  std::ranges::stable_sort(all, {}, [](const auto& one) { return one.first; });
  const std::vector<Case> holds = hold_cases_of(sites_of(surveys, true));
  auto next_hold = holds.begin();
  std::vector<Case> cases;
  for (const auto& [rank, one] : all) {
    const bool is_turn_of_hold = cases.size() % kCasesPerHold == kCasesPerHold - 1;
    if (is_turn_of_hold && next_hold != holds.end()) cases.push_back(*next_hold++);
    cases.push_back(one);
  }
  cases.insert(cases.end(), next_hold, holds.end());
  return cases;
}

}  // namespace faultline::sweep
