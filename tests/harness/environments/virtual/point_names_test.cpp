#include "harness/environments/virtual/points/point_names.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/core/rng.hpp"

namespace faultline::virtual_time {
namespace {

TEST(PointNames, FilesLoseTheirNumbers) {
  EXPECT_EQ(without_numbers("wal/0000000000000001-00000000000000af.wal"), "wal/#-#.wal");
  EXPECT_EQ(without_numbers("metadata2"), "metadata#");
  EXPECT_EQ(without_numbers("log.a1"), without_numbers("log.9f"));
  EXPECT_EQ(without_numbers("tmp4x7q"), "#");
  EXPECT_EQ(without_numbers("my data\n"), "my_data_");
}

TEST(PointNames, MessagesOfOneKindHaveOneShape) {
  EXPECT_EQ(shape_of("*4\r\n$7\r\nRAFT.AE\r\n$1\r\n2\r\n"), "RAFT AE size 24");
  EXPECT_EQ(shape_of(std::string("\x03") + std::string(49, '\xee')), "type 3 size 48");
  EXPECT_EQ(shape_of(std::string(70, '\xee')), "size 64");
  EXPECT_EQ(shape_of(""), "size 0");
}

TEST(PointNames, AnyBytesGivePrintableNames) {
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  Rng rng(1);
  for (int i = 0; i < 10'000; ++i) {
    std::string bytes(rng.below(200), ' ');
    const std::uint64_t bound = rng.chance(1, 2) ? 128 : 256;
    for (char& byte : bytes) byte = static_cast<char>(rng.below(bound));
    ASSERT_TRUE(std::ranges::all_of(shape_of(bytes) + without_numbers(bytes), is_printable));
    ASSERT_EQ(without_numbers(bytes).find(' '), std::string::npos);
  }
}

}  // namespace
}  // namespace faultline::virtual_time
