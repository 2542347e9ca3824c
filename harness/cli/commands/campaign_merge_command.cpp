// faultline campaign merge: the results of several shards put together.
#include <memory>

#include "harness/cli/campaign/campaign_merge.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/search_options.hpp"
#include "harness/report/content/facts/run_report.hpp"

namespace faultline::cli {

void add_campaign_merge_command(Command& campaign) {
  auto options = std::make_shared<MergeOptions>();
  auto file_options = std::make_shared<ResultFileOptions>();
  auto coverage = std::make_shared<CoverageOptions>();
  Command& command = campaign.add_command("merge", "Put the results of several shards together");
  command.examples = {{campaign.name + " merge shard-0 shard-1 --html report.html",
                       "of two machines, with one report"}};
  command.add_value("directories", options->directories, "DIR", "the shards, or a folder of them")
      .required = true;
  command.add_value("--html", options->html, "FILE", "write an HTML report of all shards together");
  command.add_value("--untried", options->untried, "FILE",
                    "write the name of each case of the sweep that no shard has tried");
  file_options->add_to(command);
  coverage->add_reports_to(command);
  command.add_flag("--verbose", options->verbose, "print every run that has failed, and all tables")
      .group = kOutputOptions;
  add_known_failures_option(options->known_failures, command);
  command.add_flag("--allow-different-builds", options->any_build,
                   "accept shards of different builds of faultline or of the tested programs");
  command.add_flag("--json", options->json, "print one line of JSON per run, then a summary")
      .group = kOutputOptions;
  command.run = [options, file_options, coverage, &campaign] {
    const ResultFiles files("faultline " + campaign.name + " merge", *file_options);
    const auto merge = [&] {
      if (options->html) require_place_of_report(*options->html);
      return merge_shards(*options, CodeCoverage(*coverage), files);
    };
    return files.watch(merge).exit_code();
  };
}

}  // namespace faultline::cli
