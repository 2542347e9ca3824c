// Times that a log has before its lines: read, compared, and used for the order of ops.
#include "harness/import/order/log_times.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using LineNumbers = std::vector<std::uint32_t>;

Time between(const std::string& first, const std::string& second) {
  StampReader stamps;
  const auto from = stamps.last_in(first);
  const auto to = stamps.last_in(second);
  EXPECT_TRUE(from && to) << first << " " << second;
  EXPECT_FALSE(stamps.mixed());
  return to.value_or(0) - from.value_or(0);
}

TEST(StampReader, ReadsWhatLogsWrite) {
  for (const auto& [first, second] : std::vector<std::pair<const char*, const char*>>{
           {"2031-03-09T23:59:58.5Z ", "2031-03-10T00:00:00.000000000Z "},
           {"2031-03-09 23:59:58,500{GMT}\tINFO\t[x] ", "2031-03-10 00:00:00,000{GMT}\tINFO\t[x] "},
           {"INFO [2031-03-09 23:59:58.500] w 3 - ", "INFO [2031-03-10 00:00:00.0] w 12 - "},
           {"2031-03-09T23:59:58.5+01:00 ", "2031-03-09T18:00:00-0500 "},
           {"Mar  9 23:59:58.5 box app[7]: ", "Mar 10 00:00:00 box app[7]: "},
           {"Dec 31 23:59:58.5 box app[7]: ", "Jan  1 00:00:00 box app[7]: "},
           {"9/Mar/2031:23:59:58.5 ", "10/Mar/2031:00:00:00 "},
           {"I0309 23:59:58.500000  7 a.go:3] ", "I0310 00:00:00.000000  7 a.go:3] "},
           {"2031/03/09 23:59:58.500000 ", "2031/03/10 00:00:00 "},
           {"[23:59:58.5] ", "[00:00:00.0] "},
           {"9/3/2031 12:59:58.5 PM ", "9/3/2031 1:00:00 PM "},
           {"11:59:58.5 AM - ", "12:00:00 PM - "},
           {"2031-03-09 11:59:58.5\u202fpm ", "2031-03-10 12:00:00\u202fam "},
           {"[   71.250000] ", "[   72.750000] "},
           {"1930866240.25 box ", "1930866241.75 box "},
           {"1930866240250 ", "1930866241750 "}}) {
    EXPECT_EQ(between(first, second), 1500 * kMillisecond) << first;
  }
}

TEST(StampReader, WhatIsNoTimeIsNone) {
  for (const char* text : {"", "INFO ", "10.0.0.1:2379 ", "n1 | ", "[pod/n1/x] ", "17:", "1:2:3 ",
                           "99:10:10 ", "v1.25.3 ", "1234 ", "99999999999999999999.5 "}) {
    EXPECT_FALSE(StampReader().last_in(text)) << text;
  }
  EXPECT_FALSE(time_of_text("2031-03-09T23:59:58Z and more"));
  StampReader stamps;
  stamps.last_in("2031-03-09 23:59:58 ");
  EXPECT_FALSE(stamps.last_in("23:59:59 "));
  EXPECT_TRUE(stamps.mixed());
}

// A write of 6 that lasts from :10 to :20, and a read from :30 to :40, in the file before it.
const std::vector<std::pair<std::string, std::string>> kClients = {
    {":30", "4\t:invoke\t:read\tnil\n"},
    {":40", "4\t:ok\t:read\t6\n"},
    {":10", "7\t:invoke\t:write\t6\n"},
    {":20", "7\t:ok\t:write\t6\n"}};

std::string log(const std::string& before, const std::string& behind) {
  std::string text;
  for (const auto& [second, op] : kClients) text += before + second + behind + op;
  return text;
}

TEST(LogTimes, ClientsThatWerePutTogetherAreInTheOrderOfTheirStamps) {
  const std::string time = "2031-03-09 23:59";
  for (const std::string& text :
       {log(time, ",250{GMT}\tINFO\t[jepsen worker 1] jepsen.util: "),
        log(time, " INFO  jepsen.util - "),
        log("INFO [" + time, ",1] jepsen worker 3 - jepsen.util "), log("[" + time, "Z] "),
        log("Mar 9 23:59", " box sh[8]: "), log("[pod/n1/c] 2031-03-09T23:59", ".0Z ")}) {
    const RecordedHistory history = good(text);
    EXPECT_EQ(history.lines, (LineNumbers{3, 4, 1, 2})) << text;
    EXPECT_EQ(history.ops.at(3).time, 30 * kSecond) << text;
  }
}

