# What `faultline test` needs in the simulator is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_session COLD SOURCES
  bug_matches.cpp
  checked_known_bugs.cpp
  checkpoints.cpp
  cpu_time.cpp
  event_log.cpp
  events/log_lines.cpp
  events/repeated_lines.cpp
  events/trace_messages.cpp
  facts/drawable_history.cpp
  facts/old_results.cpp
  facts/readable_facts.cpp
  facts/run_diagram.cpp
  facts/run_cause.cpp
  facts/run_facts.cpp
  facts/run_focus.cpp
  facts/run_report.cpp
  full_paths.cpp
  halt.cpp
  interruption.cpp
  judge.cpp
  client_nodes.cpp
  kept_data.cpp
  performance.cpp
  progress.cpp
  repeat_arguments.cpp
  report_json.cpp
  run_check.cpp
  run_events.cpp
  run_points.cpp
  scenario_file.cpp
  schedule_file.cpp
  scratch_folder.cpp
  single_run.cpp
  standard_output.cpp
  stop_point.cpp
  stored_target.cpp
  story/fault_words.cpp
  story/finding_words.cpp
  story/run_story.cpp
  story/timeline.cpp
  version.cpp
  LINK faultline_registry faultline_report faultline_store faultline_verdict)
target_compile_definitions(faultline_session PUBLIC FAULTLINE_VERSION="${PROJECT_VERSION}")

if(TARGET faultline_virtual)
  set(virtual installed_before.cpp job_trial.cpp virtual_recording.cpp)
else()
  set(virtual no_virtual_recording.cpp)
endif()

# The rest: stored runs, and tests in virtual time.
faultline_library(faultline_recordings COLD SOURCES
  exported_runs.cpp
  recorded_run.cpp
  repetition.cpp
  restored_run.cpp
  run_changes.cpp
  traced_run.cpp
  virtual_stop.cpp
  ${virtual}
  LINK faultline_session faultline_full_registry faultline_import faultline_environments
    $<TARGET_NAME_IF_EXISTS:faultline_virtual>)
