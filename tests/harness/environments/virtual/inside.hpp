// Programs for tests of virtual time: this test program, as the controller of a virtual world.
#pragma once

#include <string_view>

namespace faultline::virtual_time {

// Does what `name` says, and prints what it saw. Returns the exit status; -1: there is no such.
int run_inside(std::string_view name);
int run_calls(std::string_view name);  // those of inside_calls.cpp
int run_disk(std::string_view name);   // inside_disk.cpp
int run_host(std::string_view name);   // inside_host.cpp
int run_messages(std::string_view name);  // inside_messages.cpp
int use_answers(bool by_stops);        // inside_answers.cpp
// Works without any system call, for so many million steps. Returns 0.
int compute(int millions);

}  // namespace faultline::virtual_time
