#include "harness/recordings/version.hpp"

#include <fmt/format.h>

#include <functional>
#include <string_view>

#include "harness/store/source.hpp"

namespace faultline {

const std::string& build_of_program() {
  static const std::string build = [] {
    const Result<Source> program = Source::open("/proc/self/exe");
    const std::hash<std::string_view> hash;  // it reads eight bytes at a time, and each run waits
    return program ? fmt::format("{:016x}", hash(program->text())) : "unknown";
  }();
  return build;
}

}  // namespace faultline
