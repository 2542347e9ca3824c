faultline_library(faultline_plan COLD SOURCES
  branch.cpp
  dimensions.cpp
  environment_traits.cpp
  failure_rate.cpp
  fault_mix.cpp
  flag_values.cpp
  odds.cpp
  options.cpp
  plan.cpp
  requirement.cpp
  steps.cpp
  swarm.cpp
  LINK faultline_core)
