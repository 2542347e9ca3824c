// FileTransfer: takes open files of the kernel's out of programs, and puts them into others. The
// program itself sends or receives the file, by a Unix socket that ends at the supervisor, while it
// is stopped at a system call and notices nothing. One thread.
#pragma once

#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/virtual/processes/tracee.hpp"

namespace faultline::virtual_time {

class FileTransfer {
 public:
  FileTransfer();

  // Not open: the program has no such descriptor.
  local::FileDescriptor take(Tracee& tracee, int descriptor) const;
  // Returns the lowest number that was free, or an error number below 0.
  long put(Tracee& tracee, const local::FileDescriptor& file, bool closes_at_exec) const;

 private:
  local::FileDescriptor listener_;
};

}  // namespace faultline::virtual_time
