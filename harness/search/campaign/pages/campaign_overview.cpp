#include "harness/search/campaign/pages/campaign_overview.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/search/campaign/pages/campaign_failures.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/verdict/injected_faults.hpp"

namespace faultline {
namespace {

using Names = std::vector<std::string>;

std::string some_of(Names names) {
  constexpr std::size_t kMaxNames = 6;
  if (names.size() > kMaxNames + 1) {
    names[kMaxNames] = fmt::format("and {} more", names.size() - kMaxNames);
    names.resize(kMaxNames + 1);
  }
  return printable(fmt::format("{}", fmt::join(names, ", ")));
}

template <class Counts>
Names never_counted(const Counts& counts) {
  Names names;
  for (const auto& [name, count] : counts) {
    if (count == 0) names.push_back(name);
  }
  return names;
}

// Returns the reason for which the most scenarios are skipped, and their number.
std::pair<std::string, std::size_t> commonest_skip(const sweep::Coverage& swept) {
  std::map<std::string, std::size_t> reasons;
  for (const auto& [name, why] : swept.skipped) ++reasons[why];
  if (reasons.empty()) return {};
  return *std::ranges::max_element(reasons, {}, [](const auto& one) { return one.second; });
}

std::string kinds_of_runs(const std::vector<RunRecord>& records, const CampaignSummary& summary) {
  Names kinds;
  if (summary.swept) {
    const sweep::Coverage& swept = *summary.swept;
    kinds.push_back(
        fmt::format("{} of {}", swept.scenarios.done, counted(swept.scenarios.all, "scenario")));
    if (const std::size_t cases = swept.cases.done; cases > 0)
      kinds.push_back(fmt::format("{} with a fault at one system call or message", cases));
  }
  const auto drawn = std::ranges::count_if(records, [](const auto& one) { return !one.swept; });
  if (drawn > 0) kinds.push_back(fmt::format("{} with random faults", drawn));
  kinds.push_back(counted(static_cast<std::size_t>(summary.total.ops), "operation") + " in all");
  return fmt::format("{}", fmt::join(kinds, ", "));
}

void add_gaps_of_sweep(const sweep::Coverage& swept, CampaignOverview::Facts& untested) {
  if (const auto [why, count] = commonest_skip(swept); count > 0) {
    const std::string some =
        count == swept.skipped.size() ? "" : fmt::format(" for {} of them", count);
    untested.emplace_back(
        "skipped", printable(fmt::format("{}; the reason{}: {}",
                                         counted(swept.skipped.size(), "scenario"), some, why)));
  }
  if (const std::size_t left = swept.scenarios.all - swept.scenarios.done; left > 0)
    untested.emplace_back("left", counted(left, "scenario") + " that had no turn yet");
  if (swept.knows_cases && swept.cases.done < swept.cases.all) {
    untested.emplace_back("left",
                          fmt::format("{} with a fault at one system call or message",
                                      counted(swept.cases.all - swept.cases.done, "more run")));
  }
}

// The steps are in the order of what they add. More time adds least once all scenarios have been
// played, since the same code then runs again and again.
std::string next_step(const Campaign& campaign, const std::vector<RunRecord>& records,
                      const CampaignSummary& summary, const coverage::SourceCoverage& code) {
  constexpr std::size_t kMinSkipped = 3;
  if (would_stop(campaign, summary.total))
    return "pass --keep-going, since the search has stopped at its first failure";
  const sweep::Coverage swept = summary.swept.value_or(sweep::Coverage());
  if (swept.scenarios.done < swept.scenarios.all) {
    return fmt::format("give it more time, to play the other {}",
                       counted(swept.scenarios.all - swept.scenarios.done, "scenario"));
  }
  if (const auto [why, count] = commonest_skip(swept); count >= kMinSkipped)
    return printable(fmt::format("let the target play {} more scenarios: {}", count, why));
  if (const Names calls = never_counted(summary.total.calls); !calls.empty())
    return "describe arguments with which these calls succeed: " + some_of(calls);
  if (const auto functions = code.largest_unreached(1); !functions.empty()) {
    return printable(fmt::format("add the call, setting or fault that leads to {} ({}:{})",
                                 functions[0].name, functions[0].file, functions[0].line));
  }
  const auto is_virtual = [](const RunRecord& one) { return !one.dimensions.empty(); };
  if (code.empty() && std::ranges::any_of(records, is_virtual))
    return "pass --coverage FILE, to see which lines of the system never ran";
  if (const double left = swept.cpu_seconds_left(); left > 0)
    return fmt::format("give it about {} of CPU, to try all single faults", rough_time(left));
  return "try other seeds, with --seeds random";
}

}  // namespace

std::string avoided_in(const std::vector<RunRecord>& records) {
  std::map<std::string, std::size_t> runs;
  for (const RunRecord& record : records) {
    for (const std::string& name : record.avoided) ++runs[name];
  }
  runs.erase("none");
  std::multimap<std::size_t, std::string, std::greater<>> by_runs;
  for (const auto& [name, count] : runs) by_runs.emplace(count, name);
  Names all;
  for (const auto& [count, name] : by_runs)
    all.push_back(name + " in " + (all.empty() ? counted(count, "run") : std::to_string(count)));
  return some_of(all);
}

bool would_stop(const Campaign& campaign, const RunCounts& total) {
  return total.invalid > 0 && campaign.command.find(" --keep-going") == std::string::npos;
}

CampaignOverview overview_of(const Campaign& campaign, const std::vector<RunRecord>& records,
                             const CampaignSummary& summary, const coverage::SourceCoverage& code) {
  const RunCounts& total = summary.total;
  std::set<std::string> systems;
  for (const RunRecord& record : records) {
    if (!record.system.empty()) systems.insert(record.system);
  }
  CampaignOverview overview{.system = some_of({systems.begin(), systems.end()}),
                            .tested = {{"runs", kinds_of_runs(records, summary)}},
                            .next = next_step(campaign, records, summary, code)};
  if (const std::string faults = faults_text(total); !faults.empty())
    overview.tested.emplace_back("faults", printable(faults));
  Names untried;
  std::ranges::transform(summary.untried_faults, std::back_inserter(untried), fault_in_words);
  if (!untried.empty())
    overview.untested.emplace_back("faults", "never tried: " + some_of(untried));
  if (const std::string avoided = avoided_in(records); !avoided.empty())
    overview.untested.emplace_back("avoided", avoided);
  Names reached;
  const auto add = [&](const char* heading, const auto& counts, const char* things,
                       const char* never) {
    if (counts.empty()) return;
    const Names missed = never_counted(counts);
    reached.push_back(
        fmt::format("{} of {} {}", counts.size() - missed.size(), counts.size(), things));
    if (!missed.empty()) overview.untested.emplace_back(heading, never + some_of(missed));
  };
  add("calls", total.calls, "calls of the API", "never succeeded: ");
  add("protocol", total.situations, "situations of the protocol", "never reached: ");
  add("goals", total.goals, "goals of the programs", "never reached: ");
  if (!reached.empty()) overview.tested.emplace_back("reached", some_of(reached));
  for (const std::string& line : total.rules.lines()) overview.untested.emplace_back("rules", line);
  if (summary.swept) add_gaps_of_sweep(*summary.swept, overview.untested);
  return overview;
}

}  // namespace faultline
