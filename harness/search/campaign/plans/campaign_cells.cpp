#include "harness/search/campaign/plans/campaign_cells.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/failures/checked_known_bugs.hpp"
#include "harness/plan/draw.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/registry/registry.hpp"
#include "harness/search/campaign/plans/swept_scenarios.hpp"

namespace faultline {
namespace {

using Axis = MatrixOptions::Axis;

constexpr std::string_view kNone = "none";
constexpr std::size_t kMostCells = 10'000;

std::vector<std::string> parse_mixes(const char* flag, const std::string& text) {
  std::vector<std::string> mixes;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(';', begin), text.size());
    std::string mix = text.substr(begin, end - begin);
    if (mix.empty() || std::find(mixes.begin(), mixes.end(), mix) != mixes.end()) {
      refuse(flag, text, "mixes of faults such as partition,kill;pause;none, none of them twice");
    }
    mixes.push_back(std::move(mix));
    begin = end + 1;
  }
  return mixes;
}

// One value of each axis.
using Combination = std::vector<std::size_t>;

std::vector<Combination> combinations(const std::vector<Axis>& axes) {
  std::vector<Combination> all{{}};
  for (const Axis& axis : axes) {
    std::vector<Combination> longer;
    for (const Combination& begin : all) {
      for (std::size_t i = 0; i < axis.values.size(); ++i) {
        longer.push_back(begin);
        longer.back().push_back(i);
      }
    }
    all = std::move(longer);
    if (all.size() > kMostCells) {
      throw UsageError(
          fmt::format("{}: that makes more than {} combinations", axis.flag, kMostCells));
    }
  }
  return all;
}

std::string name_of(const TestPlan& plan, const Request& request) {
  const std::string faults = draws_nemeses(request, plan) ? (plan.swarm ? "swarm" : "random")
                             : plan.nemeses.empty()
                                 ? "none"
                                 : fmt::format("{}", fmt::join(plan.nemeses, ","));
  const bool is_mixed = draws_workload(request, plan, given_target(plan.target));
  std::string name =
      fmt::format("{} {} {}", plan.target, is_mixed ? "mixed" : plan.workload_and_level(), faults);
  if (request.kind() == RunKind::scenario) name += " " + plan.scenario_name;
  if (!plan.bugs.empty()) name += fmt::format(" {}", fmt::join(plan.bugs, ","));
  return name;
}

// Says why there is no test with certain options.
struct Misfit {
  std::string why;  // empty if there is one
  bool has_unknown_name = false;
};

Misfit misfit(const Request& request, std::uint64_t seed) {
  try {
    const TestPlan plan = plan_of_seed(request, seed);
    check_names(plan);
    refuse_idle_options(request, plan);
    if (const auto bugs = checked_known_bugs(plan.target); !bugs)
      return {bugs.error().message, true};
    const auto parts = assemble(plan);
    return {parts ? std::string() : parts.error().message};
  } catch (const UnknownName& e) {
    return {e.what(), true};
  } catch (const UsageError& e) {
    return {e.what()};
  }
}

// Returns why the options of a cell do not fit together. What is drawn may fit with one seed and
// not with another, so several seeds are tried; a cell that fits with none of them is taken not to
// fit at all.
Misfit misfit(const Request& request, const SeedSet& seeds) {
  constexpr std::size_t kEnough = 50;
  Misfit first;
  for (std::size_t i = 0; i < std::min(seeds.size(), kEnough); ++i) {
    const Misfit found = misfit(request, seeds.at(i));
    if (found.why.empty()) return {};
    if (first.why.empty()) first = found;
  }
  return first;
}

// If nothing fits because of what all cells have in common, that is what the user must know.
void refuse_common(const Cells& cells) {
  if (!cells.cells.empty()) return;
  const std::string& why = cells.left_out.front().why;
  const bool common =
      std::ranges::all_of(cells.left_out, [&](const LeftOutCell& cell) { return cell.why == why; });
  if (common) throw UsageError(why);
}

CampaignCell describe(const TestPlan& plan, const Request& request) {
  Request of_all_seeds = settled(request);
  of_all_seeds.given &= ~option_set(&TestPlan::seed);
  CampaignCell cell{name_of(plan, request), arguments(of_all_seeds)};
  const auto target = find_target(plan.target);
  if (target && !target->file.empty()) {
    cell.target_file = fmt::format("{:016x}", stable_hash(target->file));
  }
  // A campaign cannot be continued with other steps, either.
  if (request.kind() == RunKind::scenario)
    cell.target_file = fmt::format("{:016x}", stable_hash(cell.target_file + plan.scenario.text()));
  if (varies_dimensions(request, plan)) {
    if (const Pool pool = pool_for(plan); pool.has_points)
      cell.faults = survived_faults(plan, pool);
    std::erase_if(cell.faults,
                  [&](const auto& name) { return std::ranges::count(plan.avoided, name) > 0; });
  }
  return cell;
}

std::vector<std::string> scenarios_among(const std::vector<std::string>& names,
                                         const Request& request) {
  std::vector<std::string> all;
  for (const std::string& name : names) {
    if (name != "all") {
      std::ranges::move(scenario_files(name), std::back_inserter(all));
      continue;
    }
    for (const NamedTest& test : catalogue_tests(request)) {
      if (test.why_skipped.empty()) all.push_back(test.name);
    }
  }
  if (all.empty()) throw UsageError("all: the target can play no scenario of the catalogue");
  return all;
}

