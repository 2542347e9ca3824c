#include "harness/cli/campaign/campaign_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/results.hpp"
#include "harness/search/campaign/pages/campaign_failures.hpp"
#include "harness/search/campaign/pages/campaign_files.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/search/campaign/pages/tried_values.hpp"

namespace faultline::cli {
namespace {

void print_seeds(const char* what, const SeedSet& seeds) {
  if (!seeds.empty()) fmt::print("    {:<8} {}\n", what, seeds.text(kMostRanges));
}

// Prints which goals of the programs under test no run has reached.
void print_goals(const RunCounts& total) {
  constexpr std::size_t kMost = 20;
  std::vector<std::string_view> missed;
  for (const auto& [name, runs] : total.goals) {
    if (runs == 0) missed.push_back(name);
  }
  if (total.goals.empty()) return;
  fmt::print("\ngoals: {} of {} reached\n", total.goals.size() - missed.size(), total.goals.size());
  for (std::size_t i = 0; i < std::min(kMost, missed.size()); ++i) {
    fmt::print("  never reached: {}\n", missed[i]);
  }
  if (missed.size() > kMost) fmt::print("  and {} more\n", missed.size() - kMost);
}

void print_situations(const RunCounts& total) {
  std::string reached;
  std::string missed;
  for (const auto& [name, runs] : total.situations) {
    std::string& text = runs > 0 ? reached : missed;
    text +=
        (text.empty() ? "" : ", ") + printable(name) + (runs > 0 ? fmt::format(" {}", runs) : "");
  }
  if (!total.situations.empty())
    fmt::print("\nsituations of the protocol (runs): {}\n", reached.empty() ? "none" : reached);
  if (!missed.empty()) fmt::print("  never reached: {}\n", missed);
}

void print_calls(const RunCounts& total) {
  constexpr std::size_t kMaxNames = 20;
  if (total.calls.empty()) return;
  std::vector<std::string> missed;
  for (const auto& [name, times] : total.calls) {
    if (times == 0) missed.push_back(printable(name));
  }
  fmt::print("\ncalls of the API: {} of {} succeeded\n", total.calls.size() - missed.size(),
             total.calls.size());
  if (missed.size() > kMaxNames) {
    missed.resize(kMaxNames);
    missed.emplace_back("...");
  }
  if (!missed.empty()) fmt::print("  never succeeded: {}\n", fmt::join(missed, ", "));
}

std::string thousands(std::int64_t number) {
  std::string text = std::to_string(number);
  for (auto at = static_cast<std::ptrdiff_t>(text.size()) - 3; at > 0; at -= 3) {
    text.insert(static_cast<std::size_t>(at), ",");
  }
  return text;
}

// Returns what a cell tests, as the file of known failures names it; empty if its target is not on
// this machine, as it may be when shards are merged.
std::string subject_of_cell(const CampaignCell& cell) {
  try {
    const TestPlan plan = plan_for(without_swarm(request_of(cell.options)));
    return subject_of(plan.target, plan.workload);
  } catch (const UsageError&) {
    return {};
  }
}

}  // namespace

CampaignProgress::CampaignProgress(std::size_t planned, std::size_t done_before,
                                   std::optional<double> time)
    : planned_(planned), before_(done_before), time_(time) {}

void CampaignProgress::see(const RunRecord& record) {
  ++done_;
  count_failure(record);
}

void CampaignProgress::count_failure(const RunRecord& record) {
  if (record.is_new_failure()) ++invalid_;
  if (record.verdict == Verdict::unknown) ++unknown_;
}

std::string CampaignProgress::text() const {
  if (sweep_) return fmt::format("{}  invalid {}  unknown {}", sweep_(), invalid_, unknown_);
  const double a_second = static_cast<double>(done_) / seconds();
  const std::string runs = planned_ == 0 ? counted(before_ + done_, "run")
                                         : fmt::format("{} of {} runs", before_ + done_, planned_);
  std::string line =
      fmt::format("{}  {:.1f} runs/s  invalid {}  unknown {}", runs, a_second, invalid_, unknown_);
  if (time_) {
    line += fmt::format("  {:.0f} s left", std::max(0.0, *time_ + installing_ - seconds()));
  } else if (done_ > 0 && planned_ > 0) {
    line += fmt::format("  about {:.0f} s left",
                        static_cast<double>(planned_ - before_ - done_) / a_second);
  }
  return line;
}

void print_heading(const Campaign& campaign, const RunnerOptions& runner,
                   std::optional<Duration> time, std::optional<Duration> cpu,
                   std::size_t done_before) {
  const bool is_counted = !campaign.timed && campaign.sweep_hash.empty();
  const std::size_t planned = is_counted ? campaign.runs().size() : 0;
  fmt::print("{}", campaign.name());
  if (campaign.is_only_sweep) {
    fmt::print(": {}", campaign.cells.front().name);
  } else if (campaign.cells.size() > 1) {
    fmt::print(": {} combinations of options", campaign.cells.size());
  }
  if (time) fmt::print(" for {} s", seconds_text(*time));
  if (cpu) fmt::print(" {} {} s of CPU", time ? "or" : "for", seconds_text(*cpu));
  if (!campaign.timed && !campaign.is_only_sweep)
    fmt::print(" with {}", counted(campaign.seeds.size(), "seed"));
  if (campaign.shard.count > 1) {
    fmt::print(", shard {}{}", to_string(campaign.shard),
               !is_counted ? "" : ": " + counted(planned, "run"));
  }
  fmt::print(", {} at a time\n  directory {}\n", runner.jobs, runner.results);
  const auto some_have = [&campaign](const char* word) {
    return std::ranges::any_of(campaign.cells, [word](const CampaignCell& cell) {
      return fmt::format("{} ", cell.name).find(word) != std::string::npos;
    });
  };
  if (some_have(" swarm ")) fmt::print("  swarm     faults and load are random, by the seed\n");
  if (some_have(" random ")) fmt::print("  random    faults are random, by the seed\n");
  if (!campaign.sweep_hash.empty())
    fmt::print(
        "  sweep     each scenario is played once, and then in cases: each of them adds\n"
        "            a fault at one system call or message\n");
  print_left_out(campaign);
  if (done_before == 0) return;
  fmt::print(
      "  continued {} {} done before\n",
      is_counted ? fmt::format("{} of {} runs", done_before, planned) : counted(done_before, "run"),
      done_before == 1 ? "was" : "were");
}

// The story of a failure tells its fault in words.
std::string brief_name_of(const RunRecord& record) {
  if (!record.swept || record.swept->number == 0 || record.last_strikes.empty())
    return record.name();
  return printable(fmt::format("case {} ({}{} with one more fault)", record.swept->number,
                               record.swept->is_gentle ? "the gentler " : "",
                               record.swept->scenario));
}

void print_failure(const Campaign& campaign, const RunRecord& record, bool is_verbose) {
  const std::string reason = failure_text(record);
  const bool is_exact = is_verbose || campaign.is_only_sweep;
  fmt::print("{}{}: {}\n", is_exact ? record.name() : brief_name_of(record),
             is_exact || campaign.cells.size() > 1 ? ", " + campaign.cells[record.cell].name : "",
             record.verdict == Verdict::valid          ? "REQUIREMENT NOT MET: " + reason
             : record.passes() && !record.is_ignored() ? "known failure: " + reason
                                                       : verdict_line(record.verdict, reason));
  std::set<std::pair<std::string, std::string>> shown;  // Several nodes may have one finding.
  for (const FailureSign& sign : signs_of(record.failures)) {
    for (const std::string& name : sign.failure.known_bugs) {
      if (!shown.emplace(sign.failure.kind, name).second) continue;
      fmt::print("  bug      the finding {} may be {}\n", printable(sign.failure.kind),
                 printable(name));
    }
  }
  for (const std::string& line : record.last_strikes)
    fmt::print("  fault    {}\n", printable(line));
  if (!record.kept.empty()) fmt::print("  run      {}\n", record.kept);
  fmt::print("  repeat   {}\n", own_command(record.repeat));
}

void print_json(const Campaign& campaign, const RunRecord& record) {
  Json json = to_json(record);
  json["cell"] = campaign.cells[record.cell].name;
  if (record.is_known_failure) json["known-failure"] = true;
  fmt::print("{}\n", dump_line(json));
}

void print_table(const CampaignSummary& summary) {
  std::size_t width = std::string_view("combination").size();
  for (const CellSummary& cell : summary.cells) width = std::max(width, cell.name.size());
  const auto row = [&](const std::string& name, const RunCounts& counts) {
    fmt::print("{:<{}} {:>8} {:>8} {:>8} {:>8} {:>14} {:>10.1f}\n", name, width,
               counts.runs() + counts.unplayed, counts.valid, counts.invalid,
               counts.unknown + counts.unplayed, thousands(counts.ops), counts.seconds);
  };
  fmt::print("\n{:<{}} {:>8} {:>8} {:>8} {:>8} {:>14} {:>10}\n", "combination", width, "runs",
             "valid", "invalid", "unknown", "ops", "seconds");
  for (const CellSummary& cell : summary.cells) {
    row(cell.name, cell.counts);
    print_seeds("invalid", cell.invalid);
    print_seeds("unknown", cell.unknown);
    if (cell.counts.unplayed > 0) {
      fmt::print("    unknown  {} of the sweep could not be played; that changes no verdict\n",
                 counted(cell.counts.unplayed, "run"));
    }
    print_seeds("known", cell.known);
    print_seeds("missing", cell.missing);
  }
  if (summary.cells.size() > 1) row("all", summary.total);
}

void print_totals(const CampaignSummary& summary) {
  if (const std::string faults = faults_text(summary.total); !faults.empty()) {
    fmt::print("\nfaults: {}\n", faults);
  }
  if (!summary.untried_faults.empty())
    fmt::print("  never tried: {}\n",
               printable(fmt::format("{}", fmt::join(summary.untried_faults, ", "))));
  print_calls(summary.total);
  print_situations(summary.total);
  fmt::print("{}", summary.total.rules.paragraph());
  print_goals(summary.total);
}

void print_sweep(const sweep::Coverage& coverage) {
  fmt::print("\nsweep\n");
  for (const auto& [heading, fact] : sweep_facts(coverage))
    fmt::print("  {:<10} {}\n", heading, printable(fact));
}

void print_causes(const CampaignSummary& summary) {
  constexpr std::size_t kMost = 20;
  if (summary.causes.empty()) return;
  fmt::print("\ncauses of failures\n");
  for (std::size_t i = 0; i < std::min(summary.causes.size(), kMost); ++i) {
    const FailureCause& cause = summary.causes[i];
    fmt::print("{:>6} {:<8} {}\n{:16}such as {}, {}\n", cause.runs, to_string(cause.verdict),
               cause.first.reason, "", cause.first.name(), cause.cell);
    for (const std::string& line : cause.also) fmt::print("{:16}also     {}\n", "", line);
    for (const std::string& line : cause.known_bug_lines())
      fmt::print("{:16}bug      {}\n", "", printable(line));
    for (const SharedTrait& trait : cause.shared)
      fmt::print("{:16}shared   {}\n", "", printable(trait.text()));
    if (!cause.first.kept.empty()) fmt::print("{:16}run      {}\n", "", cause.first.kept);
    const std::string repeat = own_command(cause.first.repeat);
    fmt::print("{:16}repeat   {}\n", "", shorter_replay(repeat, cause.first.kept).value_or(repeat));
  }
  if (summary.causes.size() > kMost) {
    fmt::print("  and {} more\n", summary.causes.size() - kMost);
  }
}

void print_conclusion(const CampaignSummary& summary) {
  fmt::print("\n{}\n", conclusion(summary));
  for (const BrokenInRuns& broken : summary.broken) {
    fmt::print("REQUIREMENT NOT MET: {} in {}; {} with seed {}, {}\n", broken.requirement,
               counted(broken.runs, "run"), broken.measured, broken.seed, broken.cell);
  }
}

void print_left_out(const Campaign& campaign) {
  for (const LeftOutCell& cell : campaign.left_out) {
    fmt::print("  left out  {}: {}\n", cell.name, cell.why);
  }
}

bool FailurePrinter::is_wanted(const RunRecord& record) {
  if (record.verdict == Verdict::valid && record.passes()) return false;
  std::vector<std::string> kinds;
  for (const FailureSign& sign : signs_of(record.failures)) kinds.push_back(sign.key);
  for (const BrokenRequirement& broken : record.broken) kinds.push_back(broken.requirement);
  if (kinds.empty())
    kinds = {record.failures.doubt.empty() ? record.reason : record.failures.doubt};
  bool is_new = false;
  for (const std::string& kind : kinds) is_new |= seen_.emplace(record.cell, kind).second;
  return is_new || prints_all_;
}

void FailurePrinter::print(const Campaign& campaign, const std::vector<RunRecord>& records) {
  for (const RunRecord& record : records) {
    if (is_wanted(record)) print_failure(campaign, record, prints_all_);
  }
}

void print_summary_json(const Campaign& campaign, const CampaignSummary& summary, Json extra) {
  extra.update(to_json(summary));
  Json& left_out = extra["left-out"] = Json::array();
  for (const LeftOutCell& cell : campaign.left_out) {
    left_out.push_back({{"cell", cell.name}, {"reason", cell.why}});
  }
  fmt::print("{}\n", dump_line({{"summary", std::move(extra)}}));
}

void print_accepted(AcceptedFailures& accepted, const Campaign& campaign,
                    const std::vector<RunRecord>& records, std::FILE* out) {
  std::vector<std::string> subjects;
  for (const CampaignCell& cell : campaign.cells) subjects.push_back(subject_of_cell(cell));
  std::vector<std::string> fresh;
  for (const RunRecord& record : records) {
    for (const std::string& line : accepted.known().unknown_among(record.failures).lines()) {
      if (std::ranges::count(fresh, line) == 0) fresh.push_back(line);
    }
    std::string subject = subjects[record.cell];
    if (subject.empty()) continue;
    if (const auto drawn = record.dimensions.find("workload"); drawn != record.dimensions.end()) {
      subject = subject_of(subject.substr(0, subject.rfind(' ')), drawn->second);
    }
    accepted.accept(subject, record.verdict, record.failures);
  }
  accepted.print_new(fresh, out);
  accepted.print_absent(out);
}

void print_tried_values(const std::vector<RunRecord>& records) {
  const std::map<std::string, std::string> texts = tried_values(records);
  if (!texts.empty()) fmt::print("\nvalues that were tried (runs)\n");
  for (const auto& [name, text] : texts) fmt::print("  {:<19} {}\n", name, text);
}

void write_campaign_files(const ResultFiles& files, const Campaign& campaign,
                          const std::vector<RunRecord>& records) {
  if (!files.wanted()) return;
  files.write_texts(junit_of(campaign, records), markdown_of(campaign, records));
}

}  // namespace faultline::cli
