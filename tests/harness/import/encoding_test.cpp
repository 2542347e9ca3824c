#include "harness/store/encoding.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

// Of characters below U+10000.
std::string utf16(std::u16string_view text, bool high_first, bool with_mark) {
  std::string bytes = !with_mark ? "" : high_first ? "\xFE\xFF" : "\xFF\xFE";
  for (const char16_t unit : text) {
    const char high = static_cast<char>(unit >> 8);
    const char low = static_cast<char>(unit & 0xFF);
    bytes += high_first ? high : low;
    bytes += high_first ? low : high;
  }
  return bytes;
}

TEST(Encoding, Utf16IsReadWithAndWithoutItsMark) {
  const std::u16string text = u"{:type :ok, :f :read, :value \"\u00e9\u6f22\U0001F419\"}\r\n";
  for (const bool high_first : {false, true}) {
    for (const bool with_mark : {false, true}) {
      const RecordedHistory history = good(utf16(text, high_first, with_mark));
      ASSERT_EQ(history.ops.size(), 1U);
      EXPECT_EQ(history.ops[0].value, Value("\xC3\xA9\xE6\xBC\xA2\xF0\x9F\x90\x99"));
    }
  }
  EXPECT_THAT(bad(utf16(u"{:type :ok :value \"", false, true) + std::string("\x00\xD8", 2) +
                  utf16(u"\"}", false, false)),
              HasSubstr("h: it is UTF-16, but has half a character at byte 40; save it as UTF-8"));
  EXPECT_THAT(bad(std::string("\xFF\xFE\0\0{\0\0\0", 8)), HasSubstr("it is UTF-32"));
}

TEST(Encoding, LinesMayEndInCarriageReturnsAlone) {
  EXPECT_EQ(good("3\t:invoke\t:write\t1\r3\t:ok\t:write\t1\r").lines,
            (std::vector<std::uint32_t>{1, 2}));
}

// As file systems leave a file that was written when the machine crashed.
TEST(Encoding, ZeroBytesAtTheEndAreDropped) {
  const std::string whole = "3\t:invoke\t:write\t1\n3\t:ok\t:write\t1\n";
  for (const std::size_t size : {whole.size(), whole.size() - 1}) {
    const RecordedHistory history = good(whole.substr(0, size) + std::string(70, '\0'));
    EXPECT_EQ(history.ops.size(), 2U);
    EXPECT_EQ(history.may_be_cut, size < whole.size());
    EXPECT_THAT(history.notes, testing::ElementsAre(HasSubstr("the file ends in zero bytes")));
  }
  EXPECT_NE(bad(whole + std::string(7, '\0') + whole), "no error");
}

// As `cat` leaves it.
TEST(Encoding, AMarkMayBeginAnyLine) {
  EXPECT_EQ(good("\xEF\xBB\xBF"
                 "3\t:invoke\t:write\t1\n\xEF\xBB\xBF"
                 "3\t:ok\t:write\t1\n")
                .ops.size(),
            2U);
}

}  // namespace
}  // namespace faultline
