// faultline campaign: a matrix of tests with many seeds each, on all cores.
#include <fmt/format.h>

#include <memory>

#include "harness/cli/campaign/campaign_session.hpp"
#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"

namespace faultline::cli {
namespace {

void add_matrix_options(MatrixOptions& matrix, Command& command) {
  command.add_value("--targets", matrix.targets, "NAMES", "targets to try, separated by commas");
  command.add_value("--workloads", matrix.workloads, "NAMES",
                    "workloads to try, separated by commas");
  command.add_value(
      "--nemeses", matrix.nemeses, "MIXES",
      "combinations of faults to try, separated by semicolons: 'partition,kill;pause;none'");
  command.add_value("--bugs", matrix.bugs, "NAMES",
                    "bugs to try one by one, separated by commas; none: without a bug");
}

void choose_seeds(CampaignOptions& options, Command& command) {
  constexpr std::uint64_t kSeedsWithoutTime = 100;
  const Option& one_seed = *command.find_option("--seed");
  const std::size_t given = one_seed.count + command.find_option("--seeds")->count;
  if (given > 1) throw UsageError("--seed: it cannot be given with --seeds");
  const bool is_timed = options.time || options.cpu;
  if (one_seed.count > 0) options.seeds = one_seed.values().back();
  if (given == 0 && is_timed) options.seeds = fmt::format("1-{}", SeedSet::kMost);
  if (options.seeds == "random")
    options.draw_seeds(command, is_timed ? SeedSet::kMost : kSeedsWithoutTime);
  options.no_sweep |= (options.guided || given > 0) && !is_timed;
}

}  // namespace

void add_campaign_command(Command& program) {
  auto options = std::make_shared<CampaignOptions>();
  Command& command =
      program.add_command("campaign", "Search for bugs with many runs, on all cores");
  command.examples = {
      {"campaign --seeds 1-1000", "a thousand runs of the built-in Raft"},
      {"campaign --target etcd --env virtual --for 10m", "search a real system"},
      {"campaign isolated-leader --seeds 1-50", "search only within this scenario"}};
  command.common = {"--target",     "--env",      "--set",
                    "--for",        "--cpu",      "--seeds",
                    "--keep-going", "--dir",      "--known-failures",
                    "--junit",      "--write-job"};
  command.add_value("scenarios", options->matrix.scenarios, "SCENARIO",
                    "search only within these files, folders or names from the catalogue");
  command.add_former_name("--scenario", "scenarios");
  add_matrix_options(options->matrix, command);
  command.add_value("--seeds", options->seeds, "SEEDS",
                    "seeds for each combination: 1-1000, or 1-10,20, or random for fresh ones");
  command.add_flag("--no-sweep", options->no_sweep,
                   "do only random runs; in --env virtual a campaign also sweeps the catalogue, "
                   "unless --seeds is its only limit");
  command.add_flag("--guided", options->guided,
                   "guide the search by the nodes' assertions: repeat a run up to a rare outcome "
                   "or a moment close to a goal, then continue it differently (virtual only)");
  command.add_value("--corpus", options->corpus, "DIR",
                    "where --guided keeps the runs that it learns from; campaigns may share it "
                    "(default: corpus in the campaign's directory)");
  options->add_to(command);
  for (Option& option : command.options) {
    if (option.name == "--seed") option.group = "";  // --seeds stands in its place
  }
  add_campaign_merge_command(command);
  command.run = [options, &command] {
    const ResultFiles files("faultline campaign", options->wanted_files());
    return files.watch([&] {
      choose_seeds(*options, command);
      options->request = options->flags.request(option_set(&TestPlan::seed));
      return run_campaign(*options, command, files);
    });
  };
}

}  // namespace faultline::cli
