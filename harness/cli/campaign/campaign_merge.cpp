#include "harness/cli/campaign/campaign_merge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/cli/campaign/campaign_report.hpp"
#include "harness/cli/campaign/campaign_screen.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/campaign_sweeps.hpp"
#include "harness/search/campaign/pages/campaign_page.hpp"
#include "harness/store/atomic_file.hpp"

namespace faultline::cli {
namespace {

bool has_journal(const std::filesystem::path& directory) {
  std::error_code failed;
  return std::filesystem::file_size(directory / kCampaignFile, failed) > 0 && !failed;
}

// A volume has other entries besides the shards, such as lost+found. Leaving them out hides no
// failure, since a shard that is missing makes the verdict unknown.
std::vector<std::string> shards_among(const std::vector<std::string>& paths) {
  std::vector<std::string> shards;
  for (const std::string& path : paths) {
    std::error_code failed;
    if (has_journal(path) || !std::filesystem::exists(path, failed)) {
      if (!failed) shards.push_back(path);
      continue;
    }
    std::set<std::string> inside;
    for (std::filesystem::directory_iterator entry(path, failed), end; !failed && entry != end;
         entry.increment(failed)) {
      if (has_journal(entry->path())) inside.insert(entry->path());
    }
    shards.insert(shards.end(), inside.begin(), inside.end());
  }
  return shards.empty() ? paths : shards;
}

void print_untried(const std::vector<std::string>& cases, const std::optional<std::string>& file) {
  constexpr std::size_t kMaxLines = 5;
  for (std::size_t i = 0; i < std::min(cases.size(), kMaxLines); ++i)
    fmt::print("  untried  {}\n", cases[i]);
  if (cases.size() <= kMaxLines) return;
  fmt::print("  untried  {} more; {} names them all\n", cases.size() - kMaxLines,
             file.value_or("--untried FILE"));
}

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

std::vector<std::string> names_of_shards(const std::vector<Shard>& shards) {
  std::vector<std::string> names;
  names.reserve(shards.size());
  for (const Shard shard : shards) names.push_back(to_string(shard));
  return names;
}

void print_gaps(const Merged& merged, std::size_t places) {
  constexpr std::size_t kMostLines = 20;
  const auto missing = names_of_shards(merged.missing_shards());
  const auto doubled = doubled_runs(merged);
  fmt::print("merged: {}\n", counted(places, "journal"));
  if (!missing.empty()) fmt::print("  missing  shards {}\n", fmt::join(missing, ", "));
  if (!merged.unfinished.empty()) {
    fmt::print("  waiting  for shards {}, which have not finished\n",
               fmt::join(names_of_shards(merged.unfinished), ", "));
  }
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
}

coverage::SourceCoverage coverage_of_shards(const std::vector<std::string>& shards,
                                            bool is_wanted) {
  coverage::SourceCoverage all;
  for (const std::string& shard : shards) {
    const coverage::SourceCoverage its = require<UsageError>(coverage::read_coverage(shard));
    if (its.empty() && is_wanted) all.unmeasured.insert(shard + " has no coverage");
    all.add(its);
  }
  return all;
}

}  // namespace

RunCounts merge_shards(const MergeOptions& options, const CodeCoverage& code,
                       const ResultFiles& files) {
  const std::vector<std::string> shards = shards_among(options.directories);
  std::vector<ShardJournal> journals;
  journals.reserve(shards.size());
  for (const std::string& directory : shards) journals.push_back(read_campaign(directory));
  AcceptedFailures accepted(options.known_failures);
  Merged merged = require<UsageError>(
      merge(std::move(journals), options.any_build ? Builds::any : Builds::same));
  const std::string other =
      options.any_build ? "" : difference_of_programs(shards, merged.campaign.cells.size());
  if (!other.empty()) {
    throw UsageError(
        fmt::format("the shards have tested different programs: {}; pass --allow-different-builds "
                    "to merge them anyway",
                    printable(other)));
  }
  mark_known(accepted.known(), merged.records);
  const CampaignSummary summary = summarise(merged.campaign, merged.records);
  write_campaign_files(files, merged.campaign, merged.records);
  const CampaignState state{merged.campaign, merged.records, "", merged.points,
                            code.publish(coverage_of_shards(shards, code.is_wanted()), files)};
  const std::vector<std::string> untried = untried_cases(shards, merged);
  if (options.untried) {
    const char* const end = untried.empty() ? "" : "\n";
    require(replace_file(*options.untried, fmt::format("{}{}", fmt::join(untried, "\n"), end)));
  }
  if (options.html) {
    const std::string why = write_campaign_page(state, *options.html);
    if (!why.empty()) throw SystemError(why);
  }
  if (options.json) {
    for (const RunRecord& record : merged.records) print_json(merged.campaign, record);
    print_summary_json(merged.campaign, summary,
                       {{"missing-shards", names_of_shards(merged.missing_shards())},
                        {"unfinished-shards", names_of_shards(merged.unfinished)},
                        {"untried-cases", untried},
                        {"doubled", doubled_runs(merged)},
                        {"builds", merged.builds}});
  } else {
    print_gaps(merged, shards.size());
    print_untried(untried, options.untried);
    FailurePrinter(options.verbose).print(merged.campaign, merged.records);
    (options.verbose || merged.campaign.is_only_sweep ? print_details : print_screen)(state,
                                                                                      summary);
    print_conclusion(summary);
    if (options.html) fmt::print("  report   {}\n", *options.html);
    files.print_places();
    code.print_place(stdout);
  }
  print_accepted(accepted, merged.campaign, merged.records, options.json ? stderr : stdout);
  return summary.total;
}

}  // namespace faultline::cli
