// What stands around the ops of a history: objects, lists, comments, and the lines of logs.
#include "harness/import/records/log_payload.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;

const std::string kWords = "5\t:invoke\t:write\t8\n5\t:ok\t:write\t8\n";
const std::string kEdn =
    "{:process 5, :type :invoke, :f :write, :value 8}\n{:process 5, :type :ok, :f :write, :value "
    "8}\n";
const std::string kJson = R"({"process":5,"type":"invoke","f":"write","value":8},)"
                          "\n"
                          R"({"process":5,"type":"ok","f":"write","value":8})"
                          "\n";
const std::string kOperations = R"({"process":5,"f":"write","value":8,"call":3,"return":4})"
                                "\n";

void expect_write(const std::string& text) {
  const Result<RecordedHistory> history = read_text(text);
  ASSERT_TRUE(history) << text << history.error().message;
  ASSERT_EQ(history->ops.size(), 2U) << text;
  EXPECT_EQ(history->ops[1].value, Value(8)) << text;
  EXPECT_EQ(history->ops[1].process, 5) << text;
}

TEST(Wrapping, CommentsMayStandBeforeEveryFormat) {
  for (const std::string& text : {kWords, kEdn, kJson, kOperations}) {
    expect_write("# taken on n3\n" + text);
    expect_write("\n// taken on n3\n#\n" + text + "# the end\n");
  }
  EXPECT_EQ(good("# one\n" + kWords).lines, (std::vector<std::uint32_t>{2, 3}));
}

TEST(Wrapping, AFenceOfMarkdownMayStandAround) {
  for (const std::string& text : {kWords, kEdn, "[" + kJson + "]\n", "[\n" + kOperations + "]\n"}) {
    expect_write("```json\n" + text + "```\n");
  }
}

TEST(Wrapping, AnObjectMayHoldTheList) {
  expect_write(R"({"name":"a \"b\" {","nodes":["n1"],"history":[)" + kJson + "],\"valid\":null}");
  expect_write("{\n \"operations\":\n[" + kOperations + "]}\n");
  expect_write("{:name \"x\", :history [" + kEdn + "]}");
  EXPECT_FALSE(
      without_wrapping(Source::of_text("h", R"({"type":"ok","f":"txn","ops":[{"f":"r"}]})")));
}

TEST(Wrapping, AListWithoutOpsIsPassedOver) {
  expect_write(R"({"events":[],"ops":[)" + kOperations + "]}");
  expect_write(R"({"events":["begun"],"history":[)" + kJson + "]}");
  expect_write("{:at #inst \"2031-03-09\" :events [] :history [" + kEdn + "] :final ()}");
}

// What is left out may be a write that a read saw.
TEST(Wrapping, NoOpsAreLeftOut) {
  const std::string east = R"({"site":"east","operations":[)" + kOperations + "]}\n";
  const std::string west = R"({"site":"west","operations":[)" + kOperations + "]}\n";
  EXPECT_THAT(bad(east + west), testing::AllOf(testing::StartsWith("h:3:1: expected nothing"),
                                               HasSubstr("jq -c '.operations[]' FILE")));
  EXPECT_THAT(bad(east + kOperations), HasSubstr("h:3:1: expected nothing after the object"));
  EXPECT_THAT(bad(R"({"ops":[)" + kOperations + R"(],"last":[)" + kOperations + "]}"),
              HasSubstr("found a second; if they are one history, put them into one list: jq -c "
                        "'.ops[], .last[]' FILE"));
  EXPECT_THAT(bad("{:site 4 :ops [" + kEdn + "]}\n{:site 5 :ops [" + kEdn + "]}\n"),
              testing::EndsWith("put all into one list"));
}

TEST(Wrapping, OperationsMayBeAListInAnyLayout) {
  const std::string spread =
      "{\n  \"process\": 5,\n  \"f\": \"write\",\n  \"value\": 8,\n  \"call\": 3,\n  \"return\": "
      "4\n}";
  expect_write("[" + kOperations + "]");
  expect_write("[\n" + spread + ",\n]\n");
  expect_write(spread);
  expect_write(kOperations.substr(0, kOperations.size() - 1) + ",\n");
  EXPECT_THAT(bad("[" + spread + ",\n"), HasSubstr("expected an operation"));
}

TEST(LogPayload, PrefixesMayBeginWithABracketOrBeOfASearch) {
  for (const char* before :
       {"[2031-03-09T10:00:00.5Z] ", "[pod/n1/client] ", "[  71.250000] host sh[7]: ", "31:",
        "run/console.log:", "run/console.log:31:", "\x1b[36mn1 |\x1b[0m "}) {
    for (const std::string& text : {kWords, kEdn, kOperations}) {
      std::string log;
      Lines lines(text);
      for (Line line; lines.next(line);) log.append(before).append(line.text).append("\n");
      expect_write(log);
    }
  }
}

TEST(LogPayload, ALineMayBeginWithBlanks) {
  expect_write("  \t\n \tresults of n3\n" + kWords);
  EXPECT_THAT(bad("\t:ok\t:read\t3\n"), HasSubstr("not a known history format"));
}

TEST(JsonLog, HoldsTheLinesOfAnyFormat) {
  const auto wrapped = [](const std::string& text, const std::string& begin,
                          const std::string& end) {
    std::string log;
    Lines lines(text);
    for (Line line; lines.next(line);) {
      log += begin;
      for (const char c : line.text)
        log += c == '"' ? "\\\"" : c == '\t' ? "\\t" : std::string(1, c);
      log += end;
    }
    return log;
  };
  for (const std::string& text : {kWords, kEdn, kOperations, "2031-03-09 10:00:00 x " + kWords}) {
    expect_write(wrapped(text, R"({"log":")",
                         "\\n\",\"stream\":\"stdout\",\"time\":\"2031-03-09T10:00:00Z\"}\n"));
    expect_write(wrapped(text, R"({"_PID":"7","MESSAGE":")", "\"}\n"));
  }
}

