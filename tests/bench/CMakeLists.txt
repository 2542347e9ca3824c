# The search and the table of `./faultline bench finding`.
faultline_library(faultline_finding COLD SOURCES
  finding_search.cpp
  finding_table.cpp
  workers.cpp
  LINK faultline_cli)
faultline_test(finding_test LABEL unit SOURCES finding_test.cpp LINK faultline_finding)

# A target for goals.py and for the tests of guided campaigns; its folder is `backlog` here.
add_executable(backlog_server backlog/server.cpp)
target_compile_features(backlog_server PRIVATE cxx_std_20)
set_target_properties(backlog_server PROPERTIES
  OUTPUT_NAME server RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/backlog)
configure_file(backlog/target.json backlog/target.json COPYONLY)

# ctest does not run the benchmarks. They are built only by name or by the target `benchmarks`, and
# the tests do not need their libraries.
find_package(benchmark QUIET)
find_package(CLI11 QUIET)
if(NOT benchmark_FOUND OR NOT CLI11_FOUND)
  message(STATUS "There are no benchmarks, since they need Google Benchmark and CLI11")
  return()
endif()
add_custom_target(benchmarks)

# faultline_benchmark(name SOURCES... LINK...)
function(faultline_benchmark name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_LINK} faultline_options)
  faultline_units(${name} 20)
  if(TARGET faultline_all_headers)
    target_precompile_headers(${name} REUSE_FROM faultline_all_headers)
  endif()
  add_dependencies(benchmarks ${name})
endfunction()

# The benchmarks of the program's parts are one program, since reading headers takes longest.
# Choose among them with --benchmark_filter.
faultline_benchmark(parts_bench SOURCES
  checker_bench.cpp
  generators_bench.cpp
  interpreter_bench.cpp
  online_bench.cpp
  raft_processes_bench.cpp
  recorder_bench.cpp
  store_bench.cpp
  switch_bench.cpp
  unique_bench.cpp
  ../checkers/closed_loop.cpp
  ../checkers/unique_histories.cpp
  LINK faultline_noop faultline_local_tests faultline_raft faultline_run faultline_import
    faultline_workloads benchmark::benchmark_main)

faultline_benchmark(line_client_bench SOURCES line_client_bench.cpp
  LINK faultline_local_tests faultline_folder)

# The tables of `./faultline bench`.
faultline_benchmark(frontier_bench SOURCES
  apart.cpp
  frontier.cpp
  frontier_cell.cpp
  frontier_collections.cpp
  frontier_corpus.cpp
  frontier_grid.cpp
  ../checkers/closed_loop.cpp
  ../checkers/unique_histories.cpp
  LINK faultline_checkers faultline_import faultline_test_paths CLI11::CLI11)

faultline_benchmark(finding_bench SOURCES finding.cpp LINK faultline_finding)
target_compile_options(finding_bench PRIVATE $<$<CONFIG:Release>:-Og>)  # it only starts others
