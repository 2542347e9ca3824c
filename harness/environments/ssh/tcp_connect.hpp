// connect_to: a TCP connection to a machine. Blocks, with a bound; any thread.
#pragma once

#include <string>

#include "harness/core/result.hpp"
#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::ssh {

// Given up soon when the other end does not acknowledge what it is sent. Error: why there is none.
Result<local::FileDescriptor> connect_to(const std::string& host, int port);

}  // namespace faultline::ssh
