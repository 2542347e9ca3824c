faultline_test(search_test LABEL unit SOURCES
  campaign_test.cpp
  coverage_test.cpp
  shares_test.cpp
  explain_test.cpp
  failure_causes_test.cpp
  guide_test.cpp
  regression_test.cpp
  runner_test.cpp
  shrink_oracle_test.cpp
  shrink_steps_test.cpp
  shrink_test.cpp
  shrink_trials_test.cpp
  sources_test.cpp
  steering_test.cpp
  step_edits_test.cpp step_notes_test.cpp
  step_shrinking_test.cpp
  sweep_budget_test.cpp
  sweep_test.cpp
  LINK faultline_cli)
# A program of its own: tests of whole runs handle signals, and its workers would inherit that.
faultline_test(worker_pool_test LABEL unit SOURCES worker_pool_test.cpp LINK faultline_cli)
