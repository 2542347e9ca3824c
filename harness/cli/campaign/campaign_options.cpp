#include "harness/cli/campaign/campaign_options.hpp"

#include <fmt/format.h>

#include "harness/core/errors.hpp"
#include "harness/search/records/fresh_seeds.hpp"

namespace faultline::cli {

void CampaignOptions::add_to(Command& command) {
  command.add_value(
      "--for", time, "TIME",
      "keep starting runs for this long, such as 90s, 10m or 1h; a campaign then needs no --seeds");
  command.add_value("--cpu", cpu, "TIME",
                    "like --for, but until the runs have used this much CPU time, "
                    "including those before it was resumed");
  command.add_value("--shard", shard, "I/N",
                    "do only part I of N, counted from 0, to share the work among machines");
  command.add_value("--shared", shared, "DIR",
                    "store this shard in a folder that all shards see; they then play each "
                    "scenario only once, and the last one merges the results");
  command.add_flag("--only-surveys", only_surveys,
                   "with --shared, only play the scenarios that the shards will sweep");
  job.add_to(command);
  command.add_value("--dir", directory, "DIR",
                    "the search's directory; an existing search there is continued (default: "
                    "a new directory)");
  command.add_value("--results", results, "DIR",
                    "without --dir, the search is stored in a new directory in DIR/campaigns");
  search.add_to(command);
  files.add_to(command);
  coverage.add_to(command);
  add_known_failures_option(known_failures, command);
  command.add_value(
      "--run-limit", run_limit, "SECONDS",
      "time limit for each run; a run that exceeds it is unknown (default: no limit)");
  command.add_flag(
      "--keep-going", keep_going,
      "do not stop at the first invalid run; random runs steer away from frequent failures");
  command.add_flag("--no-shrink", no_shrink,
                   "use the whole budget for the search, and make no short tests of its failures");
  command.add_flag("--keep-all", keep_all, "store valid runs, too");
  command.add_flag("--json", json, "print one line of JSON per run, then a summary").group =
      kOutputOptions;
  command
      .add_flag("--verbose", verbose,
                "print every run that fails; a campaign also ends with all of its tables")
      .group = kOutputOptions;
  flags.add_to(command);
}

void CampaignOptions::check(const Command& command) const {
  job.check(command);
  if (shared && directory) throw UsageError("--shared: it cannot be given with --dir");
  if (only_surveys && !shared) throw UsageError("--only-surveys: it needs --shared");
}

void CampaignOptions::draw_seeds(Command& command, std::uint64_t count) {
  check(command);
  if (!shared && command.find_option("--shard")->count > 0) {
    throw UsageError(
        "--seed random: each shard would draw other seeds; add --shared, or give numbers");
  }
  const std::uint64_t first = draw_fresh_seed(job.system ? std::nullopt
                                              : shared   ? shared
                                                         : directory);
  seeds = count == 1 ? std::to_string(first) : fmt::format("{}-{}", first, first + count - 1);
  has_fresh_seeds = true;
  const std::string flag = count == 1 || job.system == "github" ? "--seed" : "--seeds";
  for (Option& option : command.options) {
    if (option.name == "--seed" || option.name == "--seeds")
      option.count = option.name == flag ? 1 : 0;
  }
  auto& seed = *std::get<std::optional<std::string>*>(command.find_option("--seed")->variable);
  seed = job.system == "github" ? "random" : count == 1 ? std::optional(seeds) : std::nullopt;
  if (job.system == "github") return;
  fmt::print(json || job.system ? stderr : stdout,
             "fresh seeds were drawn; to repeat this search, pass {} {}\n", flag, seeds);
}

}  // namespace faultline::cli
