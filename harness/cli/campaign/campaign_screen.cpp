#include "harness/cli/campaign/campaign_screen.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "harness/cli/code_coverage.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/coverage/coverage_words.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/search/campaign/campaign_points.hpp"
#include "harness/search/campaign/pages/campaign_failures.hpp"
#include "harness/search/campaign/pages/campaign_overview.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"

namespace faultline::cli {
namespace {

// Each takes three lines at most. There is always room for a few.
void print_distinct_failures(const CampaignSummary& summary, std::size_t lines_left) {
  constexpr std::size_t kMinShown = 3;
  const std::vector<FailureCause>& causes = summary.causes;
  const std::size_t room =
      std::max(kMinShown, (lines_left - (3 * causes.size() > lines_left ? 1 : 0)) / 3);
  for (std::size_t i = 0; i < std::min(causes.size(), room); ++i) {
    const FailureCause& cause = causes[i];
    const std::string& reason = cause.first.reason;
    std::vector lines{printable(
        fmt::format("{}: {}", counted(cause.runs, "run"), reason.substr(0, reason.find('\n'))))};
    const std::vector<std::string> bugs = cause.known_bug_lines();
    std::string hints = bugs.empty() ? "" : bugs.front();
    if (!cause.also.empty()) hints += (bugs.empty() ? "also " : "; also ") + cause.also.front();
    if (!hints.empty()) lines.push_back(printable(hints));
    const std::string repeat = own_command(cause.first.repeat);
    const ShortTest* const test = cause.short_test();
    lines.push_back(test != nullptr ? command_of(*test)
                                    : shorter_replay(repeat, cause.first.kept).value_or(repeat));
    print_under(cause.verdict == Verdict::invalid ? "failed" : "unknown", lines);
  }
  if (causes.size() > room)
    print_under("", {fmt::format("and {} more on the page", causes.size() - room)});
}

// The lines on rules are adjacent, and may be many.
void shorten_rules(CampaignOverview::Facts& facts) {
  constexpr std::ptrdiff_t kMaxLines = 2;
  const auto is_on_rules = [](const auto& fact) { return fact.first == "rules"; };
  const auto first = std::ranges::find_if(facts, is_on_rules);
  const auto end = std::find_if_not(first, facts.end(), is_on_rules);
  if (end - first <= kMaxLines) return;
  first[kMaxLines - 1].second += "; the page has more";
  facts.erase(first + kMaxLines, end);
}

// The page has the short tests of the other failures.
void print_first_short_test(const CampaignSummary& summary) {
  const auto first = std::ranges::find_if(summary.causes, &FailureCause::short_test);
  if (first == summary.causes.end()) return;
  const ShortTest& test = *first->short_test();
  fmt::print("\nThe short test of {}, which failed in {}:\n", brief_name_of(first->first),
             test.rate.text());
  std::istringstream lines(steps_and_story(test));
  for (std::string line; std::getline(lines, line);) fmt::print("{}\n", printable(line));
  fmt::print("  test     {}\n", command_of(test));
}

}  // namespace

void print_screen(const CampaignState& state, const CampaignSummary& summary) {
  // The title, the headings, the next step, the verdict and the places take the other nine of 30.
  constexpr std::size_t kLines = 21;
  CampaignOverview overview =
      overview_of(state.campaign, state.records, summary, state.code.measured);
  shorten_rules(overview.untested);
  const std::vector<std::string> code =
      state.code.measured.empty() ? std::vector<std::string>() : words_of(state.code.measured);
  print_first_short_test(summary);
  if (summary.cells.size() > 1) print_table(summary);
  const std::string& name = summary.cells.size() > 1 ? "all" : summary.cells.front().name;
  fmt::print("\n{}: {} in {} of CPU\n", overview.system.empty() ? name : overview.system,
             counted(summary.total.runs() + summary.total.unplayed, "run"),
             rough_time(summary.total.cpu_seconds));
  const std::size_t taken = overview.tested.size() + overview.untested.size() + code.size();
  print_distinct_failures(summary, kLines - std::min(taken, kLines - 1));
  fmt::print("tested\n");
  for (const auto& [heading, text] : overview.tested) print_under(heading.c_str(), {text});
  print_under("code", code);
  print_change(state.code);
  if (!overview.untested.empty()) fmt::print("not tested\n");
  for (const auto& [heading, text] : overview.untested) print_under(heading.c_str(), {text});
  fmt::print("next: {}\n", overview.next);
}

void print_details(const CampaignState& state, const CampaignSummary& summary) {
  print_table(summary);
  print_totals(summary);
  print_tried_values(state.records);
  if (const std::string avoided = avoided_in(state.records); !avoided.empty())
    print_under("avoided", {avoided});
  summary.swept ? print_sweep(*summary.swept) : print_points(state.points);
  if (!state.code.measured.empty()) fmt::print("\n");
  if (!state.code.measured.empty()) print_under("code", words_of(state.code.measured));
  print_change(state.code);
  print_causes(summary);
  print_first_short_test(summary);
}

void print_effort(CampaignRunner& runs, const CampaignSetup& setup, const CampaignSummary& summary,
                  Runner& runner, const CampaignProgress& progress) {
  const Campaign& campaign = runs.campaign();
  std::vector<std::string> steerings;
  for (std::size_t i = 0; i < campaign.cells.size(); ++i) {
    const std::string cell = campaign.cells.size() > 1 ? campaign.cells[i].name + ": " : "";
    for (const std::string& line : runs.searches()[i].steerings()) steerings.push_back(cell + line);
  }
  print_steerings(steerings);
  print_costs(runner);
  fmt::print("\n{} in {:.1f} s, {:.1f} a second, {} at a time\n", counted(progress.done(), "run"),
             progress.seconds(), static_cast<double>(progress.done()) / progress.seconds(),
             runner.jobs());
  if (setup.cpu_limit) {
    fmt::print("the {} has used {:.1f} s of CPU in all, and --cpu allows {} s\n", campaign.name(),
               summary.total.cpu_seconds, seconds_text(*setup.cpu_limit));
  }
  if (summary.swept && !setup.keep_going &&
      std::ranges::any_of(runs.records(), &RunRecord::is_new_failure))
    fmt::print("it has stopped at the first failure; pass --keep-going to try the other cases\n");
}

}  // namespace faultline::cli
