#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

Op with_error(Op op, Symbol error) {
  op.error = error;
  return op;
}

TEST(EtcdLog, ReadsTheGrammar) {
  const RecordedHistory history = good(
      "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n"
      "INFO  jepsen.util - 1   :invoke :cas    [1 0]\r\n"
      "INFO\tjepsen.util\t-\t2 :invoke :write -4\n"
      "INFO  jepsen.util - 0\t:ok\t:read\tnil\n"
      "INFO  jepsen.util - 1   :fail   :cas    [1 0]\n"
      "INFO  jepsen.util - 2   :info   :write  :timed-out\n"
      "INFO  jepsen.util - 0   :invoke :read   nil\n"
      "INFO  jepsen.util - 0   :fail   :read   :timed-out\n"
      "INFO  jepsen.util - 3   :invoke :cas    [2 3]\n"
      "INFO  jepsen.util - 3   :fail   :cas    :timed-out");
  EXPECT_EQ(history.format, "etcd-log");
  EXPECT_FALSE(history.nil_read_unconstrained);
  EXPECT_TRUE(history.notes.empty());
  EXPECT_EQ(
      history.ops,
      (History{op(0, OpType::invoke, "read"), op(1, OpType::invoke, "cas", Value(1, 0)),
               op(2, OpType::invoke, "write", -4), op(0, OpType::ok, "read"),
               with_error(op(1, OpType::fail, "cas", Value(1, 0)), kMismatch),
               with_error(op(2, OpType::info, "write", -4), kTimeout),
               op(0, OpType::invoke, "read"), with_error(op(0, OpType::fail, "read"), kTimeout),
               op(3, OpType::invoke, "cas", Value(2, 3)),
               with_error(op(3, OpType::fail, "cas", Value(2, 3)), kTimeout)}));
}

TEST(EtcdLog, ReadsTheNemesisAndOtherErrors) {
  const RecordedHistory history = good(
      "INFO  jepsen.util - :nemesis :info :start nil\n"
      "INFO  jepsen.util - :nemesis :info :start \"Cut off {:n1 #{:n2}}\"\n"
      "INFO  jepsen.util - :nemesis :info :stop Cut off {:n1\n"
      "INFO  jepsen.util - 4 :invoke :write 1\n"
      "INFO  jepsen.util - 4 :info :write :connection-lost\n"
      "INFO  jepsen.util - 5 :invoke :cas [1 2]\n"
      "INFO  jepsen.util - 5 :fail :cas [1 2] :timed-out\n");
  ASSERT_EQ(history.ops.size(), 7U);
  EXPECT_EQ(history.ops[0], op(kNemesis, OpType::info, "start"));
  EXPECT_EQ(history.ops[1].value, Value("Cut off {:n1 #{:n2}}"));
  EXPECT_EQ(history.ops[2].value, Value("Cut off {:n1"));
  EXPECT_EQ(history.ops[4].error.name(), "connection-lost");
  EXPECT_EQ(history.ops[4].value, Value(1));
  EXPECT_EQ(history.ops[6].error, kTimeout);
}

TEST(EtcdLog, CountsTheLinesItSkips) {
  const RecordedHistory history = good(
      "\n[main] starting {\nWARN  jepsen.util - 0 :invoke :read nil\n"
      "INFO  jepsen.core - hello\nINFO  jepsen.util - Everything looks good!\n"
      "INFO  jepsen.util - 0 :invoke :read nil\nINFO jepsen.util -\n"
      "INFO  jepsen.util - 0 :done :read nil\nINFO  jepsen.util - 0 :ok read nil\n"
      "INFO  jepsen.utils - 0 :ok :read nil\n");
  EXPECT_EQ(history.ops.size(), 1U);
  EXPECT_THAT(history.notes,
              ElementsAre("lines that are not ops, skipped: 8, the first is line 2"));
}

// Another program's output does not end its line, or none is between two ops.
TEST(EtcdLog, AnOpBehindOtherTextIsRead) {
  const RecordedHistory history = good(
      "still at it .. INFO  jepsen.util - 2 :invoke :write 9\n"
      "INFO  jepsen.util - 2 :ok :write 9INFO  jepsen.util - 5 :invoke :read nil\n");
  EXPECT_EQ(history.ops, (History{op(2, OpType::invoke, "write", 9), op(2, OpType::ok, "write", 9),
                                  op(5, OpType::invoke, "read")}));
  EXPECT_EQ(history.lines, (std::vector<std::uint32_t>{1, 2, 2}));
  EXPECT_THAT(bad("INFO  jepsen.util - 5 :ok :read 9...\n"),
              StartsWith("h:1:33: expected a number"));
}

