# The scenarios that ship are compiled in, as a table of their paths and texts.
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */*.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
set(rows "")
foreach(file IN LISTS files)
  file(READ ${file} text)
  cmake_path(GET file PARENT_PATH folder)
  cmake_path(GET file STEM name)
  string(APPEND rows "{\"${folder}\", \"${name}\", R\"~yaml~(${text})~yaml~\"},\n")
endforeach()
file(CONFIGURE OUTPUT shipped_files.cpp @ONLY CONTENT [[
#include "harness/scenario/shipped_files.hpp"
std::span<const faultline::scenario::ShippedFile> faultline::scenario::shipped_files() {
  static constexpr ShippedFile kFiles[] = {@rows@};
  return kFiles;
}
]])

faultline_library(faultline_scenario COLD SOURCES
  call_arguments.cpp
  language.cpp
  player/cast.cpp
  player/client_steps.cpp
  player/election_steps.cpp
  player/fault_steps.cpp
  player/load.cpp
  player/message_log.cpp
  player/message_rules.cpp
  player/message_steps.cpp
  player/nemesis_steps.cpp
  player/player.cpp
  player/stage.cpp
  player/trap_steps.cpp
  player/wait_steps.cpp
  random/bursts.cpp
  random/fault_timing.cpp
  random/idle_load.cpp
  random/random_run.cpp
  random/single_faults.cpp
  random/slow_starts.cpp
  random/walk.cpp
  random/walk_rules.cpp
  scenario.cpp
  scenario_reader.cpp
  scripted_run.cpp
  step_checks.cpp
  survey.cpp
  verb.cpp
  LINK faultline_checkers faultline_run faultline_yaml)
target_sources(faultline_scenario PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/shipped_files.cpp)
