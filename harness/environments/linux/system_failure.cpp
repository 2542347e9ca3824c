#include "harness/environments/linux/system_failure.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>

namespace faultline::local {

Error system_failure(std::string_view what) {
  return Error{fmt::format("{}: {}", what, std::strerror(errno))};
}

}  // namespace faultline::local