TEST(JepsenLog, ReadsTheLinesOfEveryAge) {
  for (const std::string before :
       {"INFO [2018-05-02 10:00:01,250] jepsen worker 7 - jepsen.util ",
        "2023-05-02 10:00:01,250{GMT}\tINFO\t[jepsen worker 7] jepsen.util: ",
        "INFO\t[jepsen worker 7] jepsen.print: ",
        "\x1b[32mINFO\x1b[0m [jepsen worker 7] \x1b[1mjepsen.util\x1b[0m - ",
        "May 02 10:00:01 host lein[77]: INFO\t[jepsen worker 7] jepsen.util: "}) {
    const RecordedHistory history =
        good(before + "7\t:invoke\t:cas\t[8 9]\n" + before + "7\t:fail\t:cas\t[8 9]\t:not-found\n");
    EXPECT_EQ(history.format, "jepsen-log") << before;
    EXPECT_TRUE(history.nil_read_unconstrained);
    EXPECT_EQ(
        history.ops,
        (History{op(7, OpType::invoke, "cas", Value(8, 9)),
                 with_error(op(7, OpType::fail, "cas", Value(8, 9)), Symbol::of("not-found"))}));
  }
}

TEST(JepsenLog, TwoTestsAreNoHistory) {
  const std::string test =
      "INFO\t[jepsen test runner] jepsen.core: Running test:\n"
      "INFO\t[jepsen worker 7] jepsen.util: 7\t:invoke\t:read\tnil\n";
  EXPECT_EQ(good(test).ops.size(), 1U);
  EXPECT_THAT(bad(test + test), StartsWith("h:4:1: expected one test, found an op of another"));
}

TEST(LogPayload, WhatALogPutsBeforeAnyFormatIsLeftOut) {
  const std::string time = "2026-05-02T10:00:01.2500000Z ";
  const std::string words = "3\t:invoke\t:write\t1\n";
  const std::string map = "{:process 3, :type :invoke, :f :write, :value 1}\n";
  const std::string columns = "[5,3,\"invoke\",\"write\",null,1]\n";
  for (const std::string& line : {words, map, columns}) {
    for (const std::string& before :
         {time, "May 02 10:00:01 host sh[7]: " + time, "n1  | " + time, time + "stdout F "}) {
      const RecordedHistory history = good(time + "Run cat it\n" + before + line);
      ASSERT_EQ(history.ops.size(), 1U) << before << line;
      EXPECT_EQ(history.ops[0].value, Value(1));
      EXPECT_EQ(history.lines[0], 2U);
      EXPECT_THAT(history.notes,
                  ElementsAre(testing::HasSubstr("skipped: 1, the first is line 1")));
    }
  }
}

TEST(LogPayload, OtherProgramsMayWriteBetweenTheOps) {
  const std::string invoked = "{:process 5, :type :invoke, :f :write, :value 8}\n";
  const std::string done = "{:process 5, :type :ok, :f :write, :value 8}\n";
  for (const char* noise : {"retrying ...\n", "waiting...", "waiting... "}) {
    const RecordedHistory history = good(fmt::format("{}{}{}", invoked, noise, done));
    ASSERT_EQ(history.ops.size(), 2U) << noise;
    EXPECT_EQ(history.ops[1].value, Value(8)) << noise;
  }
  EXPECT_THAT(good(invoked + "retrying ...\n" + done).notes,
              ElementsAre(HasSubstr("lines that are not ops, skipped: 1, the first is line 2")));
  EXPECT_NE(bad(invoked + ":type :ok, :f :write}\n" + done), "no error") << "a part of an op";
}

// Whether it is process 5 or 35 cannot be seen where a text ends in a number.
TEST(LogPayload, WordsGluedToATextAreNotLeftOut) {
  const std::string words = "5\t:invoke\t:write\t8\n";
  for (const char* before : {"", "up\n"}) {
    EXPECT_THAT(bad(before + words + "attempt 3waiting...5\t:ok\t:write\t8\n"),
                HasSubstr("found one after the text of another program"));
  }
  EXPECT_EQ(good("up\n" + words + "attempt 3 was :ok\n").ops.size(), 1U);
}

