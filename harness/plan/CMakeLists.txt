faultline_library(faultline_plan COLD SOURCES
  branch.cpp
  draw.cpp
  environment_traits.cpp
  failure_rate.cpp
  flag_values.cpp
  odds.cpp
  option_readers.cpp
  options.cpp
  plan.cpp
  request.cpp
  requirement.cpp
  spellings.cpp
  steps.cpp
  LINK faultline_core)
