faultline_test(core_test LABEL unit SOURCES
  all_of_test.cpp
  base64_test.cpp
  context_test.cpp
  environment_switch_test.cpp
  exit_status_test.cpp
  fault_text_test.cpp
  faults/cluster_state_test.cpp
  link_fault_test.cpp
  log_event_test.cpp
  lost_answer_test.cpp
  marks_test.cpp
  nemesis_op_test.cpp
  once_test.cpp
  op_text_test.cpp
  own_command_test.cpp
  point_test.cpp
  protocol/message_filter_test.cpp
  protocol/protocol_check_test.cpp
  quantile_test.cpp
  deadline_watch_test.cpp
  real_clock_test.cpp
  rng_test.cpp
  seams_test.cpp
  time_text_test.cpp
  vocabulary_test.cpp
  LINK faultline_core)
