// The commands of the program: each has a file that adds it. Commands throw the errors of
// harness/core/errors.hpp.
#pragma once

#include "harness/cli/command.hpp"

namespace faultline::cli {

void add_test_command(Command& program);
void add_campaign_command(Command& program);
void add_sweep_command(Command& program);
void add_campaign_merge_command(Command& campaign);
void add_check_command(Command& program);
void add_analyze_command(Command& program);
void add_replay_command(Command& program);
void add_explain_command(Command& program);
void add_shrink_command(Command& program);
void add_debug_command(Command& program);
void add_diagram_command(Command& program);
void add_messages_command(Command& program);
void add_report_command(Command& program);
void add_convert_command(Command& program);
void add_export_command(Command& program);
void add_verify_command(Command& program);
void add_serve_command(Command& program);
void add_list_command(Command& program);
void add_run_command(Command& program);
void add_maelstrom_command(Command& program);
void add_manual_command(Command& program);
void add_completion_command(Command& program);
void add_doctor_command(Command& program);
void add_new_target_command(Command& program);
void add_node_command(Command& program);
void add_guardian_command(Command& program);            // internal: of --env local
void add_restore_containers_command(Command& program);  // internal: of --env containers
void add_record_command(Command& program);              // internal: of --env virtual
void add_job_trial_command(Command& program);           // internal: of --compose
void add_trial_command(Command& program);               // internal: of doctor

}  // namespace faultline::cli
