faultline_test(run_test CORE LABEL unit SOURCES
  ../../nemeses/recording.cpp
  assertion_log_test.cpp
  branch_test.cpp
  bursts_test.cpp
  cluster_watch_test.cpp
  controller_test.cpp
  dimensions_test.cpp
  fault_timing_test.cpp
  fresh_keys_test.cpp
  health_wait_test.cpp
  interpreter_test.cpp
  interrupted_run_test.cpp
  machine_watch_test.cpp
  options_test.cpp
  own_ops/comparison_test.cpp
  own_ops/event_wait_test.cpp
  own_ops/handover_test.cpp
  own_ops/polling_test.cpp
  plan_test.cpp
  requirement_test.cpp
  schedule_test.cpp
  slow_starts_test.cpp
  draw_test.cpp
  LINK faultline_cli)
faultline_test(run_property_test CORE LABEL property SOURCES
  determinism_test.cpp
  promises_test.cpp
  LINK faultline_cli)
