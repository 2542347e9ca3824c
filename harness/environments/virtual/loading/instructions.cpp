#include "harness/environments/virtual/loading/instructions.hpp"

#include <emmintrin.h>

#include <algorithm>
#include <array>
#include <bit>
#include <bitset>
#include <cassert>
#include <cstring>
#include <string_view>

namespace faultline::virtual_time {
namespace {

// What follows an opcode, in the notation of the tables below: m: a ModRM byte with what belongs to
// it; b, w, d: 1, 2, 4 bytes; z: 4 bytes, or 2 with the prefix 66; -: nothing; !: no instruction;
// others are dealt with one by one.
//
// The one-byte opcodes, 16 a line.
constexpr char kOneByte[] =
    "mmmmbz!!mmmmbz!!"   // 00
    "mmmmbz!!mmmmbz!!"   // 10
    "mmmmbz!!mmmmbz!!"   // 20
    "mmmmbz!!mmmmbz!!"   // 30
    "----------------"   // 40: REX, taken as a prefix
    "----------------"   // 50
    "!!!m!!!!zMbB----"   // 60   M: m and z, B: m and b
    "bbbbbbbbbbbbbbbb"   // 70
    "BM!Bmmmmmmmmmmmm"   // 80
    "----------!-----"   // 90
    "aaaa----bz------"   // A0   a: an address of 8 bytes
    "bbbbbbbbvvvvvvvv"   // B0   v: z, or 8 bytes with REX.W
    "BBw-!!BMe-w--b!-"   // C0   e: w and b
    "mmmm!!!-mmmmmmmm"   // D0
    "bbbbbbbbdd!b----"   // E0
    "!-!!--tT------mm";  // F0   t: m, and b if it is a test; T: m, and z if it is

// Those behind 0F.
constexpr char kTwoByte[] =
    "mmmm!-----!-!m-B"   // 00
    "mmmmmmmmmmmmmmmm"   // 10
    "mmmm!!!!mmmmmmmm"   // 20
    "------!-!!!!!!!!"   // 30: 38 and 3A are dealt with before
    "mmmmmmmmmmmmmmmm"   // 40
    "mmmmmmmmmmmmmmmm"   // 50
    "mmmmmmmmmmmmmmmm"   // 60
    "BBBBmmm-mmmmmmmm"   // 70
    "dddddddddddddddd"   // 80
    "mmmmmmmmmmmmmmmm"   // 90
    "---mBm!!---mBmmm"   // A0
    "mmmmmmmmmmBmmmmm"   // B0
    "mmBmBBBm--------"   // C0
    "mmmmmmmmmmmmmmmm"   // D0
    "mmmmmmmmmmmmmmmm"   // E0
    "mmmmmmmmmmmmmmmm";  // F0

class Decoder {
 public:
  Decoder(Code code, std::size_t at) : code_(code), begin_(at), at_(at) {}

  std::size_t length() {
    constexpr std::size_t kLongest = 15;
    const bool whole = decode() && at_ <= code_.size() && at_ - begin_ <= kLongest;
    return whole ? at_ - begin_ : 0;
  }

  Instruction parts() {
    Instruction found{.length = length(),
                      .opcode = opcode_,
                      .mapped_opcode = mapped_opcode_,
                      .rex = rex_,
                      .has_short_operand = short_operand_,
                      .has_prefix_f3 = has_prefix_f3_,
                      .is_thread_local = is_thread_local_};
    if (found.length == 0 || modrm_at_ == 0) return found;
    found.modrm = code_[modrm_at_];
    const std::size_t displacement_at = address_end_ - displacement_size_;
    if (displacement_at > modrm_at_ + 1) found.sib = code_[modrm_at_ + 1];
    if (displacement_size_ == 1) found.displacement = (code_[displacement_at] ^ 0x80) - 0x80;
    if (displacement_size_ == 4) std::memcpy(&found.displacement, &code_[displacement_at], 4);
    return found;
  }

 private:
  std::uint8_t next() { return at_ < code_.size() ? code_[at_++] : (++at_, 0); }
  std::uint8_t peek() const { return at_ < code_.size() ? code_[at_] : 0; }

