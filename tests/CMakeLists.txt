if(FAULTLINE_FUZZ)
  add_subdirectory(fuzz)
  return()
endif()
find_package(GTest REQUIRED)
include(GoogleTest)

function(faultline_test_options name optimisation)
  target_link_libraries(${name} PRIVATE faultline_options GTest::gtest GTest::gmock)
  target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:${optimisation}>)
endfunction()

add_library(faultline_test_paths STATIC paths.cpp)
target_include_directories(faultline_test_paths PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(faultline_test_paths PRIVATE faultline_options)
target_compile_definitions(faultline_test_paths PRIVATE FAULTLINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  FAULTLINE_BUILD_DIR="${PROJECT_BINARY_DIR}" FAULTLINE_PROGRAM="$<TARGET_FILE:faultline>")

# The headers that nearly all tests include are precompiled, with and without optimisation.
set(test_headers <gmock/gmock.h> <gtest/gtest.h> <random> ${FAULTLINE_ALL_HEADERS})
faultline_precompiled(faultline_test_headers ${test_headers})
faultline_test_options(faultline_test_headers -O0)
set_target_properties(faultline_test_headers PROPERTIES EXCLUDE_FROM_ALL ON)
faultline_precompiled(faultline_hot_test_headers ${test_headers})
faultline_test_options(faultline_hot_test_headers -Og)

add_library(faultline_test_registry OBJECT full_registry.cpp)
faultline_test_options(faultline_test_registry -Og)
target_link_libraries(faultline_test_registry PRIVATE faultline_registry)

# An implementation of each interface that does nothing. Only tests that use it link its code.
add_library(faultline_noop STATIC noop.cpp)
faultline_test_options(faultline_noop -Og)
target_link_libraries(faultline_noop PRIVATE faultline_core)

add_library(faultline_cpu_limit OBJECT cpu_limit.cpp)
target_link_libraries(faultline_cpu_limit PRIVATE faultline_options)
# A core test is limited by its CPU time. So many seconds on the clock end one that waits for ever.
set(core_timeout 3600)

# `./faultline selftest` builds this target, and runs the tests that have the label `core`.
add_custom_target(core_tests)
add_dependencies(core_tests faultline)

# faultline_test(name [CORE] [HOT] LABEL unit|property|golden|integration SOURCES... LINK...):
# one program per folder of tests, one ctest entry per test case, each with a time limit; those that
# may take longest begin first. Sources are compiled together; one that shares names with others has
# a namespace named after it. Most tests take longer to compile than to run, so only property tests
# and HOT ones are optimised. A CORE program belongs to the core tests.
function(faultline_test name)
  cmake_parse_arguments(ARG "CORE;HOT" "LABEL;TIMEOUT" "SOURCES;LINK" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 60)
  endif()
  # The limit only ends a test that hangs, so it leaves room for a slow or busy machine.
  set(slowdown 3)
  if(FAULTLINE_SANITIZE)
    set(slowdown 8)
  endif()
  math(EXPR limit "${slowdown} * ${ARG_TIMEOUT}")
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE faultline_noop ${ARG_LINK} faultline_test_paths
    GTest::gtest_main)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  faultline_units(${name} 45)
  if(ARG_LINK MATCHES "faultline_(cli|finding)")
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:faultline_test_registry>)
  endif()
  set(headers faultline_hot_test_headers)
  if(ARG_LABEL STREQUAL property)
    faultline_test_options(${name} -O1)
  elseif(ARG_HOT OR NOT CMAKE_BUILD_TYPE STREQUAL Release)  # The flag acts only in Release.
    faultline_test_options(${name} -Og)
  else()
    faultline_test_options(${name} -O0)
    set(headers faultline_test_headers)
  endif()
  target_precompile_headers(${name} REUSE_FROM ${headers})
  set(cost ${ARG_TIMEOUT})
  if(ARG_LABEL STREQUAL unit)
    set(cost 1)  # They come last, and keep the cores busy while the long tests end.
  endif()
  set(properties LABELS ${ARG_LABEL})
  if(ARG_CORE)
    add_dependencies(core_tests ${name})
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:faultline_cpu_limit>)
    # The discovery cannot pass on a list, but ctest adds up the labels.
    list(APPEND properties LABELS core ENVIRONMENT FAULTLINE_TEST_CPU_SECONDS=${limit})
    set(limit ${core_timeout})
  endif()
  gtest_discover_tests(${name} DISCOVERY_TIMEOUT 60
    PROPERTIES ${properties} TIMEOUT ${limit} COST ${cost})
endfunction()

# ./faultline makes this virtual environment, with the packages of requirements.txt.
find_program(python python3 HINTS ${PROJECT_SOURCE_DIR}/build/python/bin NO_CACHE REQUIRED)

