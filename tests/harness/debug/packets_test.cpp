// The framing of gdb's remote protocol, and the values of `debug --print`.
#include "harness/debug/packets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/errors.hpp"
#include "harness/core/rng.hpp"
#include "harness/debug/added_lines.hpp"

namespace faultline::debug {
namespace {

using testing::ElementsAre;

std::string random_bytes(Rng& rng, std::string_view usual) {
  std::string bytes(rng.below(40), '\0');
  for (char& byte : bytes)
    byte = rng.chance(1, 4) ? static_cast<char>(rng.below(256)) : usual[rng.below(usual.size())];
  return bytes;
}

TEST(Packets, AnyBodyArrivesInPiecesOfAnySize) {
  Rng rng(1);
  PacketReader reader;
  for (int round = 0; round < 2000; ++round) {
    const std::string body = random_bytes(rng, "$#}*\x03+m0,");
    const std::string packet = "+" + framed(body);
    const std::size_t cut = rng.below(packet.size());
    reader.add(packet.substr(0, cut));
    EXPECT_FALSE(reader.take_interruption());
    EXPECT_EQ(reader.next(), std::nullopt);
    reader.add(packet.substr(cut));
    EXPECT_EQ(reader.next(), body);
    EXPECT_EQ(from_hex(to_hex(body)), body);
  }
}

TEST(Packets, TheReaderGoesOnAfterGarbage) {
  Rng rng(2);
  for (int round = 0; round < 2000; ++round) {
    PacketReader reader;
    const std::string garbage = random_bytes(rng, "$#}0a,");
    reader.add(garbage + "#---" + framed("g"));
    std::string last;
    while (const auto packet = reader.next()) last = *packet;
    EXPECT_EQ(last, "g");
    EXPECT_LE(hex_numbers(garbage, 2).size(), 2U);
  }
}

TEST(Packets, ADamagedOrEndlessPacketIsDropped) {
  PacketReader reader;
  reader.add("$g#00$" + std::string(2 * kMaxPacket, 'm'));
  EXPECT_EQ(reader.next(), std::nullopt);
  reader.add("\x03$g#67");
  EXPECT_TRUE(reader.take_interruption());
  EXPECT_EQ(reader.next(), "g");
}

TEST(Packets, NumbersMustBeWhole) {
  EXPECT_THAT(hex_numbers("4005d0,8", 2), ElementsAre(0x4005d0, 8));
  for (const char* const wrong : {"", "1", "1,", "1,2,3", "-1,2", "1,x", "10000000000000000,1"})
    EXPECT_THAT(hex_numbers(wrong, 2), ElementsAre()) << wrong;
  EXPECT_EQ(from_hex("abc"), std::nullopt);
}

TEST(AddedLines, ACommaInBracketsOrQuotesDoesNotSeparate) {
  const AddedLine line = parse_added_line(R"(raft.c:12, max(a, b),log[i] , c == ',', "(")");
  EXPECT_EQ(line.location, "raft.c:12");
  EXPECT_THAT(line.expressions, ElementsAre("max(a, b)", "log[i]", "c == ','", R"("(")"));
  for (const char* const wrong : {"", "f,", ",a", "f,a\nb", "f,a\\"})
    EXPECT_THROW(parse_added_line(wrong), UsageError) << wrong;
}

}  // namespace
}  // namespace faultline::debug
