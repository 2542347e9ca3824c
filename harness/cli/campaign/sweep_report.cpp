#include "harness/cli/campaign/sweep_report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/session/judge.hpp"

namespace faultline::cli {
namespace {

std::string rough_time(double seconds) {
  if (seconds < 120) return fmt::format("{:.0f} s", std::max(seconds, 1.0));
  return seconds < 7200 ? fmt::format("{:.0f} min", seconds / 60)
                        : fmt::format("{:.1f} h", seconds / 3600);
}

std::string share_text(sweep::Share share) {
  return fmt::format("{} of {}", share.done, share.all);
}

// The bar is full only if all is done.
std::string bar_of(sweep::Share share) {
  constexpr std::size_t kWidth = 20;
  const std::size_t full = kWidth * share.done / std::max({share.all, share.done, std::size_t{1}});
  return fmt::format("[{:-<{}}] {}", std::string(full, '#'), kWidth, share_text(share));
}

}  // namespace

std::string sweep_progress(const Campaign& campaign, const std::vector<RunRecord>& records,
                           std::size_t jobs) {
  const sweep::Coverage coverage = sweep::coverage_of(campaign, records);
  if (!coverage.knows_cases) return bar_of(coverage.scenarios) + " scenarios";
  const std::string bar =
      bar_of({coverage.cases.done, coverage.cases.done + coverage.left_in_shard}) + " cases";
  if (!campaign.is_only_sweep) {
    const auto seeds = std::ranges::count_if(records, [](const auto& one) { return !one.swept; });
    return bar + ", " + counted(static_cast<std::size_t>(seeds), "seed");
  }
  const double left = coverage.cpu_seconds_left() / static_cast<double>(jobs);
  return bar + (left > 0 ? fmt::format(", about {} left", rough_time(left)) : "");
}

std::string sweep_conclusion(const sweep::Coverage& coverage) {
  if (coverage.is_complete()) {
    return fmt::format("the sweep is complete: it has tried all {} at {}",
                       counted(coverage.cases.all, "case"), counted(coverage.points.all, "point"));
  }
  std::string text = "the sweep is not complete: ";
  if (!coverage.knows_cases)
    return fmt::format("{}it has played {} scenarios", text, share_text(coverage.scenarios));
  text += fmt::format("it has tried {} cases", share_text(coverage.cases));
  if (coverage.undecided > 0)
    text += fmt::format(", {} of them without a verdict", coverage.undecided);
  if (!coverage.left_out.empty())
    text += ", and has left out " + counted(coverage.left_out.size(), "scenario");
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
    facts.emplace_back("gentler", name + " fails without a strike, so a gentler form is swept");
  for (const std::string& name : coverage.left_out)
    facts.emplace_back("left out", name + " fails without a strike");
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
  return facts;
}

}  // namespace faultline::cli
