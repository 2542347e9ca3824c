// local::FileDescriptor, as the environments call it.
#pragma once

#include "harness/core/tools/file_descriptor.hpp"

namespace faultline::local {

using faultline::FileDescriptor;

}  // namespace faultline::local
