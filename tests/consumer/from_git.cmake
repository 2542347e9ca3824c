# The tests `consumer_fetched` and `consumer_external`: the project in the folder PROJECT gets the
# library from a git repository. That has nothing but what the library needs, and packages that only
# the program needs are not to be found. Needs BUILD, SOURCE, SCRATCH,
# GENERATOR, COMPILER and FLAGS, too.
cmake_minimum_required(VERSION 4.4)
include(${CMAKE_CURRENT_LIST_DIR}/run_command.cmake)

file(REMOVE_RECURSE ${SCRATCH})
set(repository ${SCRATCH}/repository)
file(COPY ${SOURCE}/CMakeLists.txt ${SOURCE}/LICENSE ${SOURCE}/cmake ${SOURCE}/checkers
  DESTINATION ${repository})
file(COPY ${SOURCE}/harness/core DESTINATION ${repository}/harness)
run(git init -q -b main ${repository})
run(git -C ${repository} add .)
run(git -C ${repository} -c user.name=test -c user.email=test@localhost commit -q -m test)

set(build ${SCRATCH}/build)
run(${CMAKE_COMMAND} -S ${PROJECT} -B ${build} -G ${GENERATOR}
  -DREPOSITORY=file://${repository} -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_CXX_FLAGS=${FLAGS}
  -DCMAKE_PROJECT_faultline_INCLUDE=${CMAKE_CURRENT_LIST_DIR}/built.cmake -DBUILT=${BUILD}
  -DCMAKE_EXPORT_COMPILE_COMMANDS=ON -DCMAKE_DISABLE_FIND_PACKAGE_nlohmann_json=ON
  -DCMAKE_DISABLE_FIND_PACKAGE_simdjson=ON)

# An ExternalProject is only configured, as the library takes minutes to compile: that of `fetched`
# is the same, and `consumer` has what is installed. Seen here is that nothing else would be built.
if(PROJECT MATCHES "external$")
  run(${CMAKE_COMMAND} --build ${build} --target faultline-configure)
  set(inner ${build}/faultline-prefix/src/faultline-build)
  file(STRINGS ${inner}/compile_commands.json compiled REGEX "\"file\":")
  file(STRINGS ${inner}/CMakeCache.txt found REGEX "^(nlohmann_json|simdjson)_DIR")
  if(found OR NOT compiled MATCHES "faultline_checkers\\.dir" OR
      compiled MATCHES "faultline_cli\\.dir|_test\\.dir")
    message(FATAL_ERROR "it should be the library alone: ${found} ${compiled}")
  endif()
  return()
endif()

run(${CMAKE_COMMAND} --build ${build})
run(${build}/consumer_test)

# Our warnings and definitions are not for the files of others.
file(STRINGS ${build}/compile_commands.json own REGEX "\"command\".*queue_test\\.cpp")
if(NOT own OR own MATCHES "-Wall|-Wshadow|-ffp-contract|BOOST_ASIO")
  message(FATAL_ERROR "compiled with options that are ours: ${own}")
endif()
