#include "harness/environments/compose/texts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::compose_spec {
namespace {

TEST(ComposeTexts, SplitsCommandsAsComposeDoes) {
  const std::vector<std::pair<std::string, std::vector<std::string>>> cases = {
      {" ", {}},
      {R"(a "b c" 'd\e' f\ g "" x""y)", {"a", "b c", "d\\e", "f g", "", "xy"}},
      {R"(sh -c "a \"b\"\n && c")", {"sh", "-c", "a \"b\"\n && c"}},
      {"a $(b c)d `e f`", {"a", "$(b c)d", "`e f`"}},
      {"a && b", {"a"}},
      {"a 2>log", {"a"}}};
  for (const auto& [text, words] : cases) EXPECT_EQ(split_command(text)->words, words) << text;
  for (const auto& [text, cause] : {std::pair("'a", "is not closed"),
                                    {"a\\", "ends with a backslash"},
                                    {"(a)", "no shell"},
                                    {"$(a", "no shell"},
                                    {"`", "no shell"}}) {
    EXPECT_THAT(split_command(text).error().message, testing::HasSubstr(cause)) << text;
  }
}

TEST(ComposeTexts, ReadsDurationsOfGo) {
  EXPECT_EQ(parse_duration("1m30s"), 90 * kSecond);
  EXPECT_EQ(parse_duration(".5ms"), 500 * kMicrosecond);
  EXPECT_EQ(parse_duration("0"), 0);
  for (const char* text : {"", "5", "s", "-1s", "1.2.3s", "1 s", "9999999999h"}) {
    EXPECT_FALSE(parse_duration(text)) << text;
  }
}

}  // namespace
}  // namespace faultline::compose_spec