  bool decode() {
    std::uint8_t opcode = next();
    for (; is_prefix(opcode); opcode = next()) {
      if (opcode == 0x66) short_operand_ = true;
      if (opcode == 0x67) short_address_ = true;
      if (opcode == 0xf3) has_prefix_f3_ = true;
      if (opcode == 0x64) is_thread_local_ = true;
    }
    if ((opcode & 0xf0) == 0x40) {
      rex_ = opcode;
      opcode = next();
    }
    if (opcode == 0x0f) return two_bytes();
    if (opcode == 0xc5) return vector_instruction(1, next());
    if (opcode == 0xc4 || opcode == 0x62) {  // VEX of three bytes, EVEX of four
      rex_ = static_cast<std::uint8_t>(~peek() >> 5 & 7);
      const int map = next() & (opcode == 0x62 ? 7 : 0x1f);
      const std::uint8_t with_prefix = next();
      at_ += opcode == 0x62 ? 1 : 0;
      return vector_instruction(map, with_prefix);
    }
    opcode_ = opcode;
    return operands(kOneByte[opcode]);
  }

  static bool is_prefix(std::uint8_t byte) {
    return byte == 0x66 || byte == 0x67 || byte == 0xf0 || byte == 0xf2 || byte == 0xf3 ||
           byte == 0x2e || byte == 0x36 || byte == 0x3e || byte == 0x26 || byte == 0x64 ||
           byte == 0x65;
  }

  bool two_bytes() {
    const std::uint8_t opcode = next();
    if (opcode == 0x38 || opcode == 0x3a) {
      mapped_opcode_ = (opcode == 0x38 ? 0x200 : 0x300) + next();
      return operands(opcode == 0x38 ? 'm' : 'B');
    }
    opcode_ = mapped_opcode_ = 0x100 + opcode;
    return operands(kTwoByte[opcode]);
  }

  // The two lowest bits of `with_prefix` stand for no prefix, 66, F3 or F2.
  bool vector_instruction(int map, std::uint8_t with_prefix) {
    const std::uint8_t opcode = next();
    mapped_opcode_ = 0x100 * map + opcode;
    has_prefix_f3_ = (with_prefix & 3) == 2;
    if (map == 1) return opcode == 0x77 || operands(kTwoByte[opcode] == 'B' ? 'B' : 'm');
    return map != 0 && operands(map == 3 ? 'B' : 'm');
  }

  bool operands(char kind) {
    const std::size_t word = short_operand_ && (rex_ & 8) == 0 ? 2 : 4;  // REX.W overrides 66.
    switch (kind) {
      case '-': return true;
      case 'm': return address();
      case 'B': return address(1);
      case 'M': return address(word);
      case 't': return address((peek() & 0x30) == 0 ? 1 : 0);
      case 'T': return address((peek() & 0x30) == 0 ? word : 0);
      case 'b': at_ += 1; return true;
      case 'w': at_ += 2; return true;
      case 'e': at_ += 3; return true;
      case 'd': at_ += 4; return true;
      case 'z': at_ += word; return true;
      case 'v': at_ += (rex_ & 8) != 0 ? 8 : word; return true;
      case 'a': at_ += short_address_ ? 4 : 8; return true;
      default: return false;
    }
  }

  // ModRM, SIB and displacement, and `more` bytes behind them.
  bool address(std::size_t more = 0) {
    modrm_at_ = at_;
    const std::uint8_t modrm = next();
    const int mode = modrm >> 6;
    const int base = modrm & 7;
    if (mode != 3) {
      const bool wide_displacement =
          mode == 2 || (mode == 0 && (base == 5 || (base == 4 && (peek() & 7) == 5)));
      displacement_size_ = (mode == 1 ? 1 : 0) + (wide_displacement ? 4 : 0);
      at_ += (base == 4 ? 1 : 0) + displacement_size_;
    }
    address_end_ = at_;
    at_ += more;
    return true;
  }

