# An outside project that builds the library among its own targets, from the git repository
# REPOSITORY.
cmake_minimum_required(VERSION 4.4)
project(fetched LANGUAGES CXX)

include(FetchContent)
FetchContent_Declare(faultline GIT_REPOSITORY ${REPOSITORY} GIT_TAG main)
FetchContent_MakeAvailable(faultline)
find_package(GTest REQUIRED)

add_executable(consumer_test ../max_register_test.cpp ../queue_test.cpp)
target_link_libraries(consumer_test PRIVATE faultline::checkers GTest::gtest_main)
