// Lines in another order than that of time, in each format that has times.
#include "harness/store/order/event_order.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/store/jsonl/jsonl.hpp"
#include "tests/harness/import/reading.hpp"

namespace faultline::event_order_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

const std::string kHeader(formats::kJsonlHeader);
using LineNumbers = std::vector<std::uint32_t>;

TEST(EventOrder, TheLogsOfClientsMayBePutTogether) {
  const std::string first = "[7,4,\"invoke\",\"write\",null,5]\n[9,4,\"ok\",\"write\",null,5]\n";
  const std::string second = "[2,6,\"invoke\",\"read\"]\n[8,6,\"ok\",\"read\",null,5]\n";
  const RecordedHistory history = good(kHeader + first + kHeader + second);
  EXPECT_EQ(history.lines, (LineNumbers{5, 2, 6, 3}));
  EXPECT_THAT(history.notes, ElementsAre(HasSubstr("not in the order of time")));
  EXPECT_THAT(good(kHeader + "[1,4,\"info\",\"read\"]\n[1,6,\"ok\",\"read\"]\n").notes, IsEmpty());
}

TEST(EventOrder, EdnWithoutAnIndexIsPutInOrder) {
  const std::string late = "{:process 1 :type :invoke :f :read :time 30}\n";
  const std::string early = "{:process 2 :type :invoke :f :read :time 20}\n";
  EXPECT_EQ(good(late + early).lines, (LineNumbers{2, 1}));
  const std::string untimed = "{:process 3 :type :invoke :f :read}\n";
  EXPECT_EQ(good(early + untimed + late).lines, (LineNumbers{1, 2, 3}));
  EXPECT_THAT(bad(late + untimed + early), HasSubstr("some ops have no time"));
}

TEST(EventOrder, AnIndexOfMinusOneIsNone) {
  EXPECT_EQ(good("{:type :invoke :index -1}\n{:type :ok :index -1}\n").lines, (LineNumbers{1, 2}));
}

TEST(EventOrder, AnIndexThatTimesContradictIsThatOfTheLines) {
  const std::string late = "{:process 1 :type :invoke :f :read :time 30 :index 0}\n";
  const std::string early = "{:process 2 :type :invoke :f :read :time 20 :index 1}\n";
  EXPECT_EQ(good(late + early).lines, (LineNumbers{2, 1}));
  EXPECT_EQ(
      good("{:type :invoke :process 1 :index 1}\n{:type :invoke :process 2 :index 0}\n").lines,
      (LineNumbers{2, 1}));
}

TEST(EventOrder, EachClientMayHaveCountedItsOwnOps) {
  const std::string one = "{:process 1 :type :invoke :f :read :time 30 :index 0}\n";
  const std::string other = "{:process 2 :type :invoke :f :read :time 20 :index 0}\n";
  EXPECT_EQ(good(one + other).lines, (LineNumbers{2, 1}));
}

TEST(EventOrder, TimesMayHaveOtherNamesAndBeTexts) {
  for (const auto& [name, late, early] :
       std::vector<std::tuple<const char*, const char*, const char*>>{
           {"timestamp", "\"2031-03-09T10:00:01.5Z\"", "\"2031-03-09T12:00:01.2+02:00\""},
           {"ts", "1930866240.5", "1930866240.25"},
           {"at", "3", "2.5"},
           {"time", "3.5", "3"},
           {"time_ns", "9000", "8000"}}) {
    const auto line = [name = name](const char* process, const char* time) {
      return std::string("{\"process\":") + process + ",\"type\":\"invoke\",\"f\":\"read\",\"" +
             name + "\":" + time + "}\n";
    };
    EXPECT_EQ(good(line("1", late) + line("2", early)).lines, (LineNumbers{2, 1})) << name;
  }
}

