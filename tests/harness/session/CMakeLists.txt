faultline_test(session_test LABEL unit SOURCES
  performance_test.cpp
  progress_test.cpp
  second_run_test.cpp
  LINK faultline_cli)
