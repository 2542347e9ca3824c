// The program `faultline`: what it can test, and its commands.
#include "harness/cli/commands.hpp"
#include "harness/cli/full_registry.hpp"
#include "harness/cli/program.hpp"

namespace faultline::cli {
namespace {

void add_commands(Command& program) {
  add_test_command(program);
  add_campaign_command(program);
  add_sweep_command(program);
  add_maelstrom_command(program);
  add_check_command(program);
  add_analyze_command(program);
  add_replay_command(program);
  add_shrink_command(program);
  add_explain_command(program);
  add_debug_command(program);
  add_diagram_command(program);
  add_messages_command(program);
  add_report_command(program);
  add_convert_command(program);
  add_export_command(program);
  add_verify_command(program);
  add_serve_command(program);
  add_list_command(program);
  add_run_command(program);
  add_new_target_command(program);
  add_doctor_command(program);
  add_manual_command(program);
  add_completion_command(program);
  add_node_command(program);
  add_guardian_command(program);
  add_restore_containers_command(program);
  add_record_command(program);
  add_job_trial_command(program);
  add_trial_command(program);
}

}  // namespace
}  // namespace faultline::cli

int main(int argc, char** argv) {
  using namespace faultline::cli;
  return run_program(argc, argv, full_registry(), add_commands);
}
