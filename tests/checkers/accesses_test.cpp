#include "checkers/accesses.hpp"

#include <gtest/gtest.h>

namespace faultline::accesses_test {
namespace {

TEST(Accesses, ShowNoValueOneValueAndSiblings) {
  EXPECT_EQ(shown({}), "nil");
  EXPECT_EQ(shown({3}), "3");
  EXPECT_EQ(shown({3, 4}), "[3 4]");
}

// The 3 stands in the column in which a line of evidence has its number.
TEST(Accesses, OnlyLinesOfEvidenceGetTheLineNumbersOfAFile) {
  EXPECT_EQ(with_lines_of_file("key 1: 3 was lost\n  line 3 read\n", {10, 20}),
            "key 1: 3 was lost\n  line 20 read\n");
}

}  // namespace
}  // namespace faultline::accesses_test