// The seeds play the scenario as it is. Where a campaign sweeps, it is also swept if it can be: one
// with a strike of its own cannot.
Cells::Cell cell_of_scenario(const std::string& name, const Request& typed, std::uint64_t seed) {
  const Request request = open_scenario(name, typed).request;
  const TestPlan plan = plan_of_seed(request, seed);
  require<UsageError>(checked_known_bugs(plan.target));
  Cells::Cell cell{describe(plan, request), request};
  try {
    if (traits_of(plan.environment).emulates_kernel) cell.swept = swept_scenarios(name, typed);
  } catch (const UsageError& obstacle) {
    fmt::print(stderr, "note: the campaign does not sweep {}\n", obstacle.what());
  }
  return cell;
}

// Returns the reason for which most scenarios are skipped.
std::string usual_obstacle(const sweep::Scenarios& swept) {
  std::map<std::string, int> counts;
  for (const auto& [name, reason] : swept.skipped) ++counts[reason];
  return std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; })->first;
}

// Collects which values of an axis are in a cell, and why the others are not.
class Used {
 public:
  explicit Used(const std::vector<Axis>& axes)
      : axes_(axes), misfits_(axes.size()), used_(axes.size()) {
    for (std::size_t i = 0; i < axes.size(); ++i) {
      misfits_[i].resize(axes[i].values.size());
      used_[i].resize(axes[i].values.size());
    }
  }
  void see(const Combination& combination, const Misfit& misfit) {
    for (std::size_t i = 0; i < combination.size(); ++i) {
      if (misfit.why.empty()) used_[i][combination[i]] = true;
      if (misfits_[i][combination[i]].why.empty()) misfits_[i][combination[i]] = misfit;
    }
  }
  void require_all() const {
    for (std::size_t i = 0; i < axes_.size(); ++i) {
      for (std::size_t j = 0; j < axes_[i].values.size(); ++j) {
        if (used_[i][j]) continue;
        if (misfits_[i][j].has_unknown_name) throw UsageError(misfits_[i][j].why);
        throw UsageError(
            fmt::format("{} {}: it cannot be combined with any of the other choices: {}",
                        axes_[i].flag, axes_[i].values[j], misfits_[i][j].why));
      }
    }
  }

 private:
  const std::vector<Axis>& axes_;
  std::vector<std::vector<Misfit>> misfits_;
  std::vector<std::vector<bool>> used_;
};

}  // namespace

std::vector<Axis> MatrixOptions::axes() const {
  std::vector<Axis> axes;
  if (targets) axes.push_back({"--targets", "--target", parse_names("--targets", *targets)});
  if (workloads) {
    axes.push_back({"--workloads", "--workload", parse_names("--workloads", *workloads)});
  }
  if (nemeses) axes.push_back({"--nemeses", "--nemesis", parse_mixes("--nemeses", *nemeses)});
  if (bugs) axes.push_back({"--bugs", "--bug", parse_names("--bugs", *bugs)});
  return axes;
}

Cells make_cells(const Request& request, const MatrixOptions& matrix, const SeedSet& seeds) {
  const std::vector<Axis> axes = matrix.axes();
  const std::vector<std::string> given = flags_of(request, request.given);
  for (const Axis& axis : axes) {
    if (std::ranges::count(given, axis.single) == 0) continue;
    throw UsageError(fmt::format("{}: it cannot be given with {}", axis.flag, axis.single));
  }
  Cells cells;
  Used used(axes);
  for (const Combination& combination : combinations(axes)) {
    Request of_cell = request;
    std::vector<std::string> values;
    for (std::size_t i = 0; i < axes.size(); ++i) {
      const std::string& value = values.emplace_back(axes[i].values[combination[i]]);
      const bool without = axes[i].single == std::string_view("--bug") && value == kNone;
      if (!without) give(of_cell, axes[i].single, {value});
    }
    Misfit found = matrix.scenarios.empty() ? misfit(of_cell, seeds) : Misfit();
    used.see(combination, found);
    if (found.why.empty() && !matrix.scenarios.empty()) {
      for (const std::string& name : scenarios_among(matrix.scenarios, of_cell))
        cells.cells.push_back(cell_of_scenario(name, of_cell, seeds.at(0)));
    } else if (found.why.empty()) {
      cells.cells.push_back(
          {describe(plan_of_seed(of_cell, seeds.at(0)), of_cell), std::move(of_cell)});
    } else {
      cells.left_out.push_back({fmt::format("{}", fmt::join(values, " ")), std::move(found.why)});
    }
  }
  refuse_common(cells);
  used.require_all();
  return cells;
}

Cells make_swept_cell(const Request& request, const std::string& scenario) {
  sweep::Scenarios swept = swept_scenarios(scenario, request);
  if (swept.plans.empty())
    throw UsageError("the target can play no scenario: " + usual_obstacle(swept));
  const TestPlan& first = swept.plans.front();
  require<UsageError>(checked_known_bugs(first.target));
  CampaignCell cell = describe(first, request.with(&TestPlan::target, first.target)
                                          .with(&TestPlan::environment, first.environment));
  cell.name = std::filesystem::path(first.target).filename();
  return {{{std::move(cell), request, std::move(swept)}}, {}};
}

}  // namespace faultline