  Code code_;
  std::size_t begin_;
  std::size_t at_;
  bool short_operand_ = false;
  bool short_address_ = false;
  bool has_prefix_f3_ = false;
  bool is_thread_local_ = false;
  std::uint8_t rex_ = 0;
  int opcode_ = -1;
  int mapped_opcode_ = -1;
  std::size_t modrm_at_ = 0;
  std::size_t address_end_ = 0;
  std::size_t displacement_size_ = 0;
};

// Whether decoding that begins some way before `at` comes by there, mostly.
bool begins_instruction(Code code, std::size_t at) {
  constexpr std::size_t kNear = 48;
  constexpr std::size_t kFar = 80;
  if (at < kFar) return true;
  std::size_t hits = 0;
  for (std::size_t begin = at - kFar; begin < at - kNear; ++begin) {
    std::size_t here = begin;
    while (here < at) here += std::max<std::size_t>(1, instruction_length(code, here));
    hits += here == at ? 1 : 0;
  }
  return 2 * hits > kFar - kNear;
}

// Returns whether the bytes around `at` look random. OpenSSL keeps 150 KB of points of the curve
// P-256 between its functions, and any two bytes may occur there. Of 256 random bytes about 162
// differ, and in code far fewer do.
bool is_in_random_table(Code code, std::size_t at) {
  constexpr std::size_t kAround = 128;
  constexpr std::size_t kMaxValuesInCode = 140;
  std::bitset<256> values;
  for (std::size_t i = at - std::min(at, kAround); i < std::min(code.size(), at + kAround); ++i) {
    values.set(code[i]);
  }
  return values.count() > kMaxValuesInCode;
}

// Returns whether the bytes shortly before `at` could put a leaf of `cpuid` into eax.
bool follows_choice_of_leaf(Code code, std::size_t at) {
  constexpr std::size_t kNear = 48;
  for (std::size_t begin = at - std::min(at, kNear); begin < at; ++begin) {
    const Code rest = code.subspan(begin, at - begin);
    const Instruction one = decode_instruction(rest);
    if (one.length == 0) continue;
    const int modrm = one.modrm.value_or(0);
    const bool is_constant = one.opcode == 0xb8 && one.length == 5 && rest[2] == 0 && rest[3] == 0;
    const bool is_zero = (one.opcode == 0x31 || one.opcode == 0x33) && modrm == 0xc0;  // xor
    const bool is_copied = one.opcode == 0x89 && (modrm & 0xc7) == 0xc0;
    const bool is_loaded = (one.opcode == 0x8b || one.opcode == 0x8d) && (modrm & 0x38) == 0;
    if (is_constant || is_zero || is_copied || is_loaded) return true;
  }
  return false;
}

// What the bytes at `at`, taken as an instruction, would be.
bool look(Code code, std::size_t at, Unrepeatable& found) {
  using Kind = Unrepeatable::Kind;
  found = {.at = at};
  const std::uint8_t second = at + 1 < code.size() ? code[at + 1] : 0;
  const std::uint8_t third = at + 2 < code.size() ? code[at + 2] : 0;
  if (code[at] == 0xf3 && second == 0x90) {
    found.kind = Kind::pause;
    found.length = 2;
  } else if (code[at] == 0xf3 && (second == 0x0f ? third == 0xc7 : (second & 0xf0) == 0x40)) {
    const Instruction whole = decode_instruction(code.subspan(at));
    if (whole.opcode != 0x1c7 || whole.modrm.value_or(0) < 0xf8) return false;
    found.kind = Kind::processor;
    found.length = static_cast<std::uint8_t>(whole.length);
    found.to = static_cast<std::uint8_t>((whole.modrm.value_or(0) & 7) | (whole.rex & 1) << 3);
  } else if (code[at] == 0x0f && second == 0xa2 && follows_choice_of_leaf(code, at)) {
    found.kind = Kind::description;
    found.length = 2;
  } else if (code[at] == 0x0f && second == 0x31) {
    found.length = 2;
  } else if (code[at] == 0x0f && second == 0x01 && third == 0xf9) {
    found.kind = Kind::counter_and_processor;
    found.length = 3;
  } else if (code[at] == 0x0f && second == 0xc7 && third >= 0xf0) {
    found.kind = Kind::random;
    found.length = 3;
    found.to = third & 7;
  } else {
    return false;
  }
  return true;
}

// Whether it is an instruction, with its prefix if it has one, and not a part of another.
bool is_meant(Code code, Unrepeatable& found) {
  const std::size_t at = found.at;
  if (is_in_random_table(code, at)) return false;
  const std::uint8_t prefix = at > 0 ? code[at - 1] : 0;
  const bool is_random = found.kind == Unrepeatable::Kind::random;
  if (is_random && prefix == 0x66) return false;
  if (!is_random || (prefix & 0xf0) != 0x40 || !begins_instruction(code, at - 1)) {
    return begins_instruction(code, at);
  }
  found.at = at - 1;  // REX
  ++found.length;
  found.wide = (prefix & 8) != 0;
  found.to = static_cast<std::uint8_t>(found.to | (prefix & 1) << 3);
  return true;
}

}  // namespace

// A byte such as 0x0f is so frequent that memchr() would return after a few bytes each time.
std::vector<std::size_t> find_pairs(Code code, std::uint8_t first,
                                    std::initializer_list<std::uint8_t> seconds) {
  constexpr std::size_t kMaxSecondBytes = 4;
  assert(seconds.size() > 0 && seconds.size() <= kMaxSecondBytes);
  const auto repeated = [](std::uint8_t byte) { return _mm_set1_epi8(static_cast<char>(byte)); };
  const auto second = [&](std::size_t i) { return repeated(seconds.begin()[i % seconds.size()]); };
  const __m128i a = second(0);
  const __m128i b = second(1);
  const __m128i c = second(2);
  const __m128i d = second(3);
  const auto load = [code](std::size_t at) {
    return _mm_loadu_si128(reinterpret_cast<const __m128i*>(&code[at]));
  };
  std::vector<std::size_t> places;
  std::size_t at = 0;
  for (; at + sizeof(__m128i) < code.size(); at += sizeof(__m128i)) {
    const __m128i next = load(at + 1);
    const __m128i pairs = _mm_cmpeq_epi8(load(at), repeated(first)) &
                          (_mm_cmpeq_epi8(next, a) | _mm_cmpeq_epi8(next, b) |
                           _mm_cmpeq_epi8(next, c) | _mm_cmpeq_epi8(next, d));
    for (auto found = static_cast<unsigned>(_mm_movemask_epi8(pairs)); found != 0;
         found &= found - 1) {
      places.push_back(at + static_cast<std::size_t>(std::countr_zero(found)));
    }
  }
  for (; at + 1 < code.size(); ++at) {
    if (code[at] == first && std::ranges::count(seconds, code[at + 1]) > 0) places.push_back(at);
  }
  return places;
}

std::size_t instruction_length(Code code, std::size_t at) {
  return Decoder(code, at).length();
}

Instruction decode_instruction(Code code) {
  return Decoder(code, 0).parts();
}

bool is_store(const Instruction& decoded) {
  constexpr std::array kPlain{0x86, 0x87, 0x88,  0x89,  0xc6,  0xc7,
                              0xfe, 0xff, 0x1b0, 0x1b1, 0x1c0, 0x1c1};
  // These are moves, masked moves, and extractions of a part of a vector.
  constexpr std::array kOfVectors{0x111, 0x113, 0x117, 0x129, 0x12b, 0x17f, 0x1d6,
                                  0x1e7, 0x22e, 0x22f, 0x28e, 0x314, 0x315, 0x316,
                                  0x317, 0x319, 0x31b, 0x31d, 0x339, 0x33b};
  const int opcode = decoded.opcode;
  if (decoded.mapped_opcode == 0x17e) return !decoded.has_prefix_f3;  // With F3, movq loads.
  if (opcode >= 0x80 && opcode <= 0x83) return (decoded.modrm.value_or(0) >> 3 & 7) != 7;
  return (opcode >= 0 && opcode < 0x38 && (opcode & 6) == 0) ||
         std::ranges::count(kPlain, opcode) > 0 ||
         std::ranges::count(kOfVectors, decoded.mapped_opcode) > 0;
}

// Random numbers of 16 bits are left as they are: nobody asks for them.
std::vector<Unrepeatable> find_unrepeatable(Code code) {
  std::vector<Unrepeatable> all;
  const auto add = [&](std::size_t at) {
    Unrepeatable found;
    if (look(code, at, found) && is_meant(code, found)) all.push_back(found);
  };
  // These are all second bytes that look() accepts after 0x0f.
  std::ranges::for_each(find_pairs(code, 0x0f, {0x01, 0x31, 0xa2, 0xc7}), add);
  const std::string_view bytes(reinterpret_cast<const char*>(code.data()), code.size());
  for (auto at = bytes.find('\xf3'); at < bytes.size(); at = bytes.find('\xf3', at + 1)) add(at);
  std::ranges::sort(all, {}, &Unrepeatable::at);
  // Without its first byte, `rdpid` reads as `rdseed`.
  std::vector<Unrepeatable> apart;
  for (const Unrepeatable& one : all) {
    if (apart.empty() || one.at >= apart.back().at + apart.back().length) apart.push_back(one);
  }
  return apart;
}

}  // namespace faultline::virtual_time
