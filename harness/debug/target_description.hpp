// The registers of x86-64 as a debugger is told them. Two more are ours: $time has the seconds of
// the run, and $node the number in the node's name. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "harness/core/node.hpp"
#include "harness/core/time.hpp"

namespace faultline::debug {

// Returns "target.xml" or a file that it includes. For any other name it returns an empty text.
std::string target_description(std::string_view name);
// These bytes follow those of the processor's registers.
std::string own_registers(Time time, NodeId node);

}  // namespace faultline::debug