TEST(LogPayload, AnOpMayBeQuotedAsThePartOfALine) {
  const std::string before = "time=\"2031-03-09T10:00:00Z\" level=info id=\"7\" msg=";
  const std::string map =
      before +
      R"("{\"process\":5,\"f\":\"write\",\"value\":\"a\\\"b\",\"call\":3,\"return\":4}" n=1)";
  const RecordedHistory history = good("up\n" + map + "\n");
  ASSERT_EQ(history.ops.size(), 2U);
  EXPECT_EQ(history.ops[0].value, Value("a\"b"));
  EXPECT_EQ(history.lines[0], 2U);
  EXPECT_EQ(good(before + R"("5\t:ok\t:read\t12")" + "\n").ops.at(0).value, Value(12));
  EXPECT_EQ(good("up\n5\t:ok\t:read\t12\n" + before + R"("{\"nodes\":3}")" + "\nup\n").ops.size(),
            1U);
}

TEST(LogPayload, TheMarksOfTerminalsAreLeftOut) {
  const std::string op = "{:process 5, :type :invoke, :f :write, :value 8}";
  for (const char* mark : {"\x1b_bk;t=1777716000123\x07", "\x1b]0;title\x1b\\", "\x1b[?25l",
                           "\x1b[0K", "\x1b(B", "\x1b[1;31m"}) {
    EXPECT_EQ(good(mark + op + "\x1b[0m\n").ops.size(), 1U) << mark + 1;
  }
}

TEST(EtcdLog, AnOpItCannotReadIsAnError) {
  const std::string first = "INFO  jepsen.util - 0 :invoke :read nil\n";
  EXPECT_THAT(bad(first + "INFO  jepsen.util - 0 :ok :read [1 2\n"),
              StartsWith("h:2:33: expected a ']' that closes this '['"));
  EXPECT_THAT(bad(first + "INFO  jepsen.util - 0 :ok :read\n" + first),
              StartsWith("h:2:32: expected the value of the op, found the end of the line"));
  EXPECT_THAT(bad(first + "INFO  jepsen.util - 99999999999 :ok :read 1\n"),
              StartsWith("h:2:21: expected a process from 0 to 2147483647"));
}

TEST(HistoryTxt, ReadsWhatJepsenPrints) {
  const RecordedHistory history = good(
      "0\t:invoke\t:cas\t[1 2]\n"
      ":nemesis\t:info\t:start-partition\t:majority\n"
      "0\t:info\t:cas\t[1 2]\t:timeout\n"
      "1\t:fail\t:write\t3\t[:unavailable \"no leader\"]\r\n"
      "2\t:info\t:write\t4\tjava.net.SocketException: Broken pipe\n"
      "\tat java.net.Foo\n"
      "3\t:ok\t:read\tnil\n");
  EXPECT_EQ(history.format, "history-txt");
  EXPECT_TRUE(history.nil_read_unconstrained);
  EXPECT_EQ(history.ops, (History{op(0, OpType::invoke, "cas", Value(1, 2)),
                                  op(kNemesis, OpType::info, "start-partition", "majority"),
                                  with_error(op(0, OpType::info, "cas", Value(1, 2)), kTimeout),
                                  with_error(op(1, OpType::fail, "write", 3),
                                             Symbol::of("[:unavailable \"no leader\"]")),
                                  with_error(op(2, OpType::info, "write", 4),
                                             Symbol::of("java.net.SocketException: Broken pipe")),
                                  op(3, OpType::ok, "read")}));
  EXPECT_THAT(history.notes, ElementsAre("lines that continue the error of an op, skipped: 1"));
}

TEST(HistoryTxt, ALastLineThatBreaksOffIsDroppedOrDoubted) {
  const std::string whole = "5\t:invoke\t:read\tnil\n5\t:ok\t:read\t12\n";
  EXPECT_FALSE(good(whole).may_be_cut);
  for (std::size_t size = whole.find('\n') + 2; size < whole.size(); ++size) {
    const RecordedHistory history = good(whole.substr(0, size));
    if (history.ops.size() == 2) {
      EXPECT_TRUE(history.may_be_cut) << size;
    } else {
      EXPECT_THAT(history.notes, ElementsAre("line 2, the last one, was torn and is dropped"));
    }
  }
}

TEST(HistoryTxt, NamesABadLine) {
  EXPECT_THAT(bad("0\t:invoke\t:read\tnil\nnonsense\n"), StartsWith("h:2:1: expected an op:"));
  EXPECT_THAT(bad("0\t:invoke\t:read\tnil\n0\t:ok\t:read\t\n"),
              StartsWith("h:2:13: expected the value of the op, found the end of the line"));
  EXPECT_THAT(bad("0\t:invoke\t:read\t(\n"),
              StartsWith("h:1:17: expected a ')' that closes this '('"));
}

}  // namespace
}  // namespace faultline