TEST(LogTimes, OneRecorderMayWriteALineAMomentLate) {
  const std::string day = "2031-03-09 23:59:10,";
  const std::string who = "{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ";
  const RecordedHistory history =
      good(day + "301" + who + "1\t:invoke\t:write\t6\n" + day + "303" + who +
           "2\t:invoke\t:read\tnil\n" + day + "302" + who + "1\t:ok\t:write\t6\n" + day + "303" +
           who + "1\t:invoke\t:read\tnil\n" + day + "303" + who + "2\t:ok\t:read\tnil\n" + day +
           "303" + who + "2\t:invoke\t:read\tnil\n" + day + "303" + who + "1\t:ok\t:read\t6\n");
  EXPECT_EQ(history.lines, (LineNumbers{1, 3, 2, 4, 5, 6, 7}));
}

TEST(LogTimes, AClockThatWasSetBackTellsNoOrder) {
  const RecordedHistory history = good(
      "23:10:05 1\t:invoke\t:write\t6\n23:10:06 2\t:invoke\t:read\tnil\n"
      "22:10:06 1\t:ok\t:write\t6\n22:10:07 2\t:ok\t:read\tnil\n");
  EXPECT_EQ(history.lines, (LineNumbers{1, 2, 3, 4}));
  EXPECT_THAT(history.notes, testing::Contains(HasSubstr("as if the clock had been set back")));
}

TEST(LogTimes, LinesWithoutOneAreWhereTheyStand) {
  const RecordedHistory history = good(
      "10:00:09 4\t:invoke\t:read\tnil\n4\t:ok\t:read\t6\n"
      "10:00:01 7\t:invoke\t:write\t6\n10:00:02 7\t:ok\t:write\t6\n");
  EXPECT_EQ(history.lines, (LineNumbers{3, 4, 1, 2}));
}

TEST(KnownOrder, ClientsOneBehindAnotherWithoutTimesAreRefused) {
  const auto client = [](const std::string& process, const std::string& before = "") {
    std::string text;
    for (const char* op : {":invoke\t:write\t5\n", ":ok\t:write\t5\n", ":invoke\t:read\tnil\n",
                           ":ok\t:read\t5\n", ":invoke\t:read\tnil\n", ":ok\t:read\t5\n"}) {
      text.append(before).append(process).append("\t").append(op);
    }
    return text;
  };
  EXPECT_THAT(bad(client("3") + client("4")),
              HasSubstr("h:7: here the operations of other clients"));
  EXPECT_THAT(bad(client("3", "10:00:01 ") + client("4", "10:00:01 ")), HasSubstr("h:7: here"));
  EXPECT_EQ(good(client("3", "10:00:01 ") + client("4", "10:00:02 ")).ops.size(), 12U);
  const std::string fault = ":nemesis\t:info\t:start\tnil\n";
  EXPECT_THAT(bad(fault + client("3") + client("4") + fault), HasSubstr("h:8: here"));
  const std::string crashed = client("3") + "3\t:invoke\t:write\t1\n3\t:info\t:write\t1\n";
  EXPECT_EQ(good(crashed + client("8")).ops.size(), 14U) << "the same thread goes on";
  EXPECT_EQ(good(client("3") + "4\t:invoke\t:read\tnil\n4\t:ok\t:read\t5\n").ops.size(), 8U);
}

// As in the small histories that people write by hand.
TEST(KnownOrder, ManyClientsWithOneOperationEachAreAHistory) {
  std::string text;
  for (const auto& [one, other] : {std::pair{"3", "4"}, std::pair{"5", "6"}}) {
    for (const char* type : {"\t:invoke", "\t:ok"}) {
      for (const char* process : {one, other})
        text.append(process).append(type).append("\t:read\t8\n");
    }
  }
  EXPECT_EQ(good(text).ops.size(), 8U);
}

TEST(KnownOrder, ClientsThatShareNothingNeedNone) {
  const auto client = [](const std::string& process, const std::string& key) {
    std::string text;
    for (const char* op : {":invoke :f :write", ":ok :f :write", ":invoke :f :read", ":ok :f :read",
                           ":invoke :f :read", ":ok :f :read"}) {
      text += "{:process " + process + " :key " + key + " :value 5 :type " + op + "}\n";
    }
    return text;
  };
  EXPECT_EQ(good(client("1", "8") + client("2", "9")).ops.size(), 12U);
  EXPECT_THAT(bad(client("1", "8") + client("2", "8")), HasSubstr("their order is unknown"));
}

}  // namespace
}  // namespace faultline
