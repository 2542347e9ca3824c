#include "harness/environments/linux/pipe.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>

#include "harness/environments/linux/system_failure.hpp"

namespace faultline::local {

Result<Pipe> open_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return system_failure("a pipe cannot be made");
  return Pipe{FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

void unblock(const FileDescriptor& end) {
  ::fcntl(end.get(), F_SETFL, ::fcntl(end.get(), F_GETFL) | O_NONBLOCK);
}

}  // namespace faultline::local
