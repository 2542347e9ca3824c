// faultline check: operations of which the file does not clearly say how they ended, or when.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/answers.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

class DoubtfulEndsTest : public AnswersTest {
 protected:
  // A function with its value, and more.
  static std::string done(const char* f, const std::string& value, const std::string& more = "") {
    return fmt::format(R"("f":"{}","value":{}{})", f, value, more);
  }

  void expect_answer(int code, const std::vector<std::string>& ops, const char* text) const {
    const Ended ended = check(operations(ops));
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(text));
  }
};

TEST_F(DoubtfulEndsTest, APlainErrorIsNoValue) {
  for (const char* const said : {"\"TIMEOUT\"", "\"SocketException\"", "\"ERR no leader\""}) {
    expect_answer(0, {done("write", "7"), done("read", said), done("read", "7")},
                  "reads returned an error instead of a value");
  }
  expect_answer(1, {done("write", "7"), done("read", "\"TIMEOUT\""), done("read", "8")}, "invalid");
}

TEST_F(DoubtfulEndsTest, APlainErrorMayBeAValue) {
  const std::string swap = done("cas", R"(["pending","failed"])", R"(,"result":true)");
  const std::string stale = done("read", "\"pending\"");
  const char* const initially = R"(--initial "pending")";
  const Ended replaced = check(operations({swap, stale}), initially);
  EXPECT_EQ(replaced.code, 1) << replaced.out << replaced.err;
  const std::string lost = operations({stale, done("write", "7"), stale});
  const Ended doubted = check(lost, std::string(initially) + " --evidence e.jsonl");
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("a later read still returned \"pending\""));
  const Ended verified = program.run("verify e.jsonl");
  EXPECT_EQ(verified.code, 2) << verified.out;
  EXPECT_THAT(verified.out, HasSubstr("no evidence was left for the verdict, unknown"));
  EXPECT_EQ(check(operations({stale, done("write", "7")}), initially).code, 0);
  EXPECT_EQ(check(lost).code, 0) << "where nobody says so, it is an error";
}

TEST_F(DoubtfulEndsTest, WhatLooksLikeNoValueIsNoFault) {
  for (const char* const said : {"\"?\"", "\"NaN\"", "\"N/A\"", "\"-\"", "-1", "503"}) {
    expect_answer(2, {done("write", "7"), done("read", said), done("read", "7")}, said);
  }
  expect_answer(2, {done("write", "\"w7\""), done("read", "\"??\""), done("read", "\"w7\"")},
                "\"??\" says how a read ended");
  expect_answer(1, {done("write", "7"), done("read", "8")}, "which nothing had written");
  expect_answer(1, {done("write", "\"w7\""), done("read", "\"w8\"")}, "which nothing had written");
}

TEST_F(DoubtfulEndsTest, WhatFailedInAWordMayHaveHappened) {
  const std::string found = done("dequeue", "3");
  for (const char* const said : {"\"FAILED\"", "\"timeout\"", "\"error\""}) {
    expect_answer(0, {done("enqueue", "3", fmt::format(R"(,"result":{})", said)), found}, "valid");
  }
  expect_answer(2, {done("enqueue", "3", R"(,"success":false)"), found},
                R"("success":false on line 1 means that the outcome)");
  expect_answer(1, {done("enqueue", "3", R"(,"type":"fail")"), found}, "recorded as failed");
  // Nothing came out of it, though it was there.
  expect_answer(2,
                {done("enqueue", "3", R"(,"result":null)"), found,
                 done("enqueue", "4", R"(,"result":"?")"), done("dequeue", "null")},
                "\"?\" on line 3 means that the outcome");
}

TEST_F(DoubtfulEndsTest, ADurationOfZeroMaySayThatNothingCameBack) {
  const auto timed = [](const char* f, const char* value, int start, int took) {
    return fmt::format(R"({{"process":{},"f":"{}","value":{},"start_ms":{},"took_ms":{}}})"
                       "\n",
                       start % 2, f, value, 100 * start, took);
  };
  const std::string lost =
      timed("write", "7", 10, 35) + timed("read", "7", 20, 42) + timed("read", "null", 30, 0);
  const Ended doubted = check(lost);
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("if a duration of 0 on line 3 means that the outcome"));
  const std::string fast = timed("read", "7", 15, 0) + timed("write", "8", 40, 29);
  EXPECT_EQ(check(lost + fast).code, 1) << "others returned as soon";
}

TEST_F(DoubtfulEndsTest, ATableMayHaveNanForAnError) {
  const char* const lost =
      "process,f,value,call,return\n0,write,7,10,20\n1,read,NaN,30,40\n1,read,7,50,60\n";
  const Ended ended = check(lost);
  EXPECT_EQ(ended.code, 2) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("NaN on line 3"));
  EXPECT_EQ(check("process,f,value,call,return\n0,write,7.0,10,20\n1,read,NaN,30,40\n").code, 1)
      << "so pandas writes that nothing was there";
}

