# What `faultline test` needs in the simulator is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_test_files COLD SOURCES
  client_nodes.cpp
  failure_files.cpp
  full_paths.cpp
  scenario_file.cpp
  scenario_tests.cpp
  schedule_file.cpp
  scratch_folder.cpp
  stored_target.cpp
  test_files.cpp
  version.cpp
  LINK faultline_planning faultline_store faultline_verdict)
target_compile_definitions(faultline_test_files PUBLIC FAULTLINE_VERSION="${PROJECT_VERSION}")

faultline_library(faultline_recordings COLD SOURCES
  exported_runs.cpp
  history_difference.cpp
  recorded_run.cpp
  restored_run.cpp
  run_changes.cpp
  virtual_end.cpp
  LINK faultline_test_files faultline_full_planning faultline_import faultline_environments
    $<TARGET_NAME_IF_EXISTS:faultline_virtual>)
