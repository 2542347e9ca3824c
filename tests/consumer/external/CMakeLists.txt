# Builds and installs the library from the git repository REPOSITORY, apart from what uses it: the
# project above, which finds it where it was installed.
cmake_minimum_required(VERSION 4.4)
project(external LANGUAGES CXX)

include(ExternalProject)
ExternalProject_Add(faultline GIT_REPOSITORY ${REPOSITORY} GIT_TAG main
  CMAKE_ARGS -DFAULTLINE_PROGRAM=OFF -DCMAKE_INSTALL_PREFIX=<INSTALL_DIR>
    -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DCMAKE_CXX_FLAGS=${CMAKE_CXX_FLAGS})
ExternalProject_Add_StepTargets(faultline configure)
ExternalProject_Get_Property(faultline INSTALL_DIR)
ExternalProject_Add(consumer DEPENDS faultline SOURCE_DIR ${PROJECT_SOURCE_DIR}/..
  BINARY_DIR ${PROJECT_BINARY_DIR}/consumer INSTALL_COMMAND ""
  CMAKE_ARGS -DCMAKE_PREFIX_PATH=${INSTALL_DIR}
    -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DCMAKE_CXX_FLAGS=${CMAKE_CXX_FLAGS})
