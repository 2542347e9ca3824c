#include "harness/environments/virtual/loading/caller.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace faultline::virtual_time {

Caller::Caller(Tracee& thread) : thread_(thread), before_(thread.regs) {
  thread_.read(before_.rip, code_.data(), code_.size());
  thread_.patch(before_.rip, kSystemCall.data(), kSystemCall.size());
}

Caller::~Caller() {
  thread_.patch(before_.rip, code_.data(), code_.size());
  thread_.regs = before_;
  thread_.regs.orig_rax = ~0ULL;
  thread_.store();
}

std::uint64_t Caller::call(long number, const Tracee::Arguments& arguments) {
  const long result = attempt(number, arguments);
  if (result >= 0) return static_cast<std::uint64_t>(result);
  throw std::runtime_error(fmt::format("call {} in a new program: error {}", number, -result));
}

long Caller::attempt(long number, const Tracee::Arguments& arguments) {
  thread_.regs.rip = before_.rip + kSystemCall.size();
  return thread_.carry_out(number, arguments);
}

}  // namespace faultline::virtual_time
