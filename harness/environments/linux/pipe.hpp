// Pipe: both ends of one, close-on-exec.
#pragma once

#include "harness/core/result.hpp"
#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::local {

struct Pipe {
  FileDescriptor from;
  FileDescriptor to;
};

Result<Pipe> open_pipe();

// From now on this end does not block; the other one is as it was.
void unblock(const FileDescriptor& end);

}  // namespace faultline::local
