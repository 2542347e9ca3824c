// Lets a test say that it leaves out a part, for example because a program is not installed.
#pragma once

#include <gtest/gtest.h>

#include <string>

namespace faultline {

// Returns to the test, which goes on with its other parts. Unless one of these fails, the test ends
// as skipped, and `./faultline selftest` prints the reason.
inline void leave_out(const std::string& reason) {
  GTEST_SKIP() << reason;
}

}  // namespace faultline
