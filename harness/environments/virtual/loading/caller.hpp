// Caller: has a thread make system calls while its program is being prepared, by an instruction
// that is put where it stands. The thread must be at the end of a call. Signals that are pending
// stay so.
#pragma once

#include <sys/user.h>

#include <array>
#include <cstdint>

#include "harness/environments/virtual/processes/tracee.hpp"

namespace faultline::virtual_time {

class Caller {
 public:
  explicit Caller(Tracee& thread);
  ~Caller();  // It puts the code and the registers back.
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;

  // Returns the result. Throws std::runtime_error if the call fails.
  std::uint64_t call(long number, const Tracee::Arguments& arguments);
  long attempt(long number, const Tracee::Arguments& arguments);  // An error is below 0.
  // Returns the address of memory that the program does not use.
  std::uint64_t scratch() const { return before_.rsp - 4096; }

 private:
  static constexpr std::array<char, 2> kSystemCall{0x0f, 0x05};

  Tracee& thread_;
  user_regs_struct before_;
  std::array<char, kSystemCall.size()> code_{};
};

}  // namespace faultline::virtual_time
