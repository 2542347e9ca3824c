#include "harness/search/campaign/pages/campaign_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/junit.hpp"
#include "harness/report/summary.hpp"
#include "harness/search/campaign/pages/campaign_failures.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/session/judge.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

// The counterexample that is kept with a run; empty if there is none.
std::string counterexample(const RunRecord& record) {
  if (record.kept.empty()) return {};
  const auto file = Source::open(std::filesystem::path(record.kept) / kCounterexampleFile);
  return file ? std::string(file->text()) : std::string();
}

JUnitCase case_of(const RunRecord& record) {
  JUnitCase test{record.name(), record.seconds, JUnitOutcome::passed, "", "", ""};
  if (record.verdict == Verdict::valid && record.passes()) return test;
  const std::string reason = failure_text(record);
  test.outcome = record.passes()                      ? JUnitOutcome::skipped
                 : record.verdict == Verdict::unknown ? JUnitOutcome::error
                                                      : JUnitOutcome::failure;
  test.type = record.is_ignored()                ? "undecided"
              : record.passes()                  ? kKnownFailure
              : record.verdict == Verdict::valid ? "requirement"
                                                 : to_string(record.verdict);
  test.message = reason;
  test.text =
      fmt::format("{}\n\nrun     {}\nrepeat  {}\n", reason,
                  record.kept.empty() ? "not kept" : record.kept, own_command(record.repeat));
  if (const std::optional<ShortTest>& shrunk = record.short_test) {
    test.text += fmt::format("short   {}\n\n{}\nThe whole run:\n", command_of(*shrunk),
                             steps_and_story(*shrunk));
  }
  if (const std::string text = stored_story(record.kept); !text.empty()) test.text += "\n" + text;
  if (const std::string text = counterexample(record); !text.empty()) test.text += "\n" + text;
  return test;
}

JUnitCase missing_case(const CellSummary& cell) {
  const std::string message = fmt::format("{} of {} did not take place", cell.counts.missing,
                                          counted(cell.counts.planned(), "run"));
  return {
      "runs that did not take place",
      0,
      JUnitOutcome::error,
      "missing",
      message,
      message + (cell.missing.empty() ? "" : ": seeds " + cell.missing.text(kMostRanges)) + "\n"};
}

// Returns the test case of a combination of which no run was completed in time. It is an error if
// no other combination had one either.
JUnitCase untested_case(const CampaignSummary& summary) {
  const bool none = summary.total.planned() == 0;
  const std::string message = "no run was completed";
  return {"all seeds", 0,       none ? JUnitOutcome::error : JUnitOutcome::skipped,
          "untested",  message, message + "\n"};
}

JUnitSuite skipped_suite(const LeftOutCell& cell) {
  JUnitCase test{"all seeds", 0, JUnitOutcome::skipped, "left-out", cell.why, cell.why + "\n"};
  return {cell.name, {std::move(test)}};
}

// "invalid 3,7; missing 9-12"
std::string failing_seeds(const CellSummary& cell) {
  std::string text;
  const auto add = [&](const char* what, const SeedSet& seeds) {
    if (seeds.empty()) return;
    text += fmt::format("{}{} {}", text.empty() ? "" : "; ", what, seeds.text(kMostRanges));
  };
  add("invalid", cell.invalid);
  add("unknown", cell.unknown);
  add("known failures", cell.known);
  add("missing", cell.missing);
  return text;
}

// Returns an empty text if all failures have the same cause and share nothing else.
std::string causes_table(const CampaignSummary& summary) {
  if (summary.causes.empty()) return "";
  if (summary.causes.size() == 1 && summary.causes.front().shared.empty()) return "";
  std::string text = markdown_head({"runs", "verdict", "cause", "such as", "its runs share"});
  std::size_t shown = 0;
  for (const FailureCause& cause : summary.causes) {
    if (shown >= kMostSummaryRows || text.size() > kMostSummaryTable) break;
    ++shown;
    std::string shared;
    for (const SharedTrait& trait : cause.shared)
      shared += (shared.empty() ? "" : "; ") + trait.text();
    text += markdown_row({std::to_string(cause.runs), std::string(to_string(cause.verdict)),
                          markdown_text(cause.first.reason),
                          markdown_text(fmt::format("{}, {}", cause.first.name(), cause.cell)),
                          markdown_text(shared)});
  }
  if (shown < summary.causes.size()) {
    text += fmt::format("\n{} more causes are not shown.\n", summary.causes.size() - shown);
  }
  return text + "\n";
}

std::string cells_table(const CampaignSummary& summary) {
  std::string text = markdown_head({"combination", "runs", "valid", "invalid", "unknown", "missing",
                                    "ops", "failing seeds", "faults"});
  const auto row = [](const std::string& name, const RunCounts& counts, const std::string& seeds) {
    return markdown_row({name, std::to_string(counts.runs() + counts.unplayed),
                         std::to_string(counts.valid), std::to_string(counts.invalid),
                         std::to_string(counts.unknown + counts.unplayed),
                         std::to_string(counts.missing), std::to_string(counts.ops), seeds,
                         markdown_text(faults_text(counts))});
  };
  std::size_t shown = 0;
  for (const CellSummary& cell : summary.cells) {
    if (shown >= kMostSummaryRows || text.size() > kMostSummaryTable) break;
    ++shown;
    text += row(markdown_text(cell.name), cell.counts, markdown_text(failing_seeds(cell)));
  }
  if (summary.cells.size() > 1) text += row("**all**", summary.total, "");
  if (shown < summary.cells.size()) {
    text += fmt::format("\n{} more combinations are not shown.\n", summary.cells.size() - shown);
  }
  return text + "\n";
}

