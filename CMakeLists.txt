cmake_minimum_required(VERSION 4.4)
option(FAULTLINE_FUZZ "Build the fuzz targets instead of the tests; needs clang++" OFF)
if(FAULTLINE_FUZZ)
  find_program(FAULTLINE_CLANG NAMES clang++-22 clang++)
  if(NOT FAULTLINE_CLANG)
    message(FATAL_ERROR "Fuzzing needs clang++ and its libFuzzer, and there is none here; "
      "on Debian: apt-get install clang-22")
  endif()
  set(CMAKE_CXX_COMPILER ${FAULTLINE_CLANG})
endif()
project(faultline VERSION 0.1.0 LANGUAGES CXX)

# In another project (FetchContent) there is only the library faultline::checkers, and nothing that
# only the program needs is looked for; an ExternalProject asks for that by -DFAULTLINE_PROGRAM=OFF.
option(FAULTLINE_PROGRAM "Build the program, not only the library" ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_TESTS "Build the tests" ${FAULTLINE_PROGRAM})
option(FAULTLINE_UNITS "Compile several files together: a third of the time for all of them" ON)
option(FAULTLINE_WERROR "Treat warnings as errors" OFF)
option(FAULTLINE_COVERAGE "Instrument for coverage" OFF)
set(FAULTLINE_SANITIZE "" CACHE STRING "Sanitizers, e.g. address,undefined or thread")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and the scan would preprocess every file.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(PROJECT_IS_TOP_LEVEL)
  # Our assertions stay on: a wrong verdict is worse than a crash. Those of Boost are in the hot
  # loops, so only the other presets have them.
  set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DBOOST_DISABLE_ASSERTS")
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  # A user's own launcher is kept, even an empty one.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
    include(cmake/huge_pages.cmake)
    include(cmake/compiler_cache.cmake)
  endif()
endif()

find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED)
find_package(fmt REQUIRED)
if(FAULTLINE_PROGRAM)
  find_package(nlohmann_json REQUIRED)
  find_package(simdjson REQUIRED)
  find_path(FAULTLINE_YAML_INCLUDE_DIR yaml.h REQUIRED)
  find_library(FAULTLINE_YAML_LIBRARY yaml REQUIRED)
endif()

# What every target of ours is compiled with. -ffp-contract=off: the same arithmetic on every CPU,
# since a seed must give the same history everywhere.
add_library(faultline_options INTERFACE)
target_compile_options(faultline_options INTERFACE
  -Wall -Wextra -Wpedantic -Wnon-virtual-dtor -Woverloaded-virtual -ffp-contract=off
  -Wno-missing-field-initializers  # they have their defaults
  # Files that are compiled together may use the same names.
  $<$<NOT:$<BOOL:${FAULTLINE_UNITS}>>:-Wshadow>
  $<$<BOOL:${FAULTLINE_WERROR}>:-Werror>
  # Half a gigabyte before it first collects garbage: 5 % less time.
  "$<$<CXX_COMPILER_ID:GNU>:SHELL:--param ggc-min-heapsize=500000>"
  # g++ 12 sees overflows in boost::container::small_vector that are not there, and reads of an
  # empty std::optional.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
  $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds>
  $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow>
  $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overread>
  $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
# Asio's own code is compiled once, in harness/core/asio.cpp.
target_compile_definitions(faultline_options INTERFACE BOOST_ASIO_NO_DEPRECATED
  BOOST_ASIO_DISABLE_BOOST_REGEX BOOST_ASIO_SEPARATE_COMPILATION)
target_link_libraries(faultline_options INTERFACE Threads::Threads Boost::headers fmt::fmt
  $<TARGET_NAME_IF_EXISTS:nlohmann_json::nlohmann_json>)
if(FAULTLINE_SANITIZE)
  target_compile_options(faultline_options INTERFACE -fsanitize=${FAULTLINE_SANITIZE}
    -fno-omit-frame-pointer -fno-sanitize-recover=all
    # clang 14 cannot compile coroutines with it.
    $<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=function>)
  target_link_options(faultline_options INTERFACE -fsanitize=${FAULTLINE_SANITIZE})
endif()
if(FAULTLINE_COVERAGE)
  target_compile_options(faultline_options INTERFACE -fprofile-arcs -ftest-coverage)
  target_link_options(faultline_options INTERFACE --coverage)
endif()

# The headers that nearly every file includes are compiled once. There are two sets of them, since
# the templates of Asio and nlohmann/json cost time even in a file that uses none.
set(FAULTLINE_LIGHT_HEADERS <algorithm> <charconv> <chrono> <cmath> <deque> <filesystem> <fstream>
  <functional> <map> <memory> <numeric> <optional> <set> <span> <sstream> <string> <variant>
  <vector> <boost/container/small_vector.hpp> <boost/system/result.hpp>
  <boost/unordered/unordered_flat_map.hpp> <fmt/format.h> <fmt/ranges.h>)
set(FAULTLINE_ALL_HEADERS ${FAULTLINE_LIGHT_HEADERS} <boost/asio/any_io_executor.hpp>
  <boost/asio/awaitable.hpp> <boost/asio/co_spawn.hpp> <boost/asio/io_context.hpp>
  <boost/asio/use_awaitable.hpp> <nlohmann/json.hpp>)
function(faultline_precompiled name)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/nothing.cpp CONTENT "")
  add_library(${name} OBJECT ${PROJECT_BINARY_DIR}/nothing.cpp)
  target_link_libraries(${name} PRIVATE faultline_options)
  target_precompile_headers(${name} PRIVATE ${ARGN})
