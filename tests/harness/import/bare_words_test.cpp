// Ops in notations of others: logfmt, objects as programs print them, YAML, spans.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;

// A write of 8 by client 5, that took from 30 to 40.
void expect_plain_write(const std::string& text, std::uint32_t line = 1) {
  const Result<RecordedHistory> history = read_text(text);
  ASSERT_TRUE(history) << text << history.error().message;
  ASSERT_EQ(history->ops.size(), 2U) << text;
  EXPECT_EQ(history->lines[0], line) << text;
  EXPECT_EQ(history->ops[0].f, f::kWrite) << text;
  EXPECT_EQ(history->ops[1].process, 5) << text;
  EXPECT_EQ(history->ops[1].value, Value(8)) << text;
  EXPECT_EQ(history->ops[1].time, 10) << text;
}

TEST(NameValueLines, AreLogfmtAndObjectsAsProgramsPrintThem) {
  expect_plain_write("level=info process=5 op=write value=8 start=30 end=40\n");
  expect_plain_write(
      "time=2031-03-09T10:00:01Z level=INFO msg=\"up now\" port=80\n"
      "time=2031-03-09T10:00:02Z level=INFO msg=\"all done\" client=5 op=write value=8 call=30 "
      "return=40\n",
      2);
  expect_plain_write("INFO[0003] done    client=5 op=write value=8 start=30 end=40\n");
  expect_plain_write("Op{process=5, f=write, value=8, result=null, start=30, end=40}\n");
  expect_plain_write("Op(process=5, f='write', value=8, result=None, start=30, end=40)\n");
}

TEST(NameValueLines, MayBeEvents) {
  const RecordedHistory history = good(
      "time=2031-03-09T10:00:02.5Z process=5 type=ok op=read value=\"a b\"\n"
      "time=2031-03-09T10:00:02Z process=5 type=invoke op=read\n");
  ASSERT_EQ(history.ops.size(), 2U);
  EXPECT_EQ(history.ops[1].value, Value("a b"));
  EXPECT_EQ(history.ops[1].time - history.ops[0].time, 500 * kMillisecond);
}

TEST(NameValueLines, MayHaveOnlyTheTimeOfTheLog) {
  const RecordedHistory history = good(
      "2031-03-09 10:00:02,040 INFO kv process=5 op=write value=8 duration=10ms\n"
      "2031-03-09 10:00:02,090 INFO kv process=5 op=read value=8 duration=20ms\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[2].time, 40 * kMillisecond);
  EXPECT_EQ(good("May  2 10:00:02 n1 kv: op=write value=8 took=10ms\n").ops.size(), 2U);
}

TEST(NameValueLines, MayHaveLostTheirEnd) {
  EXPECT_TRUE(good("process=5 op=write start=30 end=40 value=8").may_be_cut);
  EXPECT_FALSE(good("process=5 op=write start=30 end=40 value=8\n").may_be_cut);
}

TEST(NameValueLines, AreNotGuessedAt) {
  const char* const blank = "may continue after a space";
  EXPECT_THAT(bad("process=5 op=write value=a b start=30 end=40\n"), HasSubstr(blank));
  EXPECT_THAT(bad("Op{process=5, f=write, value=8 b, start=30, end=40}\n"), HasSubstr(blank));
  EXPECT_THAT(bad("process=5 op=write value=8 start=3 end=4  process=5 op=read value=8 start=5 "
                  "end=6\n"),
              HasSubstr("several operations are on this line"));
  expect_plain_write("INFO all well process=5 op=write start=30 end=40 value=8 done by now\n");
}

TEST(NameValueLines, MayStandBeforeOpsInJson) {
  expect_plain_write(
      "INFO op=bench client=9 "
      R"({"process":5,"f":"write","value":8,"call":30,"return":40})"
      "\n");
}

TEST(YamlList, IsReadIfItsValuesArePlain) {
  expect_plain_write("- process: 5\n  op: write\n  value: 8\n  start: 30\n  end: 40\n");
  expect_plain_write(
      "# of run 7\n---\nseed: 7\nops:\n  - op: 'write'  # the first\n    process: 5\n\n"
      "    value: 8\n    start: 30\n    end: 40\n",
      5);
  expect_plain_write("- {process: 5, op: write, value: 8, start: 30, end: 40}\n");
  expect_plain_write("process: 5\nop: write\nvalue: 8\nstart: 30\nend: 40\n---\n");
  EXPECT_THAT(good("- {process: 5, op: write, value: 8, start: 30, end: 40}\n").notes,
              Contains(HasSubstr("YAML")));
}

TEST(YamlList, OfMoreThanThatIsRefused) {
  for (const char* value : {"*last", "!!int 8", "!!set {8}", "0x10", "010", "1_000", "+8", "Yes"}) {
    const std::string text = std::string("- process: 5\n  op: write\n  value: ") + value + "\n";
    EXPECT_THAT(bad(text), HasSubstr("this YAML is more than a list of ops")) << text;
  }
}

TEST(Spans, AreOperations) {
  expect_plain_write(R"({"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"a","name":"write",)"
                     R"("startTimeUnixNano":"30","endTimeUnixNano":"40","attributes":[)"
                     R"({"key":"client.id","value":{"intValue":"5"}},)"
                     R"({"key":"value","value":{"intValue":"8"}}]}]}]}]})"
                     "\n");
  const RecordedHistory history =
      good(R"({"data":[{"traceID":"a","spans":[{"operationName":"write","startTime":30,)"
           R"("duration":10,"tags":[{"key":"value","type":"int64","value":8}]},)"
           R"({"operationName":"read","startTime":50,"duration":10,)"
           R"("tags":[{"key":"result","type":"int64","value":8}]}]}]})"
           "\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[1].time, 11 * kMicrosecond);  // at the latest
  EXPECT_EQ(history.ops[2].time, 20 * kMicrosecond);
  EXPECT_EQ(history.ops[3].value, Value(8));
  EXPECT_EQ(history.lines[3], 1U);
}

TEST(Spans, OfServersTellNothingNew) {
  const auto span = [](const char* kind) {
    return std::string(R"({"traceId":"a","name":"write","timestamp":30,"duration":10,"kind":")") +
           kind + R"(","tags":{"client":"5","value":"8"}})";
  };
  EXPECT_EQ(good("[" + span("CLIENT") + "," + span("SERVER") + "]\n").ops.size(), 2U);
  const auto tagged = [](const char* kind) {
    return std::string(R"({"operationName":"write","startTime":30,"duration":10,"tags":[)"
                       R"({"key":"value","value":8},{"key":"span.kind","value":")") +
           kind + "\"}]}";
  };
  EXPECT_EQ(good("[" + tagged("server") + "," + tagged("client") + "]\n").ops.size(), 2U);
}

}  // namespace
}  // namespace faultline
