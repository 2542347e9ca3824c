faultline_test(session_test LABEL unit SOURCES
  performance_test.cpp
  progress_test.cpp
  repeated_lines_test.cpp
  run_events_test.cpp
  run_focus_test.cpp
  run_story_test.cpp
  stored_target_test.cpp
  LINK faultline_cli)
