#include "harness/report/space_time.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

#include "harness/report/label_room.hpp"

namespace faultline::space_time_test {
namespace {

using boost::property_tree::ptree;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Kind = SpaceTime::Kind;

SpaceTime::Row message(std::string text, Time sent, Time arrived, int from = 0, int to = 1) {
  return {.at = arrived, .text = std::move(text), .lane = to, .sender = from, .sent = sent};
}

// Returns messages "0", "1", ... at latency 0, one in each millisecond.
SpaceTime example(int messages) {
  SpaceTime diagram{.title = "an example", .lanes = {"n1", "n2", "n3", "clients"}};
  for (int i = 0; i < messages; ++i) {
    diagram.rows.push_back(message(std::to_string(i), i * kMillisecond, i * kMillisecond));
  }
  return diagram;
}

std::vector<std::string> texts(const SpaceTime& diagram) {
  std::vector<std::string> texts;
  for (const SpaceTime::Row& row : diagram.rows) texts.push_back(row.text);
  return texts;
}

ptree parsed(const std::string& svg) {
  std::istringstream in(svg);
  ptree tree;
  read_xml(in, tree);
  return tree;
}

// Collects the elements of a class below `tree`.
void collect(const ptree& tree, const std::string& css, std::vector<ptree>& found) {
  for (const auto& [name, child] : tree) {
    if (child.get("<xmlattr>.class", "") == css) found.push_back(child);
    collect(child, css, found);
  }
}

std::vector<ptree> all(const std::string& svg, const std::string& css) {
  std::vector<ptree> found;
  collect(parsed(svg), css, found);
  return found;
}

// Returns the heights at which each arrow begins and ends.
std::vector<std::pair<double, double>> arrows(const std::string& svg) {
  std::vector<std::pair<double, double>> found;
  for (const ptree& arrow : all(svg, "arrow")) {
    std::istringstream path(arrow.get<std::string>("<xmlattr>.d"));
    char command = 0;
    double x = 0;
    auto& [from, to] = found.emplace_back();
    path >> command >> x >> from >> command >> x >> to;
  }
  return found;
}

TEST(SpaceTime, MessagesOfOneInstantHaveARowEach) {
  SpaceTime diagram = example(0);
  for (int i = 0; i < 20; ++i) diagram.rows.push_back(message(std::to_string(i), 5, 5));
  arrange(diagram, {}, 100);
  const std::string svg = space_time_svg(diagram);
  const auto labels = all(svg, "label");
  const auto heights = arrows(svg);
  ASSERT_EQ(labels.size(), 20U);
  ASSERT_EQ(heights.size(), 20U);
  for (std::size_t i = 1; i < labels.size(); ++i) {
    EXPECT_EQ(labels[i].data(), std::to_string(i));
    EXPECT_EQ(heights[i].first, heights[i].second);
    EXPECT_GE(heights[i].first - heights[i - 1].first, LabelRoom::kLine);
  }
}

TEST(SpaceTime, AMessageThatIsOvertakenCrossesTheOtherOne) {
  SpaceTime diagram = example(0);
  diagram.rows = {{.kind = Kind::log, .at = 1, .text = "begins", .lane = 0},
                  message("slow", 1, 9),
                  message("fast", 2, 3),
                  {.kind = Kind::log, .at = 9, .text = "got it", .lane = 1}};
  std::swap(diagram.rows[1], diagram.rows[3]);  // The cause still comes before its effect.
  arrange(diagram, {}, 100);
  EXPECT_THAT(texts(diagram), ElementsAre("begins", "fast", "slow", "got it"));
  const auto heights = arrows(space_time_svg(diagram));
  ASSERT_EQ(heights.size(), 2U);
  EXPECT_LT(heights[1].first, heights[0].second);
  EXPECT_GT(heights[1].second, heights[0].second);
}

TEST(SpaceTime, ALongLabelIsWrappedAndStaysInTheImage) {
  SpaceTime diagram = example(1);
  diagram.rows[0].text = "append_entries entries=" + std::string(300, 'x') + " term=7";
  const std::string svg = space_time_svg(diagram);
  std::string whole;
  for (const ptree& label : all(svg, "label")) {
    whole += label.data();
    EXPECT_LE(label.get<double>("<xmlattr>.x") + 1.1 * LabelRoom::width(label.data()),
              parsed(svg).get<double>("svg.<xmlattr>.width"));
  }
  EXPECT_EQ(whole, diagram.rows[0].text);
}

TEST(SpaceTime, OfManyRowsThoseNearTheMarksAndMomentsStay) {
  SpaceTime diagram = example(100'000);
  diagram.rows[500].marked = true;
  diagram.rows[100].kind = Kind::fault;
  diagram.rows[7000].is_in_story = true;
  arrange(diagram, {90 * kSecond}, 40);
  ASSERT_EQ(diagram.rows.size(), 40U);
  EXPECT_EQ(diagram.left_out(), 100'000U - 40);
  EXPECT_EQ(diagram.rows[0].left_out, 100U);
  EXPECT_THAT(texts(diagram),
              testing::IsSupersetOf({"100", "490", "500", "501", "7000", "89990", "90000"}));
  EXPECT_THAT(texts(diagram), Not(Contains("510"))) << "more is shown before a mark than after it";
  EXPECT_THAT(space_time_svg(diagram), HasSubstr("40 of 100000 events"));
}

TEST(SpaceTime, AMessageThatWasSentAtAMarkStaysHoweverLateItEnds) {
  SpaceTime diagram = example(1000);
  diagram.rows[100].marked = true;
  diagram.rows[900].sent = diagram.rows[100].at;
  arrange(diagram, {}, 5);
  EXPECT_THAT(texts(diagram), Contains("900"));
}

TEST(SpaceTime, RepeatedMessagesAndBystandersGoFirst) {
  SpaceTime diagram = example(0);
  diagram.rows = {message("beat", 1, 1), message("vote", 2, 2), message("vote", 3, 3),
                  message("other", 4, 4, 2, 3), message("crash", 5, 5)};
  diagram.rows[3].is_bystander = true;
  diagram.rows[4].marked = true;
  SpaceTime fewer = diagram;
  arrange(diagram, {}, 4);
  EXPECT_THAT(texts(diagram), ElementsAre("beat", "vote", "other", "crash"));
  arrange(fewer, {}, 2);
  EXPECT_THAT(texts(fewer), ElementsAre("vote", "crash"));
  EXPECT_EQ(fewer.rows[0].at, 2);
}

TEST(SpaceTime, AStretchCoversTheRowsOfItsTime) {
  SpaceTime diagram = example(10);
  diagram.stretches = {{1, NodeStates::Phase::paused, 2 * kMillisecond, 5 * kMillisecond}};
  const std::string svg = space_time_svg(diagram);
  const auto heights = arrows(svg);
  ASSERT_EQ(all(svg, "paused").size(), 1U);
  EXPECT_THAT(all(svg, "paused")[0].get<std::string>("<xmlattr>.d"),
              testing::MatchesRegex(
                  fmt::format("M.* {:.1f}L.* {:.1f}", heights[2].first, heights[5].first)));
}

TEST(SpaceTime, NothingIsTakenForMarkup) {
  const std::string hostile = "</text><script>alert(\"1\" & '2')</script>\x01\xff";
  SpaceTime diagram = example(1);
  diagram.title = diagram.lanes[0] = hostile;
  diagram.rows[0].who = diagram.rows[0].text = diagram.rows[0].note = hostile;
  const std::string svg = space_time_svg(diagram);
  EXPECT_THAT(svg, Not(HasSubstr("<script")));
  EXPECT_THAT(svg, Not(HasSubstr("\x01")));
  EXPECT_THAT(svg, Not(HasSubstr("\xff")));
  EXPECT_THAT(all(svg, "label").at(0).data(), HasSubstr("<script>alert(\"1\" & '2')"));
}

TEST(SpaceTime, NeedsNoOtherFile) {
  const std::string svg = space_time_svg(example(3));
  EXPECT_THAT(svg, Not(HasSubstr("href")));
  EXPECT_THAT(svg, Not(HasSubstr("@import")));
  EXPECT_THAT(svg, Not(HasSubstr("url(http")));
}

TEST(LabelRoom, BreaksALongWordBetweenCharacters) {
  std::string arrows;
  for (int i = 0; i < 6; ++i) arrows += "→";
  EXPECT_THAT(LabelRoom::wrapped(arrows + arrows, 20, 1), ElementsAre(arrows, arrows));
}

TEST(LabelRoom, CountsCharactersNotBytes) {
  EXPECT_EQ(LabelRoom::width("→→"), LabelRoom::width("ab"));
  EXPECT_EQ(LabelRoom::shortened("→→→→", LabelRoom::width("abc")), "→→…");
  EXPECT_EQ(LabelRoom::shortened("abc", LabelRoom::width("abc")), "abc");
}

}  // namespace
}  // namespace faultline::space_time_test
