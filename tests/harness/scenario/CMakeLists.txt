faultline_test(scenario_test CORE LABEL unit TIMEOUT 180 SOURCES
  cast_test.cpp
  message_steps_test.cpp
  player_test.cpp
  random_run_test.cpp
  reader_test.cpp
  stage_test.cpp
  stories_test.cpp
  walk_test.cpp
  LINK faultline_cli)
