faultline_library(faultline_run SOURCES
  assertion_line.cpp
  assertion_log.cpp
  assertion_reader.cpp
  assertion_watch.cpp
  assertions.cpp
  back_off_wait.cpp
  cluster_watch.cpp
  controller.cpp
  crossroads.cpp
  fresh_keys.cpp
  health_wait.cpp
  hold_ops.cpp
  interpreter.cpp
  key_reader.cpp
  machine_watch.cpp
  own_ops/cluster_waits.cpp
  own_ops/comparison.cpp
  own_ops/event_wait.cpp
  own_ops/handover.cpp
  own_ops/own_ops.cpp
  own_ops/ready_wait.cpp
  point_coverage.cpp
  quiet_periods.cpp
  run_coverage.cpp
  schedule.cpp
  traps.cpp
  LINK faultline_generators faultline_plan)
