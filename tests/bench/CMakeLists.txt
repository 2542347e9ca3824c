# Benchmarks are no tests, so that ctest does not run them.
find_package(CLI11 REQUIRED)

# Of parts of the program, all in one, since reading headers takes longest: --benchmark_filter
# chooses.
add_executable(parts_bench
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
  ../checkers/unique_histories.cpp)
faultline_units(parts_bench 20)
target_link_libraries(parts_bench PRIVATE faultline_noop faultline_local_tests faultline_raft
  faultline_run faultline_import faultline_workloads faultline_options benchmark::benchmark_main)

add_executable(line_client_bench line_client_bench.cpp)
target_link_libraries(line_client_bench PRIVATE faultline_local_tests faultline_folder
  faultline_options)

# The tables of `./faultline bench`.
add_executable(frontier_bench
  apart.cpp
  frontier.cpp
  frontier_cell.cpp
  frontier_collections.cpp
  frontier_corpus.cpp
  frontier_grid.cpp
  ../checkers/closed_loop.cpp
  ../checkers/unique_histories.cpp)
faultline_units(frontier_bench 20)
target_link_libraries(frontier_bench PRIVATE faultline_checkers faultline_import faultline_options
  faultline_test_paths CLI11::CLI11)

# The table of `./faultline bench finding`.
faultline_library(faultline_finding COLD SOURCES
  finding_search.cpp
  finding_table.cpp
  workers.cpp
  LINK faultline_cli)
add_executable(finding_bench finding.cpp)
target_link_libraries(finding_bench PRIVATE faultline_finding faultline_options)
target_compile_options(finding_bench PRIVATE $<$<CONFIG:Release>:-Og>)  # it only starts others
faultline_test(finding_test LABEL unit SOURCES finding_test.cpp LINK faultline_finding)

# A target for goals.py and for the tests of guided campaigns; its folder is `backlog` here.
add_executable(backlog_server backlog/server.cpp)
target_compile_features(backlog_server PRIVATE cxx_std_20)
set_target_properties(backlog_server PROPERTIES
  OUTPUT_NAME server RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/backlog)
configure_file(backlog/target.json backlog/target.json COPYONLY)
