// The only file that knows the libraries that unpack.
#include "harness/store/unpack.hpp"

#include <fmt/format.h>
#include <lzma.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace faultline {
namespace {

constexpr std::string_view kGzip = "\x1F\x8B";
constexpr std::string_view kXz =
    "\xFD"
    "7zXZ";
constexpr std::string_view kZstd = "\x28\xB5\x2F\xFD";

// A small file that grows without end must not fill the memory. Histories pack 5 to 100 times.
constexpr std::size_t kAlwaysAllowed = std::size_t{256} << 20;
constexpr std::size_t kMostGrowth = 1000;
constexpr std::uint64_t kMostMemory = std::uint64_t{1} << 30;  // that xz may ask for

enum class Step { more, end, damaged };

struct Room {
  char* at;
  std::size_t size;
};

// Each decoder takes bytes off the front of `in` and fills `out` from its front.
class Gzip {
 public:
  Gzip() { ::inflateInit2(&stream_, 16 + MAX_WBITS); }  // 16: gzip's header
  ~Gzip() { ::inflateEnd(&stream_); }
  Gzip(const Gzip&) = delete;
  Gzip& operator=(const Gzip&) = delete;

  Step step(std::string_view& in, Room& out) {
    const std::size_t given = std::min(in.size(), std::size_t{1} << 30);  // it counts in 32 bits
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(in.data()));
    stream_.avail_in = static_cast<uInt>(given);
    stream_.next_out = reinterpret_cast<Bytef*>(out.at);
    stream_.avail_out = static_cast<uInt>(out.size);
    const int status = ::inflate(&stream_, Z_NO_FLUSH);
    in.remove_prefix(given - stream_.avail_in);
    out = {out.at + out.size - stream_.avail_out, stream_.avail_out};
    if (status == Z_STREAM_END) {
      in.remove_prefix(std::min(in.find_first_not_of('\0'), in.size()));  // as tapes pad it
      if (in.empty()) return Step::end;
      return ::inflateReset(&stream_) == Z_OK ? Step::more : Step::damaged;
    }
    return status == Z_OK || status == Z_BUF_ERROR ? Step::more : Step::damaged;
  }

 private:
  z_stream stream_{};
};

class Xz {
 public:
  Xz() { opened_ = ::lzma_stream_decoder(&stream_, kMostMemory, LZMA_CONCATENATED) == LZMA_OK; }
  ~Xz() { ::lzma_end(&stream_); }
  Xz(const Xz&) = delete;
  Xz& operator=(const Xz&) = delete;

  Step step(std::string_view& in, Room& out) {
    if (!opened_) return Step::damaged;
    stream_.next_in = reinterpret_cast<const std::uint8_t*>(in.data());
    stream_.avail_in = in.size();
    stream_.next_out = reinterpret_cast<std::uint8_t*>(out.at);
    stream_.avail_out = out.size;
    const lzma_ret status = ::lzma_code(&stream_, LZMA_FINISH);
    in.remove_prefix(in.size() - stream_.avail_in);
    out = {out.at + out.size - stream_.avail_out, stream_.avail_out};
    if (status == LZMA_STREAM_END) return Step::end;
    return status == LZMA_OK || status == LZMA_BUF_ERROR ? Step::more : Step::damaged;
  }

 private:
  lzma_stream stream_ = LZMA_STREAM_INIT;
  bool opened_ = false;
};

class Zstd {
 public:
  Step step(std::string_view& in, Room& out) {
    ZSTD_inBuffer from{in.data(), in.size(), 0};
    ZSTD_outBuffer to{out.at, out.size, 0};
    const std::size_t left = ::ZSTD_decompressStream(stream_.get(), &to, &from);
    in.remove_prefix(from.pos);
    out = {out.at + to.pos, out.size - to.pos};
    if (::ZSTD_isError(left) != 0) return Step::damaged;
    return left == 0 && in.empty() ? Step::end : Step::more;
  }

 private:
  struct Free {
    void operator()(ZSTD_DStream* stream) const { ::ZSTD_freeDStream(stream); }
  };
  std::unique_ptr<ZSTD_DStream, Free> stream_{::ZSTD_createDStream()};
};

template <class Decoder>
Result<std::string> unpack_with(Decoder decoder, std::string_view packed, std::string_view by) {
  const std::size_t most = std::max(kAlwaysAllowed, kMostGrowth * packed.size());
  std::string text;
  std::vector<char> piece(std::size_t{1} << 18);
  for (;;) {
    Room room{piece.data(), piece.size()};
    const std::size_t before = packed.size();
    const Step step = decoder.step(packed, room);
    const std::size_t made = piece.size() - room.size;
    text.append(piece.data(), made);
    if (step == Step::damaged) {
      return Error{fmt::format("it is compressed with {}, and damaged; compress it again", by)};
    }
    if (text.size() > most) {
      return Error{
          fmt::format("unpacked it has more than {} MiB, far more than is usual for a history of "
                      "this compressed size; if it is a history, unpack it first",
                      most >> 20)};
    }
    if (step == Step::end) {
      return Result<std::string>(boost::system::in_place_value, std::move(text));
    }
    if (packed.size() == before && made == 0) {
      return Error{
          fmt::format("it is compressed with {}, and breaks off: a part of it is missing", by)};
    }
  }
}

}  // namespace

bool is_packed(std::string_view bytes) {
  return bytes.starts_with(kGzip) || bytes.starts_with(kXz) || bytes.starts_with(kZstd);
}

Result<std::string> unpack(std::string_view packed) {
  if (packed.starts_with(kGzip)) return unpack_with<Gzip>({}, packed, "gzip");
  if (packed.starts_with(kXz)) return unpack_with<Xz>({}, packed, "xz");
  return unpack_with<Zstd>({}, packed, "zstd");
}

}  // namespace faultline
