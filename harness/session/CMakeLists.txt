# What `faultline test` needs in the simulator is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_session COLD SOURCES
  checkpoints.cpp
  cpu_time.cpp
  failing_calls_file.cpp
  halt.cpp
  installed_before.cpp
  judge.cpp
  kept_data.cpp
  look_out.cpp
  performance.cpp
  progress.cpp
  run_check.cpp
  second_run.cpp
  single_run.cpp
  stop_point.cpp
  twin_file.cpp
  LINK faultline_known_bugs faultline_report)

if(TARGET faultline_virtual)
  set(virtual job_trial.cpp twin_runs.cpp virtual_recording.cpp)
else()
  set(virtual no_virtual_recording.cpp ../environments/virtual/code/program_file.cpp)
endif()

# The rest: repetitions of stored runs, other people's histories, and tests in virtual time.
faultline_library(faultline_sessions COLD SOURCES
  check_workloads.cpp
  repetition.cpp
  traced_run.cpp
  virtual_stop.cpp
  ${virtual}
  LINK faultline_session faultline_recordings faultline_import_judgement faultline_twin)
