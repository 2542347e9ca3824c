#include "checkers/accesses.hpp"

#include <gtest/gtest.h>

namespace faultline::accesses_test {
namespace {

TEST(Accesses, ShowNoValueOneValueAndSiblings) {
  EXPECT_EQ(shown({}), "nil");
  EXPECT_EQ(shown({3}), "3");
  EXPECT_EQ(shown({3, 4}), "[3 4]");
}

}  // namespace
}  // namespace faultline::accesses_test
