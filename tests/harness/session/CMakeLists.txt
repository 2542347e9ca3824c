faultline_test(session_test LABEL unit SOURCES
  explain_test.cpp
  performance_test.cpp
  progress_test.cpp
  run_events_test.cpp
  run_focus_test.cpp
  shrink_oracle_test.cpp
  shrink_trials_test.cpp
  stored_target_test.cpp
  LINK faultline_cli)
# A program of its own: tests of whole runs handle signals, and its workers would inherit that.
faultline_test(worker_pool_test LABEL unit SOURCES worker_pool_test.cpp LINK faultline_cli)