# python_test(name ARGUMENTS...): a test that Python runs in the current source folder. unittest
# needs -v to say why it skips something.
function(python_test name)
  add_test(NAME ${name} COMMAND ${python} -B ${ARGN} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
endfunction()

# skipped_test(name reason): stands in for tests that this build cannot have.
function(skipped_test name reason)
  add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: ${reason}")
  set_tests_properties(${name} PROPERTIES LABELS integration SKIP_REGULAR_EXPRESSION skipped)
endfunction()

add_subdirectory(harness)
add_subdirectory(bench)
add_subdirectory(browser)
add_subdirectory(changed)
add_subdirectory(checkers)
add_subdirectory(ci)
add_subdirectory(cli)
add_subdirectory(failing_calls)
add_subdirectory(mutation)
add_subdirectory(nemeses)
add_subdirectory(targets)
add_subdirectory(tidy)
add_subdirectory(workloads)

# An outside project against what is installed.
set(consumer_flags "")
if(FAULTLINE_SANITIZE)
  set(consumer_flags -fsanitize=${FAULTLINE_SANITIZE})
elseif(FAULTLINE_COVERAGE)
  set(consumer_flags --coverage)
endif()
add_test(NAME consumer COMMAND ${CMAKE_COMMAND}
  -DBUILD=${PROJECT_BINARY_DIR} -DSOURCE=${PROJECT_SOURCE_DIR}
  -DSCRATCH=${CMAKE_CURRENT_BINARY_DIR}/consumer -DGENERATOR=${CMAKE_GENERATOR}
  -DCOMPILER=${CMAKE_CXX_COMPILER} -DFLAGS=${consumer_flags}
  -P ${CMAKE_CURRENT_SOURCE_DIR}/consumer/run.cmake)
set_tests_properties(consumer PROPERTIES LABELS integration TIMEOUT 600 COST 240)
foreach(folder consumer/fetched consumer/external)  # the same, from a git repository
  string(REPLACE / _ name ${folder})
  add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -DPROJECT=${CMAKE_CURRENT_SOURCE_DIR}/${folder}
    -DBUILD=${PROJECT_BINARY_DIR} -DSOURCE=${PROJECT_SOURCE_DIR}
    -DSCRATCH=${CMAKE_CURRENT_BINARY_DIR}/${name}
    -DGENERATOR=${CMAKE_GENERATOR} -DCOMPILER=${CMAKE_CXX_COMPILER} -DFLAGS=${consumer_flags}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/consumer/from_git.cmake)
  set_tests_properties(${name} PROPERTIES LABELS integration TIMEOUT 600 COST 600)
endforeach()

python_test(bench_findings -m unittest discover -v -s bench -p *_test.py)
set_tests_properties(bench_findings PROPERTIES LABELS unit TIMEOUT 30 COST 30)

python_test(bench_fidelity bench/fidelity/fidelity_test.py -v)
set_tests_properties(bench_fidelity PROPERTIES LABELS unit TIMEOUT 30 COST 30)

python_test(bench_mutants bench/mutants/mutants_test.py -v)
set_tests_properties(bench_mutants PROPERTIES LABELS unit TIMEOUT 30 COST 30)
python_test(bench_cost bench/cost/cost_test.py -v)
set_tests_properties(bench_cost PROPERTIES LABELS unit TIMEOUT 30 COST 30)
python_test(bench_mutate bench/mutants/mutate_test.py -v)
set_tests_properties(bench_mutate PROPERTIES LABELS integration TIMEOUT 300 COST 30)

python_test(reword -m unittest discover -v -s reword -p *_test.py)
set_tests_properties(reword PROPERTIES LABELS unit TIMEOUT 30 COST 30)

add_test(NAME launcher
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/launcher/run.sh ${PROJECT_SOURCE_DIR}/faultline)
set_tests_properties(launcher PROPERTIES LABELS integration TIMEOUT 300 COST 120)
python_test(launcher_dependencies launcher/dependencies_test.py -v)
set_tests_properties(launcher_dependencies PROPERTIES LABELS integration TIMEOUT 120)
if(TARGET faultline-portable)
  set_target_properties(faultline-portable PROPERTIES EXCLUDE_FROM_ALL OFF)
  python_test(archive launcher/archive_test.py -v ${PROJECT_BINARY_DIR})
  set_tests_properties(archive PROPERTIES LABELS integration TIMEOUT 900 COST 120)
else()
  skipped_test(archive "the archive is for x86-64, and for builds without instrumentation")
endif()
add_test(NAME unpack
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/launcher/unpack.sh ${PROJECT_SOURCE_DIR}/faultline)
set_tests_properties(unpack PROPERTIES LABELS integration TIMEOUT 120 SKIP_RETURN_CODE 77)