endfunction()
if(FAULTLINE_PROGRAM AND FAULTLINE_UNITS)
  faultline_precompiled(faultline_light_headers ${FAULTLINE_LIGHT_HEADERS})
  faultline_precompiled(faultline_all_headers ${FAULTLINE_ALL_HEADERS})
endif()

# One library per folder. faultline_library(name SOURCES... [LIGHT] [COLD] [LINK other...] [HEADERS
# installed...]). A LIGHT library hardly uses Asio or nlohmann/json. The speed of a COLD one hardly
# matters, so it is optimised less and built sooner. Our own options are not for those who use a
# library; the headers for them are listed, and it is known to them as faultline::<last word>.
function(faultline_library name)
  cmake_parse_arguments(ARG "LIGHT;COLD" "" "SOURCES;LINK;HEADERS" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
  target_link_libraries(${name} PRIVATE $<BUILD_INTERFACE:faultline_options> PUBLIC ${ARG_LINK})
  faultline_units(${name} 45)
  if(TARGET faultline_all_headers AND ARG_LIGHT)
    target_precompile_headers(${name} REUSE_FROM faultline_light_headers)
  elseif(TARGET faultline_all_headers)
    target_precompile_headers(${name} REUSE_FROM faultline_all_headers)
  endif()
  if(ARG_COLD)
    target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O1>)
    # With -O1, g++ takes the frames of Asio's coroutines for a mismatch of new and delete.
    target_compile_options(${name} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>)
    # -O2 implies these, and g++ refuses a header that was precompiled with other settings of them.
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
      target_compile_options(${name} PRIVATE
        "$<$<CONFIG:Release>:-munroll-only-small-loops;-mvzeroupper>")
    endif()
  endif()
  if(ARG_HEADERS)
    string(REPLACE "faultline_" "" word ${name})
    add_library(faultline::${word} ALIAS ${name})
    set_target_properties(${name} PROPERTIES EXPORT_NAME ${word})
    target_compile_features(${name} PUBLIC cxx_std_20)
    target_sources(${name} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
      FILES ${ARG_HEADERS})
  endif()
endfunction()

# Reading headers is most of a compiler's work here, so about n files of a target are compiled
# together, each time as many: names in their anonymous namespaces must differ. A file that somebody
# edits is compiled by itself from then on, which takes seconds: ./faultline names it in `edited`.
set(edited_list ${PROJECT_BINARY_DIR}/edited)
if(NOT EXISTS ${edited_list})
  file(TOUCH ${edited_list})
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${edited_list})
file(STRINGS ${edited_list} FAULTLINE_EDITED)
function(faultline_units name n)
  get_target_property(sources ${name} SOURCES)
  list(LENGTH sources count)
  math(EXPR units "(${count} + ${n} / 2) / ${n}")
  if(units EQUAL 0)
    set(units 1)
  endif()
  math(EXPR size "(${count} + ${units} - 1) / ${units}")
  set_target_properties(${name} PROPERTIES UNITY_BUILD ${FAULTLINE_UNITS} UNITY_BUILD_MODE GROUP)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(i 0)
  foreach(source ${sources})
    math(EXPR unit "${i} / ${size}")
    math(EXPR i "${i} + 1")
    if(NOT "${folder}/${source}" IN_LIST FAULTLINE_EDITED)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
    endif()
  endforeach()
endfunction()

add_subdirectory(harness/core)
add_subdirectory(checkers)
if(FAULTLINE_PROGRAM)
  add_subdirectory(harness)
  add_subdirectory(nemeses)
  add_subdirectory(workloads)
  add_subdirectory(targets)
  add_subdirectory(harness/registry)
  add_subdirectory(harness/planning)
  add_subdirectory(harness/failures)
  add_subdirectory(harness/recordings)
  add_subdirectory(harness/session)
  add_subdirectory(harness/debug)
  add_subdirectory(harness/doctor)
  add_subdirectory(harness/search)
  add_subdirectory(harness/cli)
endif()
if(PROJECT_IS_TOP_LEVEL)
  include(cmake/install.cmake)
  if(FAULTLINE_PROGRAM)
    include(cmake/package.cmake)
  endif()
endif()

if(FAULTLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