std::string sweep_table(const sweep::Coverage& coverage) {
  std::string text = markdown_head({"sweep", ""});
  for (const auto& [heading, fact] : sweep_facts(coverage)) {
    if (text.size() <= kMostSummaryTable) text += markdown_row({heading, markdown_text(fact)});
  }
  return text + "\n";
}

std::string requirements_table(const CampaignSummary& summary) {
  if (summary.broken.empty()) return "";
  std::string text = markdown_head({"requirement", "not met in", "such as"});
  for (const BrokenInRuns& broken : summary.broken) {
    text += markdown_row({markdown_text(broken.requirement), counted(broken.runs, "run"),
                          markdown_text(fmt::format("{} with seed {}, {}", broken.measured,
                                                    broken.seed, broken.cell))});
  }
  return text + "\n";
}

RunResult result_of_record(const Campaign& campaign, const RunRecord& record) {
  RunResult run;
  run.name = fmt::format("{}, {}", record.name(), campaign.cells[record.cell].name);
  run.verdict = record.verdict;
  run.reason = record.reason;
  run.is_known_failure = record.is_known_failure;
  for (const BrokenRequirement& each : record.broken) {
    run.requirements.push_back({each.requirement, each.measured, false});
  }
  if (!record.kept.empty()) run.facts = {{"run", record.kept}};
  run.repeat = own_command(record.repeat);
  return run;
}

}  // namespace

std::string junit_of(const Campaign& campaign, const std::vector<RunRecord>& records) {
  std::vector<RunRecord> in_order = records;
  std::sort(in_order.begin(), in_order.end(),
            [](const RunRecord& a, const RunRecord& b) { return a.number < b.number; });
  std::vector<JUnitSuite> suites;
  for (const CampaignCell& cell : campaign.cells) suites.push_back({cell.name, {}});
  for (const RunRecord& record : in_order) suites[record.cell].cases.push_back(case_of(record));
  const CampaignSummary summary = summarise(campaign, records);
  for (std::size_t i = 0; i < suites.size(); ++i) {
    const CellSummary& cell = summary.cells[i];
    if (const std::string faults = faults_text(cell.counts); !faults.empty()) {
      suites[i].properties.emplace_back(kFaultsFact, faults);
    }
    if (cell.counts.missing > 0) suites[i].cases.push_back(missing_case(cell));
    if (cell.counts.planned() == 0) suites[i].cases.push_back(untested_case(summary));
  }
  if (summary.swept) {
    const std::string text = sweep_conclusion(*summary.swept);
    const auto outcome =
        summary.swept->is_complete() ? JUnitOutcome::passed : JUnitOutcome::skipped;
    suites.push_back({"sweep", {{"all cases", 0, outcome, "incomplete", text, text + "\n"}}});
  }
  for (const LeftOutCell& cell : campaign.left_out) suites.push_back(skipped_suite(cell));
  return junit_xml(fmt::format("faultline {}", campaign.name()), suites);
}

std::string markdown_of(const Campaign& campaign, const std::vector<RunRecord>& records) {
  const CampaignSummary summary = summarise(campaign, records);
  std::string text =
      markdown_title(fmt::format("faultline {}", campaign.name()), summary.total.verdict(),
                     reason_of(summary), summary.broken.empty());
  text += cells_table(summary);
  if (summary.swept) text += sweep_table(*summary.swept);
  for (const std::string& line : summary.total.rules.lines())
    text += fmt::format("Rules of the protocol, {}\n\n", markdown_text(line));
  text += requirements_table(summary);
  text += causes_table(summary);
  for (const LeftOutCell& cell : campaign.left_out) {
    if (text.size() > kMostSummary) break;
    text += fmt::format("Left out: {}: {}\n\n", markdown_text(cell.name), markdown_text(cell.why));
  }
  std::vector<RunRecord> failed;
  std::ranges::copy_if(records, std::back_inserter(failed),
                       [](const RunRecord& record) { return !record.passes(); });
  std::ranges::sort(failed, [](const RunRecord& a, const RunRecord& b) {
    return a.verdict != b.verdict ? a.verdict > b.verdict : a.number < b.number;
  });
  std::vector<RunResult> runs;
  for (const RunRecord& record : failed) {
    RunResult& run = runs.emplace_back(result_of_record(campaign, record));
    if (runs.size() > kMostSummaryRuns) continue;
    run.counterexample = counterexample(record);
    run.story = record.short_test ? steps_and_story(*record.short_test) : stored_story(record.kept);
  }
  append_failures(text, runs);
  return text;
}

}  // namespace faultline
