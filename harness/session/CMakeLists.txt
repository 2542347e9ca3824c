# What `faultline test` needs in the simulator is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_session COLD SOURCES
  assertions/assertion_check.cpp
  assertions/properties.cpp
  crashes/crash_check.cpp
  crashes/crash_form.cpp
  crashes/crash_log.cpp
  facts/drawable_history.cpp
  facts/old_results.cpp
  facts/readable_facts.cpp
  facts/run_diagram.cpp
  facts/run_facts.cpp
  facts/run_report.cpp
  full_paths.cpp
  interruption.cpp
  judge.cpp
  judgement/client_faults.cpp
  judgement/client_nodes.cpp
  judgement/doubtful_failures.cpp
  judgement/failures.cpp
  judgement/injected_faults.cpp
  judgement/missed_faults.cpp
  judgement/node_deaths.cpp
  judgement/performance.cpp
  judgement/run_check.cpp
  judgement/slow_start.cpp
  judgement/standstill.cpp
  judgement/target_file.cpp
  judgement/unknown_leader.cpp
  judgement/upgrades.cpp
  kept_data.cpp
  progress.cpp
  repeat_arguments.cpp
  report_json.cpp
  run_events.cpp
  schedule_file.cpp
  scratch_folder.cpp
  single_run.cpp
  standard_output.cpp
  version.cpp
  LINK faultline_registry faultline_report faultline_store faultline_verdict)
target_compile_definitions(faultline_session PUBLIC FAULTLINE_VERSION="${PROJECT_VERSION}")

if(TARGET faultline_virtual)
  set(virtual installed_before.cpp virtual_recording.cpp)
else()
  set(virtual no_virtual_recording.cpp)
endif()

# The rest: stored runs, and tests in virtual time.
faultline_library(faultline_recordings COLD SOURCES
  recorded_run.cpp
  regression_search.cpp
  shrink_beginnings.cpp
  shrink_oracle.cpp
  virtual_stop.cpp
  worker_pool.cpp
  ${virtual}
  LINK faultline_session faultline_import faultline_environments
    $<TARGET_NAME_IF_EXISTS:faultline_virtual>)
