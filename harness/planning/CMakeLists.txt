# What a test of Raft in the simulator needs, which is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_planning COLD SOURCES
  assembly.cpp
  machine_options.cpp
  plan_defaults.cpp
  pool.cpp
  repeat_arguments.cpp
  request_checks.cpp
  scenario_obstacles.cpp
  scenario_plans.cpp
  survival_pool.cpp
  upgrade_plans.cpp
  virtual_options.cpp
  walk_plans.cpp
  LINK faultline_registry)

faultline_library(faultline_full_planning COLD SOURCES
  command_plans.cpp
  maelstrom_plans.cpp
  LINK faultline_planning faultline_full_registry)
