// Claims containers for one run at a time, on this machine. Nothing is left when the run, and who
// puts things right after it, have ended.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::containers {

// Held as long as a copy of the descriptors is open anywhere. Waits while another run has them. No
// id may be there twice. Error: it still had one after `patience`.
Result<std::vector<local::FileDescriptor>> claim(std::vector<std::string> ids,
                                                 std::chrono::milliseconds patience);

}  // namespace faultline::containers
