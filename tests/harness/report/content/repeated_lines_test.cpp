#include "harness/report/content/events/repeated_lines.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline {
namespace {

class RepeatedLines : public testing::Test {
 protected:
  void log(const char* from, int times, const std::string& pattern) {
    for (int i = 1; i <= times; ++i) {
      lines_.push_back({.from = from, .text = fmt::format(fmt::runtime(pattern), i)});
    }
  }
  std::vector<std::string> shown() const { return repeated_lines(lines_, 2); }

 private:
  std::vector<RunEvent> lines_;
};

TEST_F(RepeatedLines, WhatOnlyOneNodeRepeatsComesFirst) {
  log("n1", 50, "heartbeat {}");
  log("n2", 40, "heartbeat {}");
  log("n2", 3, "snapshot {} was refused");
  EXPECT_THAT(shown(),
              testing::ElementsAre("n2, 3 times: snapshot 3 was refused",
                                   "n1, 50 times: heartbeat 50", "n2, 40 times: heartbeat 40"));
}

TEST_F(RepeatedLines, RareLinesFramesAndOtherLogsAreLeftOut) {
  log("n1", 2, R"("msg":"elected","term":{})");
  log("n1", 2, R"("msg":"deposed","term":{})");
  log("n1", 9, "  at Log.append");
  log("n1", 9, "-- started");
  log("clients", 9, "timed out");
  EXPECT_THAT(shown(), testing::IsEmpty());
}

TEST_F(RepeatedLines, ANoisyNodeLeavesRoomForTheOthers) {
  for (const char* text : {"a", "b", "c", "d"}) log("n1", 9, text);
  log("n2", 3, std::string(239, 'x') + "äöü");
  ASSERT_EQ(shown().size(), 4U);
  EXPECT_THAT(shown().back(), testing::EndsWith("x ..."));
}

}  // namespace
}  // namespace faultline
