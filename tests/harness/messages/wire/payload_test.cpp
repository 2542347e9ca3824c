#include "harness/messages/wire/payload.hpp"

#include <gtest/gtest.h>

#include "harness/core/tools/base64.hpp"
#include "harness/messages/wire/fields_text.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

std::string opened_text(const Json& value) {
  const std::optional<Json> payload = read_payload(value);
  return payload ? fields_text(*payload, 100) : "none";
}

TEST(Payload, IsOpenedInEveryEncoding) {
  EXPECT_EQ(opened_text(R"( {"t":1})"), "{t:1}");
  for (const auto& [bytes, text] : {std::pair(R"({"t":1})", "{t:1}"),
                                    {"[1,2]", "[1 2]"},
                                    {"\x81\xa1t\x01", "{t:1}"},
                                    {"\x08\x01", "{1:1}"},
                                    {"\x08\x01\x10\x02\x18\x03", "{1:1 2:2 3:3}"}}) {
    EXPECT_EQ(opened_text(binary_of(bytes)), text);
    EXPECT_EQ(opened_text(base64_encode(bytes)), text);
  }
}

TEST(Payload, OrdinaryValuesHoldNone) {
  for (const char* text : {"", "12", "true", "kill", "INFO", "GOAL", "node1234", "RequestVote1",
                           "set x=1", "[INFO] up", "{name}", "\x08\x01"}) {
    EXPECT_EQ(opened_text(text), "none") << text;
  }
  EXPECT_EQ(opened_text(7), "none");
  EXPECT_EQ(opened_text(binary_of("\x81\xa1t\x01\xff")), "none") << "a byte is left over";
  EXPECT_EQ(opened_text(std::string(100, '[') + std::string(100, ']')), "none");
}

}  // namespace
}  // namespace faultline::messages
