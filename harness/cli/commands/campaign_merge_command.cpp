// faultline campaign merge: the results of several shards put together.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/cli/campaign/campaign_report.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/outcome.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/search/campaign/campaign_points.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/campaign_sweeps.hpp"
#include "harness/search/campaign/pages/campaign_page.hpp"

namespace faultline::cli {
namespace {

struct MergeOptions {
  std::vector<std::string> directories;
  std::optional<std::string> html;
  ResultFileOptions files;
  bool any_build = false;
  bool json = false;
  std::optional<std::string> known_failures;
};

// "seed 4, raft register kill: 2 times; invalid and valid"
std::vector<std::string> doubled_runs(const Merged& merged) {
  std::vector<std::string> lines;
  for (const RunRecord& again : merged.doubled) {
    const auto first =
        std::find_if(merged.records.begin(), merged.records.end(),
                     [&](const RunRecord& record) { return record.number == again.number; });
    const bool same = first->verdict == again.verdict;
    lines.push_back(fmt::format("{}, {}: {}{}", again.name(),
                                merged.campaign.cells[again.cell].name, to_string(first->verdict),
                                same ? "" : fmt::format(" and {}", to_string(again.verdict))));
  }
  return lines;
}

// Shards of which nothing is there at all.
std::vector<std::string> missing_shards(const Merged& merged) {
  std::vector<std::string> missing;
  const int count = merged.shards.front().count;
  for (int index = 0; index < count; ++index) {
    const Shard shard{index, count};
    const auto& shards = merged.shards;
    if (std::find(shards.begin(), shards.end(), shard) == shards.end()) {
      missing.push_back(to_string(shard));
    }
  }
  return missing;
}

void print_merged(const Merged& merged, const CampaignSummary& summary, std::size_t places) {
  constexpr std::size_t kMostLines = 20;
  const auto missing = missing_shards(merged);
  const auto doubled = doubled_runs(merged);
  fmt::print("merged: {}\n", counted(places, "journal"));
  if (!missing.empty()) fmt::print("  missing  shards {}\n", fmt::join(missing, ", "));
  if (merged.builds.size() > 1) {
    fmt::print("  builds   {}: a seed may mean another test in each\n",
               fmt::join(merged.builds, ", "));
  }
  print_left_out(merged.campaign);
  for (std::size_t i = 0; i < std::min(doubled.size(), kMostLines); ++i) {
    fmt::print("  doubled  {}\n", doubled[i]);
  }
  if (doubled.size() > kMostLines) {
    fmt::print("  doubled  {} more\n", doubled.size() - kMostLines);
  }
  print_failures(merged.campaign, merged.records);
  print_table(summary);
  print_tried_values(merged.records);
  summary.swept ? print_sweep(*summary.swept) : print_points(merged.points);
  print_causes(summary);
  print_conclusion(summary);
}

Outcome merge_shards(const MergeOptions& options, const ResultFiles& files) {
  std::vector<ShardJournal> journals;
  for (const std::string& directory : options.directories) {
    journals.push_back(read_campaign(directory));
  }
  AcceptedFailures accepted(options.known_failures);
  Merged merged = require<UsageError>(
      merge(std::move(journals), options.any_build ? Builds::any : Builds::same));
  const std::string other =
      options.any_build ? ""
                        : difference_of_programs(options.directories, merged.campaign.cells.size());
  if (!other.empty()) {
    throw UsageError(
        fmt::format("the shards have tested different programs: {}; pass --allow-different-builds "
                    "to merge them anyway",
                    printable(other)));
  }
  mark_known(accepted.known(), merged.records);
  const CampaignSummary summary = summarise(merged.campaign, merged.records);
  write_campaign_files(files, merged.campaign, merged.records);
  if (options.html) {
    const std::string why =
        write_campaign_page({merged.campaign, merged.records, "", merged.points}, *options.html);
    if (!why.empty()) throw SystemError(why);
  }
  if (options.json) {
    for (const RunRecord& record : merged.records) print_json(merged.campaign, record);
    print_summary_json(merged.campaign, summary,
                       {{"missing-shards", missing_shards(merged)},
                        {"doubled", doubled_runs(merged)},
                        {"builds", merged.builds}});
  } else {
    print_merged(merged, summary, options.directories.size());
    if (options.html) fmt::print("  report   {}\n", *options.html);
    files.print_places();
  }
  print_accepted(accepted, merged.campaign, merged.records, options.json ? stderr : stdout);
  return {summary.total.verdict(), summary.broken.empty()};
}

}  // namespace

void add_campaign_merge_command(Command& campaign) {
  auto options = std::make_shared<MergeOptions>();
  Command& command = campaign.add_command("merge", "Put the results of several shards together");
  command.examples = {{campaign.name + " merge shard-0 shard-1 --html report.html",
                       "of two machines, with one report"}};
  command.add_value("directories", options->directories, "DIR", "directories of the shards")
      .required = true;
  command.add_value("--html", options->html, "FILE", "write an HTML report of all shards together");
  options->files.add_to(command);
  add_known_failures_option(options->known_failures, command);
  command.add_flag("--allow-different-builds", options->any_build,
                   "accept shards of different builds of faultline or of the tested programs");
  command.add_flag("--json", options->json, "print one line of JSON per run, then a summary")
      .group = kOutputOptions;
  command.run = [options, &campaign] {
    const ResultFiles files("faultline " + campaign.name + " merge", options->files);
    const auto merge = [&] {
      if (options->html) require_place_of_report(*options->html);
      return merge_shards(*options, files);
    };
    return files.watch(merge).exit_code();
  };
}

}  // namespace faultline::cli
