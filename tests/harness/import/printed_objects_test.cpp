// Objects as programs print their own: names have no quotes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

// A write of 7 by client 2 from 40 to 90, and a read that found it.
void expect_both(const char* text) {
  const RecordedHistory history = good(text);
  ASSERT_EQ(history.ops.size(), 4U) << text;
  EXPECT_EQ(history.ops[0].f, f::kWrite) << text;
  EXPECT_EQ(history.ops[0].value, Value(7)) << text;
  EXPECT_EQ(history.ops[0].process, 2) << text;
  EXPECT_EQ(history.ops[1].time - history.ops[0].time, 50) << text;
  EXPECT_EQ(history.ops[3].value, Value(7)) << text;
}

TEST(PrintedObjects, OfGo) {
  expect_both(
      "{Client:2 Op:write Value:7 Start:40 End:90}\n{Client:1 Op:read Value:7 Start:95 End:99}\n");
  expect_both(
      "2026/05/02 10:00:01 &{Client:2 Op:write Value:7 Result:<nil> Start:40 End:90}\n"
      "2026/05/02 10:00:01 &{Client:1 Op:read Value:<nil> Result:7 Start:95 End:99}\n");
}

TEST(PrintedObjects, OfGoMayHaveEmptyTexts) {
  for (const char* const text : {"{Client:2 Op:write Value:v Err: Start:40 End:90}\n"
                                 "{Client:1 Op:read Value: Err: Start:95 End:99}\n",
                                 "{Err: Client:2 Start:40 End:90 Op:write Value:v}\n"
                                 "{Err: Client:1 Start:95 End:99 Op:read Value:}\n"}) {
    const RecordedHistory history = good(text);
    ASSERT_EQ(history.ops.size(), 4U) << text;
    EXPECT_EQ(history.ops[0].value, Value("v")) << text;
    EXPECT_EQ(history.ops[3].type, OpType::ok) << text;
    EXPECT_EQ(history.ops[3].value, Value()) << text;
  }
  const RecordedHistory other = good(
      "{ client: 2, op: write, start: 40, end: 90, value: at:7 }\n"
      "{ value: at:7, client: 1, op: read, start: 95, end: 99 }\n");
  EXPECT_EQ(other.ops[0].value, Value("at:7"));
  EXPECT_EQ(other.ops[3].value, Value("at:7"));
}

TEST(PrintedObjects, OfRust) {
  expect_both(
      "Call { client: 2, op: Write, value: Some(7), start: 40, end: 90, result: Ok(()) }\n"
      "Call { client: 1, op: Read, value: None, start: 95, end: 99, result: Ok(Some(7)) }\n");
  const RecordedHistory lost = good(
      "Call { client: 2, op: Write, value: Some(7), start: 40, end: 90, result: Err(Timeout) }\n");
  ASSERT_EQ(lost.ops.size(), 2U);
  EXPECT_EQ(lost.ops[1].type, OpType::info);
}

TEST(PrintedObjects, OfNode) {
  expect_both(
      "{ client: 2, op: 'write', value: 7, start: 40n, end: 90n }\n"
      "{ client: 1, op: 'read', value: 7, start: 95n, end: 99n }\n");
  expect_both(
      "{\n  client: 2,\n  op: 'write',\n  value: 7,\n  start: 40,\n  end: 90\n}\n"
      "{\n  client: 1,\n  op: 'read',\n  value: 7,\n  start: 95,\n  end: 99\n}\n");
}

TEST(PrintedObjects, OfJava) {
  expect_both(
      "{client=2, op=write, value=7, start=40, end=90}\n"
      "{client=1, op=read, value=7, start=95, end=99}\n");
}

TEST(PrintedObjects, ManyOnALine) {
  expect_both(
      "[{Client:2 Op:write Value:7 Start:40 End:90} {Client:1 Op:read Value:7 Start:95 End:99}]\n");
  expect_both(
      "[ { client: 2, op: 'write', value: 7, start: 40, end: 90 }, "
      "{ client: 1, op: 'read', value: 7, start: 95, end: 99 } ]\n");
  expect_both(
      "[{\n  client: 2, op: 'write', value: 7, start: 40, end: 90\n}, {\n"
      "  client: 1, op: 'read', value: 7, start: 95, end: 99\n}]\n");
}

TEST(PrintedObjects, NothingIsGuessedOfAValue) {
  EXPECT_THAT(read_text("{Client:2 Op:write Value:the end Start:40 End:90}\n").error().message,
              HasSubstr("may continue after a space"));
  EXPECT_THAT(read_text("{Client:2 Op:write Value:0xc0000140a8 Start:40 End:90}\n").error().message,
              HasSubstr("a pointer instead of a value"));
}

}  // namespace
}  // namespace faultline
