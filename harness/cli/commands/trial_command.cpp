// The internal commands that control a trial inside a virtual world.
#include <memory>

#include "harness/cli/commands.hpp"
#include "harness/doctor/virtual_trial.hpp"
#include "harness/session/job_trial.hpp"

namespace faultline::cli {

void add_trial_command(Command& program) {
  auto given = std::make_shared<TestPlan>();
  Command& command = program.add_command("trial", "");
  command.group = "";  // not in --help
  command.add_value("--target", given->target, "NAME", "the target to try").required = true;
  command.add_value("--set", given->settings, "NAME=VALUE", "a setting of that target");
  command.run = [given] {
    doctor::control_virtual_trial(*given);
    return 0;
  };
}

void add_job_trial_command(Command& program) {
  Command& command = program.add_command("job-trial", "");
  command.group = "";  // not in --help
  command.run = [] {
    control_job_trial();
    return 0;
  };
}

}  // namespace faultline::cli
