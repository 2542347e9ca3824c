#include "harness/search/campaign/pages/sweep_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "harness/core/tools/counted.hpp"
#include "harness/scenario/survey.hpp"

namespace faultline {
namespace {

std::string share_text(sweep::Share share) {
  return fmt::format("{} of {}", share.done, share.all);
}

// The bar is full only if all is done.
std::string bar_of(sweep::Share share) {
  constexpr std::size_t kWidth = 20;
  const std::size_t full = kWidth * share.done / std::max({share.all, share.done, std::size_t{1}});
  return fmt::format("[{:-<{}}] {}", std::string(full, '#'), kWidth, share_text(share));
}

struct OmissionWords {
  const char* reason;
  const char* noun;
  const char* rest;
};
constexpr std::array<OmissionWords, 7> kOmissionWords{{
    {sweep::kUntriedVisits, "visit", "of frequent points"},
    {kOfOtherProgram, "call", "of programs that the server has not started"},
    {kOffDisk, "call", "on files outside the node's folder and its /tmp"},
    {kNoPoint, "call", "without a point"},
    {scenario::kBeforeSteps, "call", "between the cluster's start and the first step"},
    {sweep::kUnswept, "kind", "of file change that no step reaches without an added fault"},
    {sweep::kOtherChoices, "alternative",
     "among the steps of scenarios, of which each run plays one"},
}};

// Returns "12 visits of frequent points".
std::string amount_of(const std::string& reason, const std::map<std::string, std::size_t>& calls) {
  const auto* const words = std::ranges::find(kOmissionWords, reason, &OmissionWords::reason);
  if (words == kOmissionWords.end()) return "calls that another version of faultline did not count";
  std::size_t sum = 0;
  for (const auto& [name, count] : calls) sum += count;
  return fmt::format("{} {}", counted(sum, words->noun), words->rest);
}

// Returns ": `sync log`, `write log`, and 3 more", with the most frequent calls first.
std::string examples_of(const std::map<std::string, std::size_t>& calls) {
  constexpr std::size_t kMaxExamples = 3;
  std::vector<std::pair<std::string, std::size_t>> all(calls.begin(), calls.end());
  std::ranges::stable_sort(all, std::greater(), [](const auto& one) { return one.second; });
  std::string text;
  for (std::size_t i = 0; i < std::min(all.size(), kMaxExamples); ++i)
    text += fmt::format("{} `{}`", i == 0 ? ":" : ",", all[i].first);
  if (all.size() > kMaxExamples) text += fmt::format(", and {} more", all.size() - kMaxExamples);
  return text;
}

// Returns "kill 12, power 11; never tried: eio".
std::string tried_faults_of(const sweep::Coverage& coverage) {
  std::vector<std::string> tried;
  std::vector<std::string> untried;
  for (const auto& [fault, cases] : coverage.faults)
    cases > 0 ? tried.push_back(fmt::format("{} {}", fault, cases)) : untried.push_back(fault);
  return fmt::format("{}{}{}{}", fmt::join(tried, ", "),
                     tried.empty() || untried.empty() ? "" : "; ",
                     untried.empty() ? "" : "never tried: ", fmt::join(untried, ", "));
}

}  // namespace

std::string rough_time(double seconds) {
  if (seconds < 120) return fmt::format("{:.0f} s", std::max(seconds, 1.0));
  return seconds < 7200 ? fmt::format("{:.0f} min", seconds / 60)
                        : fmt::format("{:.1f} h", seconds / 3600);
}

std::string sweep_progress(const Campaign& campaign, const std::vector<RunRecord>& records,
                           std::size_t jobs) {
  const sweep::Coverage coverage = sweep::coverage_of(campaign, records);
  const std::size_t cases = coverage.cases.done;
  if (!campaign.is_only_sweep) {  // It seldom tries all cases, so it gets no bar.
    const auto seeds = std::ranges::count_if(records, [](const auto& one) { return !one.swept; });
    return fmt::format("{} of {}, {}, {}", coverage.scenarios.done,
                       counted(coverage.scenarios.all, "scenario"), counted(cases, "case"),
                       counted(static_cast<std::size_t>(seeds), "random run"));
  }
  const std::string bar =
      coverage.knows_cases ? bar_of({cases, cases + coverage.left_in_shard}) + " cases"
                           : bar_of(coverage.scenarios) + " scenarios, " + counted(cases, "case");
  const double left = coverage.cpu_seconds_left() / static_cast<double>(jobs);
  return bar + (left > 0 ? fmt::format(", about {} left", rough_time(left)) : "");
}

std::string sweep_conclusion(const sweep::Coverage& coverage) {
  if (coverage.is_complete()) {
    return fmt::format("the sweep is complete: it has tried all {} at {}",
                       counted(coverage.cases.all, "case"), counted(coverage.points.all, "point"));
  }
  std::string text = "the sweep is not complete: ";
  if (!coverage.knows_cases) {
    text += fmt::format("it has played {} scenarios", share_text(coverage.scenarios));
    return text +
           (coverage.cases.done > 0 ? ", and tried " + counted(coverage.cases.done, "case") : "");
  }
  text += fmt::format("it has tried {} cases", share_text(coverage.cases));
  if (coverage.undecided > 0)
    text += fmt::format(", {} of them without a verdict", coverage.undecided);
  // While cases are left, these are the main gap, and sweep_facts() has the others.
  std::vector<std::string> gaps;
  for (const auto& [reason, calls] : coverage.omissions) {
    if (coverage.cases.done == coverage.cases.all) gaps.push_back(amount_of(reason, calls));
  }
  if (const std::size_t failed = coverage.left_out.size() + coverage.gentler.size(); failed > 0)
    gaps.insert(gaps.begin(), counted(failed, "scenario"));
  if (!gaps.empty()) text += fmt::format(", and has left out {}", fmt::join(gaps, ", and "));
  return text;
}

std::vector<std::pair<std::string, std::string>> sweep_facts(const sweep::Coverage& coverage) {
  std::vector<std::pair<std::string, std::string>> facts{
      {"scenarios", share_text(coverage.scenarios) + " were played"}};
  std::map<std::string, std::vector<std::string>> skipped;
  for (const auto& [name, why] : coverage.skipped) skipped[why].push_back(name);
  for (const auto& [why, names] : skipped)
    facts.emplace_back("skipped", fmt::format("{}: {}", fmt::join(names, ", "), why));
  for (const std::string& name : coverage.gentler)
    facts.emplace_back("gentler",
                       name + " fails without an added fault, so a gentler form is swept");
  for (const std::string& name : coverage.left_out)
    facts.emplace_back("left out", name + " fails without an added fault");
  if (!coverage.faults.empty()) facts.emplace_back("faults", tried_faults_of(coverage));
  if (!coverage.knows_cases) return facts;
  facts.emplace_back("cases", bar_of(coverage.cases) + " were tried");
  if (coverage.undecided > 0)
    facts.back().second += fmt::format(", and {} of those are unknown", coverage.undecided);
  if (const double left = coverage.cpu_seconds_left(); left > 0) {
    facts.emplace_back(
        "left", fmt::format("{} will take about {} of CPU", counted(coverage.left_in_shard, "case"),
                            rough_time(left)));
  }
  facts.emplace_back("points",
                     fmt::format("{} were struck, in {} classes of similar points",
                                 share_text(coverage.points), share_text(coverage.classes)));
  facts.emplace_back("crashes", share_text(coverage.crashed_classes) +
                                    " classes that change a file had a kill or a power failure");
  if (coverage.places.all > 0)
    facts.emplace_back("holds", share_text(coverage.places) + " places in the code had a hold");
  for (const auto& [reason, calls] : coverage.omissions)
    facts.emplace_back("left out", amount_of(reason, calls) + examples_of(calls));
  return facts;
}

}  // namespace faultline
