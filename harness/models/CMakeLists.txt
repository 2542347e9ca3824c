# Reports need the answers that some evidence has kept, and never a program.
faultline_library(faultline_models COLD SOURCES
  accepted_steps.cpp
  bound_model.cpp
  growth.cpp
  own_checker.cpp
  own_model.cpp
  small_machine.cpp
  LINK faultline_checkers faultline_json)

faultline_library(faultline_model_programs COLD SOURCES
  program_lines.cpp
  LINK faultline_environments faultline_models)
