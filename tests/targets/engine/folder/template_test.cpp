#include "targets/engine/folder/template.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/tools/closest_name.hpp"
#include "targets/engine/folder/value_text.hpp"

namespace faultline::folder {
namespace {

std::string filled(std::string_view text) {
  return Template(text).fill([](const Placeholder& placeholder, Quoting) {
    return "<" + placeholder.name + "|" + placeholder.argument + ">";
  });
}

TEST(Template, FillsPlaceholdersAndLeavesOtherBracesAlone) {
  EXPECT_EQ(filled("--peers={peers:7000}, {node}."), "--peers=<peers|7000>, <node|>.");
  EXPECT_EQ(filled("{node}{node}"), "<node|><node|>");
  for (const char* text : {"", "plain", R"({"a": 1})", "${HOME}", "awk '{print $1}'", "{}", "a } {",
                           "{Node}", "{a b}", "{a"}) {
    EXPECT_EQ(filled(text), text);
  }
}

TEST(Template, DoubleBracesStandForABracedWord) {
  EXPECT_EQ(filled("{{node}}"), "{node}");
  EXPECT_EQ(filled("{{node}} {node}"), "{node} <node|>");
  EXPECT_EQ(filled(R"({"a":{"b":{value}}})"), R"({"a":{"b":<value|>}})");
}

TEST(Template, NamesItsPlaceholders) {
  const auto found = Template("{a}{b:1} {{c}}").placeholders();
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].text(), "{a}");
  EXPECT_EQ(found[1].text(), "{b:1}");
}

TEST(ValueText, IsQuotedWhereItGoes) {
  const Value hostile("a/b?c=d&\"e\"\r\n%\xc3\xa4");
  EXPECT_EQ(value_text(hostile, Quoting::url), "a%2Fb%3Fc%3Dd%26%22e%22%0D%0A%25%C3%A4");
  EXPECT_EQ(value_text(hostile, Quoting::json), "\"a/b?c=d&\\\"e\\\"\\r\\n%\xc3\xa4\"");
  EXPECT_EQ(value_text(hostile, Quoting::json_text), "a/b?c=d&\\\"e\\\"\\r\\n%\xc3\xa4");
  EXPECT_EQ(value_text(hostile, Quoting::none), hostile.text());
  for (const Quoting quoting : {Quoting::none, Quoting::url, Quoting::json, Quoting::json_text}) {
    EXPECT_EQ(value_text(-7, quoting), "-7");
  }
  EXPECT_EQ(value_text(Value(3, 4), Quoting::json), "[3,4]");
  EXPECT_EQ(value_text({}, Quoting::json), "null");
}

TEST(ClosestName, IsAFewLettersAway) {
  const std::vector<std::string> names{"start", "stop", "ready", "register"};
  EXPECT_EQ(closest_name("strat", names), "start");
  EXPECT_EQ(closest_name("stat", names), "start");
  EXPECT_EQ(closest_name("redy", names), "ready");
  EXPECT_EQ(closest_name("regsiter", names), "register");
  EXPECT_EQ(closest_name("leader", names), "");
  EXPECT_EQ(closest_name("", names), "");
}

}  // namespace
}  // namespace faultline::folder
