#include "harness/store/unpack.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <lzma.h>
#include <zlib.h>
#include <zstd.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

std::string gzip(const std::string& text) {
  z_stream stream{};
  ::deflateInit2(&stream, 6, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY);
  std::string packed(::deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  ::deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  ::deflateEnd(&stream);
  return packed;
}

std::string xz(const std::string& text) {
  std::string packed(::lzma_stream_buffer_bound(text.size()), '\0');
  std::size_t size = 0;
  ::lzma_easy_buffer_encode(1, LZMA_CHECK_CRC64, nullptr,
                            reinterpret_cast<const std::uint8_t*>(text.data()), text.size(),
                            reinterpret_cast<std::uint8_t*>(packed.data()), &size, packed.size());
  packed.resize(size);
  return packed;
}

std::string zstd(const std::string& text) {
  std::string packed(::ZSTD_compressBound(text.size()), '\0');
  packed.resize(::ZSTD_compress(packed.data(), packed.size(), text.data(), text.size(), 1));
  return packed;
}

const std::string kHistory =
    "4\t:invoke\t:write\t8\n4\t:ok\t:write\t8\n6\t:invoke\t:read\tnil\n6\t:ok\t:read\t8\n";

TEST(Unpack, APackedHistoryIsReadAsItIs) {
  const History ops = good(kHistory).ops;
  ASSERT_EQ(ops.size(), 4U);
  for (const auto pack : {gzip, xz, zstd}) {
    EXPECT_EQ(good(pack(kHistory)).ops, ops);
    const std::string half = kHistory.substr(0, kHistory.find('\n') + 1);
    EXPECT_EQ(good(pack(half) + pack(kHistory.substr(half.size()))).ops, ops) << "put together";
  }
}

TEST(Unpack, WhatBreaksOffOrIsDamagedIsRefused) {
  for (const auto pack : {gzip, xz, zstd}) {
    const std::string packed = pack(kHistory);
    EXPECT_THAT(bad(packed.substr(0, packed.size() - 9)), HasSubstr("breaks off"));
    std::string damaged = packed;
    for (std::size_t i = packed.size() / 2; i < packed.size(); ++i) damaged[i] ^= 0x55;
    EXPECT_THAT(bad(damaged), HasSubstr("h: it is compressed with"));
  }
}

TEST(Unpack, ASmallFileCannotFillTheMemory) {
  const std::string frame = zstd(std::string(std::size_t{10} << 20, '0'));
  std::string packed;
  for (int i = 0; i < 30; ++i) packed += frame;
  EXPECT_THAT(bad(packed), HasSubstr("unpacked it has more than 256 MiB"));
}

}  // namespace
}  // namespace faultline
