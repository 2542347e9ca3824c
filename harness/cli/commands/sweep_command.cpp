// faultline sweep: tries each fault at each point that some scenarios reach.
#include <memory>

#include "harness/cli/campaign/campaign_session.hpp"
#include "harness/cli/commands.hpp"

namespace faultline::cli {

void add_sweep_command(Command& program) {
  auto options = std::make_shared<CampaignOptions>();
  Command& command = program.add_command(
      "sweep", "Try each fault at each point that scenarios reach, and say how many are left");
  command.examples = {
      {"sweep --target etcd --cpu 10m", "crash etcd at its system calls, one after the other"},
      {"sweep --scenario restart-follower", "all cases of one scenario, on the built-in Raft"}};
  command.add_value("--scenario", options->scenario.emplace("all"), "SCENARIO",
                    "a file, a folder, a name from the catalogue, or all of the catalogue");
  options->add_to(command);
  command.common = {"--target", "--scenario", "--env",        "--set", "--nodes",
                    "--for",    "--cpu",      "--keep-going", "--dir", "--known-failures",
                    "--junit",  "--write-job"};
  for (Option& option : command.options) {
    if (option.name == "--for") option.doc = "keep starting runs for this long, such as 90s or 10m";
    if (option.name == "--env")
      option.doc = "where nodes run: virtual or sim (default: virtual; sim for built-in targets)";
    if (option.name == "--keep-going") option.doc = "do not stop at the first failure";
    for (const char* name :
         {"--nemesis", "--nemesis-interval", "--sequences", "--burst", "--swarm", "--branches",
          "--prefer", "--runs-per-start", "--survey", "--first-strike"}) {
      if (option.name == name)
        option.group = "";  // These are for other runs, so --help hides them.
    }
  }
  add_campaign_merge_command(command);
  command.run = [options, &command] {
    const ResultFiles files("faultline sweep", options->wanted_files());
    const auto sweep = [&] {
      if (command.find_option("--seed")->values() == std::vector<std::string>{"random"})
        options->draw_seeds(command, 1);
      options->request = options->flags.request().with_default(&TestPlan::seed, TestPlan().seed);
      if (!options->has_fresh_seeds) options->seeds = std::to_string(options->request.values.seed);
      return run_campaign(*options, command, files);
    };
    return files.watch(sweep);
  };
}

}  // namespace faultline::cli
