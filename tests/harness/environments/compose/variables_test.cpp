#include "harness/environments/compose/variables.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::compose_spec {
namespace {

Interpolator with_two_variables() {
  Interpolator interpolator;
  interpolator.variables = {{"S", "set"}, {"E", ""}};
  return interpolator;
}

TEST(ComposeVariables, ReplacesEachForm) {
  const Variables cases = {
      {"$S/${S}x$N", "set/setx"},           {"${E:-a}${E-b}${N-c}${S:-d}", "acset"},
      {"${S:+a}${E:+b}${E+c}${U+d}", "ac"}, {"${E?a}${S:?b}${S:-${U:?c}}", "setset"},
      {"${U:-${V:-$S}z}", "setz"},          {R"(${U:-{"a":1}} ${S})", R"({"a":1} set)"},
      {"$$S $$$S $ $1 $", "$S $set $ $1 $"}};
  Interpolator interpolator = with_two_variables();
  for (const auto& [text, expected] : cases) EXPECT_EQ(*interpolator.replace(text), expected);
  EXPECT_EQ(interpolator.unset, std::set<std::string>{"N"});
  for (const char* text : {"${", "${}", "${1}", "${S", "${S:}", "${S/a/b}"}) {
    EXPECT_THAT(interpolator.replace(text).error().message, testing::HasSubstr("expected ${NAME}"))
        << text;
  }
  EXPECT_EQ(interpolator.replace("${U?}").error().message, "the variable U needs a value");
  EXPECT_EQ(interpolator.replace("${E:?set it}").error().message,
            "the variable E needs a value: set it");
}

TEST(ComposeVariables, ReadsAssignments) {
  const auto read = with_two_variables().read_assignments(R"(# a comment
export A = two words # a comment
B=a#b
C="\"$A\"\n\$S" # a comment
D='$S\n
\''
F: ${S}
S
U)",
                                                          {});
  EXPECT_EQ(*read, (Variables{{"A", "two words"},
                              {"B", "a#b"},
                              {"C", "\"two words\"\n$S"},
                              {"D", "$S\\n\n'"},
                              {"F", "set"},
                              {"S", "set"}}));
  EXPECT_EQ(Interpolator().read_assignments("A=1\nB=\"x\\", {}).error().message,
            "line 2: a quotation mark is not closed");
  EXPECT_THAT(Interpolator().read_assignments("A B=1", {}).error().message,
              testing::HasSubstr("expected NAME=VALUE"));
}

TEST(ComposeVariables, LimitsDepthAndGrowth) {
  std::string nested;
  std::string doubling = "A=x\n";
  for (int i = 0; i < 100; ++i) {
    nested.insert(0, "${A:-").append("}");
    doubling += "A=$A$A\n";
  }
  EXPECT_THAT(Interpolator().replace(nested).error().message,
              testing::HasSubstr("nested too deeply"));
  EXPECT_THAT(Interpolator().read_assignments(doubling, {}).error().message,
              testing::HasSubstr("more than 16 MB"));
}

}  // namespace
}  // namespace faultline::compose_spec