TEST_F(DoubtfulEndsTest, ATotalTellsWhatWasAdded) {
  expect_answer(
      2,
      {done("increment", "4"), done("increment", "6"), done("increment", "11"), done("read", "11")},
      "if the value of an add is the new total, the history is valid");
  expect_answer(
      1,
      {done("increment", "4"), done("increment", "6"), done("increment", "11"), done("read", "9")},
      "invalid");
}

TEST_F(DoubtfulEndsTest, ATimeMayBeOfACallOrOfAnEnd) {
  const auto op = [](int client, const char* f, int value, int ts, int took) {
    return fmt::format(R"({{"client":{},"op":"{}","value":{},"ts_ms":{},"latency_ms":{}}})"
                       "\n",
                       client, f, value, ts, took);
  };
  // In the order of their calls, as others log their ends.
  const std::string calls = op(1, "write", 1, 1000, 5) + op(1, "write", 2, 2000, 50) +
                            op(2, "read", 1, 2010, 5) + op(1, "write", 3, 3000, 50);
  const Ended began = check(calls);
  EXPECT_EQ(began.code, 2) << began.out << began.err;
  EXPECT_THAT(began.out,
              HasSubstr("if \"ts_ms\" is when an operation began, the history is valid"));
  // One client's behind the other's, as others log nothing.
  const std::string ends = op(1, "write", 1, 9000, 5) + op(1, "write", 2, 10'000, 5) +
                           op(2, "read", 1, 9999, 50) + op(2, "read", 1, 10'010, 50);
  const Ended ended = check(ends);
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out,
              HasSubstr("if \"ts_ms\" is when an operation ended, the history is valid"));
  EXPECT_EQ(check(calls + op(2, "read", 1, 4000, 5)).code, 1) << "whatever it is";
  const Ended table = check(
      "client,op,value,ts,latency_ms\n1,write,1,1000.000,5\n1,write,2,2000.000,50\n"
      "2,read,1,2000.010,5\n");
  EXPECT_EQ(table.code, 2) << table.out << table.err;
}

// An operation with its times by two clocks, in seconds.
std::string by_two_clocks(const char* client, const char* f, const char* value, int day,
                          int steady) {
  return fmt::format(
      R"({{"client":"{}","op":"{}","value":{},"start_ns":{}000000000,"end_ns":{}000000010,)"
      R"("start_time":"2026-05-02T10:00:{:02}.0Z","end_time":"2026-05-02T10:00:{:02}.1Z"}})"
      "\n",
      client, f, value, steady, steady, day, day);
}

TEST_F(DoubtfulEndsTest, SteadyClocksOfTwoMachinesTellNoOrder) {
  std::string writes;
  for (int i = 1; i <= 4; ++i) writes += by_two_clocks("a", "write", "7", 10 + i, 900 + i);
  const Ended doubted = check(writes + by_two_clocks("b", "read", "null", 20, 890));
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(
      doubted.out,
      HasSubstr("by the time of day, which the file also records, the history has a violation"));
  // The time of day was set back while both were at work.
  EXPECT_EQ(
      check(by_two_clocks("b", "read", "null", 9, 899) + writes +
            by_two_clocks("a", "write", "8", 4, 905) + by_two_clocks("b", "read", "8", 5, 906))
          .code,
      0)
      << "one steady clock";
}

// What two clients did in turn, each in a file of its own; the second one's clock is so much ahead.
void spill_clients(const Program& program, int ahead, int last) {
  std::string writer;
  std::string reader;
  for (int i = 1; i <= 9; ++i) {
    const int time = 1000 * i;
    writer += fmt::format(R"({{"process":"a","f":"write","value":{},"call":{},"return":{}}})"
                          "\n",
                          i, time, time + 400);
    reader += fmt::format(R"({{"process":"b","f":"read","value":{},"call":{},"return":{}}})"
                          "\n",
                          i == 9 ? last : i, time + 500 + ahead, time + 900 + ahead);
  }
  program.write("clients/a.jsonl", writer);
  program.write("clients/b.jsonl", reader);
}

// Whoever asks an old and a new replica by turns sees a value replaced again and again: if each
// time were held against each read, this would take minutes.
TEST_F(DoubtfulEndsTest, ManyStaleReadsAreSoonJudged) {
  std::vector<std::string> ops{R"("f":"write","value":1)", R"("f":"write","value":2)"};
  for (int i = 0; i < 600'000; ++i) {
    ops.push_back(fmt::format(R"("f":"read","value":{})", 1 + i / 2 % 2));
  }
  EXPECT_EQ(check(operations(ops)).code, 1);
}

TEST_F(DoubtfulEndsTest, ClocksOfClientsMayDiffer) {
  std::filesystem::create_directory(program.path("clients"));
  for (const int ahead : {-7000, 7000}) {
    spill_clients(program, ahead, 9);
    const Ended ended = program.run("check clients");
    EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("if the clocks of the clients are"));
    spill_clients(program, ahead, 4);
    EXPECT_EQ(program.run("check clients").code, 1) << "whatever the clocks are";
  }
  spill_clients(program, 0, 8);
  EXPECT_EQ(program.run("check clients").code, 1) << "one stale read";
}

}  // namespace
}  // namespace faultline
