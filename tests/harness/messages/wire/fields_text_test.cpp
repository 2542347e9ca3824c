#include "harness/messages/wire/fields_text.hpp"

#include <gtest/gtest.h>

namespace faultline::messages {
namespace {

TEST(FieldsText, ShortensInnerListsBeforeOuterFields) {
  const Json fields = Json::parse(R"({"E":[{"I":7},{"I":8},{"I":9}],"N":null,"Term":2})");
  EXPECT_EQ(fields_text(fields, 99), "{E:[{I:7} {I:8} {I:9}] Term:2}");
  EXPECT_EQ(fields_text(fields, 25), "{E:[{I:7} ...] Term:2}");
  EXPECT_EQ(fields_text(fields, 16), "{E:[...] Term:2}");
  EXPECT_EQ(fields_text(fields, 8), "{E:[....");
  EXPECT_EQ(fields_text(fields, 0), "");
}

TEST(FieldsText, IsPrintable) {
  EXPECT_EQ(fields_text(Json::array({"a\n\x01", Json::binary({255, 255})}), 99),
            R"(["a\n?" <2 bytes>])");
}

}  // namespace
}  // namespace faultline::messages
