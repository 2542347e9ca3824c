#include "checkers/witnesses.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::Not;

// An element is added, a node is killed, and a read lacks the element.
History lost_element() {
  Value::List others;
  for (int element = 100; element < 200; ++element) others.emplace_back(element);
  HistoryBuilder history;
  history.key(1).at(kSecond).done(3, "add", 52);
  history.key({}).at(2 * kSecond).invoke(kNemesis, "kill", "n1").info(kNemesis, "kill", "n1");
  history.key(1).at(3 * kSecond).invoke(7, "read").at(4 * kSecond).ok(7, "read", others);
  return history;
}

TEST(Witnesses, AreDrawnWithTheFaultsOfThatTimeAndListedForWhoAsks) {
  const std::string text = tell_witnesses(lost_element(), "52 is lost", {0, 1, 4, 5}, 4, "Twice.");
  const std::string brief = text.substr(0, text.find(kDetailsFollow));
  EXPECT_THAT(brief, testing::StartsWith("52 is lost\n\n  process 3  |-add 52-|"));
  EXPECT_THAT(brief, HasSubstr("|=read [100 101 ")) << "its beginning";
  EXPECT_THAT(brief, HasSubstr(" 199]=| <==")) << "and its end";
  EXPECT_THAT(brief, HasSubstr("2.000 s  kill n1\n"));
  EXPECT_THAT(brief, HasSubstr("\nTwice.\n"));
  EXPECT_THAT(brief, Not(HasSubstr("line "))) << "of a file";
  for (std::size_t end = 0, next = 0; end != std::string::npos; next = end + 1) {
    end = brief.find('\n', next);
    EXPECT_LE(std::min(end, brief.size()) - next, 100U) << brief.substr(next, end - next);
  }
  for (const char* line : {"  line 2 ", "  line 3 ", "  line 6 ", "  line 7 "}) {
    EXPECT_THAT(text, HasSubstr(line));
  }
}

TEST(Witnesses, AreLinesAloneInAHistoryWithoutTimes) {
  History history = lost_element();
  for (Op& op : history) op.time = 0;
  const std::string text = tell_witnesses(history, "52 is lost", {0, 1}, 0);
  EXPECT_THAT(text, testing::StartsWith("52 is lost\n\n  line 2 "));
  EXPECT_THAT(text, Not(HasSubstr("process 3")));
}

TEST(Witnesses, OfAnotherFileHaveItsLines) {
  const std::vector<std::uint32_t> lines{10, 20, 30, 40, 50, 60};
  const std::string text = tell_witnesses(lost_element(), "", {0, 4}, 4, "", {.lines = lines});
  EXPECT_THAT(text, HasSubstr("\n  line 10           1.000 s  "));
  EXPECT_THAT(text, HasSubstr("\n  line 50           3.000 s  "));
}

TEST(Witnesses, NameTheNodesOfClients) {
  HistoryBuilder history;
  history.at(kSecond).done(4, "read", 3).at(2 * kSecond).done(14, "read");
  EXPECT_THAT(
      tell_witnesses(history, "why", {0, 2}, 2, "", {.nodes = 3}),
      testing::StartsWith("why\n\n"
                          "  process 4  (n2)  |-read 3-|\n"
                          "  process 14 (n3)            |=read nil=| <==\n"
                          "                   1.000 s   2.000 s\n\n"
                          "  (n2): the client's own node; another may have answered for it\n"));
}

TEST(Witnesses, WhatNobodyReturnedFromIsOpen) {
  HistoryBuilder history;
  history.at(kSecond).invoke(1, "enqueue", 5).info(1, "enqueue", 5);
  const auto view = view_witnesses(history, "5 is lost", {0}, 0, 40);
  ASSERT_TRUE(view);
  EXPECT_EQ(view->failing.returned, CounterexampleView::kOpen);
  EXPECT_EQ(view->failing.label, "enqueue 5");
  EXPECT_FALSE(view_witnesses(history, "nobody did anything", {}, std::nullopt, 40));
}

}  // namespace
}  // namespace faultline
