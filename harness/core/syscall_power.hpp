// The power to count system calls: an environment has it if its ProcessPower is a SyscallPower,
// too.
#pragma once

#include <cstdint>

namespace faultline {

class SyscallPower {
 public:
  virtual ~SyscallPower() = default;
  // Returns the number of calls so far. It is the same in each repetition of a run.
  virtual std::int64_t count_syscalls() const = 0;
};

}  // namespace faultline
