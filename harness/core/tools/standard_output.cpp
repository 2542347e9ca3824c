#include "harness/core/tools/standard_output.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <string>

#include "harness/core/errors.hpp"

namespace faultline {

void flush_output() {
  errno = 0;
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return;
  throw SystemError(std::string("standard output cannot be written") +
                    (errno == 0 ? "" : std::string(": ") + std::strerror(errno)));
}

}  // namespace faultline