// As what a search for logs exports.
TEST(EventOrder, TheNewestMayComeFirst) {
  const auto line = [](const char* type, const char* process, const char* time) {
    return std::string("{:process ") + process + " :type " + type + " :f :read :time " + time +
           "}\n";
  };
  const std::string newest_first = line(":ok", "2", "40") + line(":invoke", "2", "30") +
                                   line(":ok", "1", "20") + line(":invoke", "1", "20");
  const RecordedHistory history = good(newest_first);
  EXPECT_EQ(history.lines, (LineNumbers{4, 3, 2, 1}));
  EXPECT_THAT(history.notes, ElementsAre(HasSubstr("the newest come first")));
  const std::string sorted_as_text =
      kHeader + "[100,4,\"ok\",\"write\",null,5]\n" + "[20,4,\"invoke\",\"write\",null,5]\n";
  EXPECT_EQ(good(sorted_as_text).lines, (LineNumbers{3, 2}));
}

TEST(EventOrder, TheListsOfClientsMayStandOneBehindTheOther) {
  const std::string first =
      "[{:process 1 :type :invoke :f :read :time 30}\n"
      " {:process 1 :type :ok :f :read :time 40}]\n";
  const std::string second = "[{:process 2 :type :invoke :f :read :time 10}]\n";
  EXPECT_EQ(good(first + second).lines, (LineNumbers{3, 1, 2}));
  const std::string untimed = "[{:process 1 :type :invoke :f :read}]\n";
  EXPECT_THAT(bad(untimed + untimed), HasSubstr("unless each op has a :time"));
}

// A logger adds its own clock, in another unit.
TEST(EventOrder, OnlyTheTimeOfTheOpCountsWhereItHasTwo) {
  const auto line = [](const char* process, const char* time, const char* ts) {
    return std::string("{\"ts\":") + ts + ",\"process\":" + process +
           ",\"type\":\"invoke\",\"time\":" + time + "}\n";
  };
  EXPECT_EQ(good(line("1", "30", "7.5") + line("2", "20", "8")).lines, (LineNumbers{2, 1}));
}

TEST(EventOrder, AClientWhoseTimeGoesBackIsRefused) {
  EXPECT_THAT(bad(kHeader + "[5,1,\"invoke\",\"read\"]\n[6,1,\"ok\",\"read\"]\n"
                            "[1,1,\"invoke\",\"read\"]\n"),
              StartsWith("h:4: the time of process 1 goes back here, from 6 to 1"));
}

TEST(EventOrder, AtTheSameTimeInvocationsComeFirst) {
  EXPECT_EQ(good(kHeader + "[3,1,\"invoke\",\"read\"]\n[5,1,\"ok\",\"read\"]\n"
                           "[5,2,\"invoke\",\"read\"]\n[6,2,\"ok\",\"read\"]\n"
                           "[1,3,\"invoke\",\"read\"]\n")
                .lines,
            (LineNumbers{6, 2, 4, 3, 5}));
}

// Which of two clients was first is not known if both end an operation and begin another at once.
TEST(EventOrder, WhereTimesAreCoarseClientsMayBeSeveralProcesses) {
  const auto client = [](const std::string& process) {
    return "[1," + process + ",\"invoke\",\"read\"]\n[2," + process + ",\"ok\",\"read\"]\n[2," +
           process + ",\"invoke\",\"read\"]\n";
  };
  const RecordedHistory history = good(kHeader + client("1") + client("2"));
  EXPECT_EQ(history.lines, (LineNumbers{2, 5, 7, 3, 4, 6, 4, 7}));
  EXPECT_EQ(history.clients, (std::map<Process, Process>{{5, 2}}));
  const std::string among_others = "[1,3,\"invoke\",\"read\"]\n" + client("1");
  EXPECT_EQ(good(kHeader + among_others + "[2,3,\"ok\",\"read\"]\n" + client("2")).lines,
            (LineNumbers{2, 3, 7, 9, 4, 5, 6, 8, 5, 9}));
  EXPECT_EQ(
      good(kHeader + client("1") + "[1,2,\"invoke\",\"read\"]\n[2,2,\"ok\",\"read\"]\n").lines,
      (LineNumbers{2, 5, 3, 4, 6}));
}

}  // namespace
}  // namespace faultline::event_order_test
