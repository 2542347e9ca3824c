// Tables without the line that names their columns.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

TEST(HeadlessTable, TheColumnsOfMostAreKnown) {
  for (const char* const text : {"2,write,7,4000,9000\n1,read,7,9500,9900\n",
                                 "2,write,shelf,7,4000,9000,ok\n1,read,shelf,7,9500,9900,ok\n",
                                 "2;write;shelf;7;4000;9000\n1;read;shelf;7;9500;9900\n"}) {
    const RecordedHistory history = good(text);
    ASSERT_EQ(history.ops.size(), 4U) << text;
    EXPECT_EQ(history.ops[0].process, 2) << text;
    EXPECT_EQ(history.ops[3].value, Value(7)) << text;
    EXPECT_EQ(history.lines[3], 2U) << text;
  }
}

TEST(HeadlessTable, OthersNeedAHeader) {
  for (const char* const text : {"write,2,7,4000,9000\nread,1,7,9500,9900\n",
                                 "2,write,3,7,4000,9000\n1,read,3,7,9500,9900\n"}) {
    EXPECT_THAT(read_text(text).error().message, HasSubstr("has no header line; add one"));
  }
}

}  // namespace
}  // namespace faultline
