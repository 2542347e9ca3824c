faultline_test(registry_test LABEL unit SOURCES
  plan_defaults_test.cpp
  registry_test.cpp
  repeat_test.cpp
  scenario_options_test.cpp
  LINK faultline_cli)
