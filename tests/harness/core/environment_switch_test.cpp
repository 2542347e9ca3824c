#include "harness/core/tools/environment_switch.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace faultline {
namespace {

TEST(EnvironmentSwitch, IsOffIfItIsMissingEmptyOrZero) {
  constexpr const char* kName = "FAULTLINE_SWITCH_OF_A_TEST";
  const auto is_on_with = [](const char* value) {
    ::setenv(kName, value, 1);
    return is_switched_on(kName);
  };
  EXPECT_TRUE(is_on_with("1"));
  EXPECT_TRUE(is_on_with("yes"));
  EXPECT_FALSE(is_on_with("0"));
  EXPECT_FALSE(is_on_with(""));
  ::unsetenv(kName);
  EXPECT_FALSE(is_switched_on(kName));
}

}  // namespace
}  // namespace faultline
