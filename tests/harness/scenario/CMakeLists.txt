faultline_test(scenario_test CORE LABEL unit SOURCES
  player_test.cpp
  random_run_test.cpp
  reader_test.cpp
  LINK faultline_cli)
