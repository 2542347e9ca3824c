# An outside project that uses the installed library. It is no part of Faultline's build: the test
# `consumer` (run.cmake) installs what was built, and builds this against it.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

find_package(faultline 0.1 REQUIRED)
find_package(GTest REQUIRED)

add_executable(consumer_test max_register_test.cpp queue_test.cpp)
target_link_libraries(consumer_test PRIVATE faultline::checkers GTest::gtest_main)