TEST(JsonLog, ItsTimesTellTheOrder) {
  const auto line = [](const char* second, const char* op) {
    return std::string(R"({"MESSAGE":")") + op + R"(","__REALTIME_TIMESTAMP":"19308662400000)" +
           second + "\"}\n";
  };
  EXPECT_EQ(good(line("30", "4 :invoke :read nil") + line("40", "4 :ok :read 6") +
                 line("10", "7 :invoke :write 6") + line("20", "7 :ok :write 6"))
                .lines,
            (std::vector<std::uint32_t>{3, 4, 1, 2}));
}

TEST(JsonLog, LinesWithoutATextAreCountedAndOpsAmongThemKept) {
  const std::string logged = R"({"log":"5\t:invoke\t:read\tnil"})";
  const RecordedHistory history = good(logged + "\n{\"level\":\"warn\"}\n{\"level\":\"warn\"}\n");
  EXPECT_EQ(history.ops.size(), 1U);
  EXPECT_THAT(history.notes,
              Contains(HasSubstr("lines that are not ops, skipped: 2, the first is line 2")));
  const std::string read = R"({"log":"{\"f\":\"read\",\"value\":8,\"call\":5,\"return\":6}"})";
  EXPECT_EQ(good(read + "\n" + kOperations).ops.size(), 4U);
}

// As structured loggers write an op: its parts stand beside a message.
TEST(JsonLog, AnEntryMayBeAnOpItself) {
  const std::string begin = R"({"level":"info","msg":"begin"})"
                            "\n";
  const std::string ops =
      R"({"level":"info","msg":"served","op":"write","arg":6,"start":3,"end":4})"
      "\n"
      R"({"level":"info","msg":"served","op":"read","ret":6,"start":5,"end":7})"
      "\n";
  for (const std::string& text : {ops, begin + ops}) {
    const RecordedHistory history = good(text);
    ASSERT_EQ(history.ops.size(), 4U) << text;
    EXPECT_EQ(history.ops[3].value, Value(6));
  }
}

// When it was logged, and how long it took, is all that many say.
TEST(JsonLog, AnEntryMaySayHowLongItsOpTook) {
  for (const char* const took : {"duration_ms", "responseTimeMs"}) {
    const RecordedHistory history =
        good(fmt::format(R"({{"time":1797855956040,"op":"write","value":6,"{0}":5,"msg":"done"}})"
                         "\n"
                         R"({{"time":1797855956060,"op":"read","value":6,"{0}":8,"msg":"done"}})"
                         "\n",
                         took));
    ASSERT_EQ(history.ops.size(), 4U);
    EXPECT_EQ(history.ops[2].time, 17 * kMillisecond);
  }
}

// A web server logs what it was asked, beside what somebody else logged as a text.
TEST(JsonLog, ARequestIsNoOp) {
  const std::string request =
      R"({"time":1797855956040,"method":"GET","url":"/health","responseTime":3,"msg":"done"})"
      "\n";
  const std::string op =
      R"({"time":1797855956060,"msg":"process=5 op=write value=8 start=30 end=40"})"
      "\n";
  for (const std::string& text : {op + request, request + op}) {
    const RecordedHistory history = good(text);
    ASSERT_EQ(history.ops.size(), 2U) << text;
    EXPECT_EQ(history.ops[0].value, Value(8));
  }
}

TEST(LogPayload, PythonMayHaveLoggedADictionary) {
  const RecordedHistory history = good(
      "INFO:root:{'op': 'write', 'arg': 6, 'start': 3, 'end': 4}\n"
      "2031-03-09 10:00:01,250 - test - INFO - {'op': 'read', 'ret': 6, 'start': 5, 'end': 7}\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[3].value, Value(6));
}

TEST(JsonLog, WhatWasLoggedMayBeAnObject) {
  expect_write(R"({"insertId":"a","jsonPayload":)" + kOperations.substr(0, kOperations.size() - 1) +
               R"(,"timestamp":"2031-03-09T10:00:00Z"})" + "\n");
}

TEST(JsonLog, AListOfItsEntriesIsNamed) {
  EXPECT_THAT(
      bad(R"([{"insertId":"a","textPayload":"5\t:invoke\t:read\tnil",)"
          R"("timestamp":"2031-03-09T10:00:00Z"}])"),
      HasSubstr("h:1:1: it is a list of the entries of a log; put each on its own line: jq -c "
                "'.[]' FILE"));
  EXPECT_THAT(bad(R"({"events":[{"timestamp":1930816240000,"message":"5 :invoke :read nil"}]})"),
              HasSubstr("jq -c '.events[]' FILE"));
}

TEST(JsonLog, WhatAJournalLeftOutIsMissed) {
  EXPECT_THAT(bad("{\"MESSAGE\":\"5 :invoke :read nil\"}\n{\"MESSAGE\":null}\n"),
              HasSubstr("h:2:1: expected a string as MESSAGE"));
  EXPECT_EQ(good("{\"MESSAGE\":[53,32,58,111,107,32,58,114,101,97,100,32,57]}\n").ops.at(0).value,
            Value(9));
}

}  // namespace
}  // namespace faultline
