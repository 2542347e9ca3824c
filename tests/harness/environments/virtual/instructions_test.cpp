#include "harness/environments/virtual/loading/instructions.hpp"

#include <elf.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstring>
#include <iterator>
#include <span>
#include <sstream>
#include <string>
#include <string_view>

#include "harness/core/rng.hpp"
#include "harness/environments/virtual/loading/go_functions.hpp"
#include "harness/environments/virtual/loading/image.hpp"

namespace faultline::virtual_time {
namespace {

using Bytes = std::vector<std::uint8_t>;
using Kind = Unrepeatable::Kind;

TEST(Instructions, PairsOfBytesAreFoundAtAnyPlaceInCodeOfAnyLength) {
  Rng rng(1);
  for (std::size_t size = 0; size < 200; ++size) {
    Bytes code(size);
    std::ranges::generate(code, [&rng] { return static_cast<std::uint8_t>(0x7e + rng.below(4)); });
    std::vector<std::size_t> expected;
    for (std::size_t at = 0; at + 1 < size; ++at) {
      if (code[at] == 0x80 && (code[at + 1] == 0x7e || code[at + 1] == 0x80))
        expected.push_back(at);
    }
    EXPECT_EQ(find_pairs(code, 0x80, {0x7e, 0x80}), expected) << size;
    EXPECT_EQ(find_pairs(code, 0x80, {1, 2, 0x7e, 0x80}), expected) << size;
  }
}

TEST(Instructions, HaveTheLengthThatTheProcessorTakesThemFor) {
  const std::vector<Bytes> instructions = {
      {0x90},                                                        // nop
      {0x48, 0x89, 0xe5},                                            // mov %rsp,%rbp
      {0xe8, 1, 2, 3, 4},                                            // call
      {0x48, 0xb8, 1, 2, 3, 4, 5, 6, 7, 8},                          // movabs $...,%rax
      {0x66, 0xb8, 1, 2},                                            // mov $0x201,%ax
      {0x66, 0x48, 0x81, 0xc0, 1, 2, 3, 4},                          // data16 add $0x4030201,%rax
      {0x66, 0x48, 0x05, 1, 2, 3, 4},                                // the same without ModRM
      {0x48, 0x8b, 0x05, 1, 2, 3, 4},                                // mov 0x4030201(%rip),%rax
      {0x8b, 0x44, 0x24, 0x10},                                      // mov 0x10(%rsp),%eax
      {0x8b, 0x04, 0x25, 1, 2, 3, 4},                                // mov 0x4030201,%eax
      {0xf7, 0xc0, 1, 2, 3, 4},                                      // test $0x4030201,%eax
      {0xf7, 0xd8},                                                  // neg %eax
      {0xf6, 0x40, 0x08, 0x01},                                      // testb $1,8(%rax)
      {0xc8, 1, 2, 3},                                               // enter
      {0x0f, 0x84, 1, 2, 3, 4},                                      // je
      {0x66, 0x0f, 0x3a, 0x0f, 0xc1, 0x08},                          // palignr $8,%xmm1,%xmm0
      {0x66, 0x0f, 0x38, 0x00, 0xc1},                                // pshufb %xmm1,%xmm0
      {0x67, 0xa1, 1, 2, 3, 4},                                      // addr32 mov 0x4030201,%eax
      {0xc5, 0xf8, 0x77},                                            // vzeroupper
      {0xc4, 0xe3, 0x7d, 0x39, 0xc1, 0x01},                          // vextracti128 $1,%ymm0,%xmm1
      {0x62, 0xf1, 0xfe, 0x48, 0x6f, 0x06},                          // vmovdqu64 (%rsi),%zmm0
      {0x66, 0x2e, 0x0f, 0x1f, 0x84, 0x00, 0x00, 0x00, 0x00, 0x00},  // a long nop
  };
  for (const Bytes& one : instructions) {
    Bytes followed = one;
    followed.insert(followed.end(), 8, 0xcc);
    EXPECT_EQ(instruction_length(followed, 0), one.size()) << "first byte " << int{one[0]};
    EXPECT_EQ(instruction_length(Code(one).first(one.size() - 1), 0), 0U) << "cut off";
  }
}

TEST(Instructions, ThatMoveAVectorToMemoryAreStores) {
  const std::vector<std::pair<Bytes, bool>> instructions = {
      {{0x0f, 0x11, 0x07}, true},                     // movups %xmm0,(%rdi)
      {{0xc5, 0xfe, 0x7f, 0x07}, true},               // vmovdqu %ymm0,(%rdi)
      {{0xc5, 0xfe, 0x6f, 0x07}, false},              // vmovdqu (%rdi),%ymm0
      {{0xc4, 0xc1, 0x7b, 0x11, 0x00}, true},         // vmovsd %xmm0,(%r8)
      {{0xc5, 0xf9, 0x7e, 0x07}, true},               // vmovd %xmm0,(%rdi)
      {{0xc5, 0xfa, 0x7e, 0x07}, false},              // vmovq (%rdi),%xmm0
      {{0xf3, 0x0f, 0x7e, 0x07}, false},              // movq (%rdi),%xmm0
      {{0xc4, 0xe3, 0x7d, 0x39, 0x07, 0x01}, true},   // vextracti128 $1,%ymm0,(%rdi)
      {{0xc4, 0xe2, 0x7d, 0x39, 0x07}, false},        // vpminsd (%rdi),%ymm0,%ymm0
      {{0x62, 0xf1, 0xfe, 0x48, 0x7f, 0x07}, true},   // vmovdqu64 %zmm0,(%rdi)
      {{0x62, 0xf1, 0xfe, 0x48, 0x6f, 0x07}, false},  // vmovdqu64 (%rdi),%zmm0
  };
  for (const auto& [bytes, stores] : instructions) {
    const Instruction decoded = decode_instruction(bytes);
    EXPECT_EQ(decoded.length, bytes.size()) << testing::PrintToString(bytes);
    EXPECT_EQ(is_store(decoded), stores) << testing::PrintToString(bytes);
  }
}

// 100 bytes of plain code before `these`, so that there is something to fall into step on.
Bytes after_code(std::initializer_list<std::uint8_t> these) {
  Bytes code;
  while (code.size() < 100) code.insert(code.end(), {0x48, 0x89, 0xe5, 0x8b, 0x44, 0x24, 0x10});
  code.insert(code.end(), these);
  code.insert(code.end(), 8, 0x90);
  return code;
}

TEST(Instructions, ThoseThatDoNotRepeatAreFound) {
  const auto counter = find_unrepeatable(after_code({0x0f, 0x31}));
  ASSERT_EQ(counter.size(), 1U);
  EXPECT_EQ(counter[0].kind, Kind::counter);
  const auto random = find_unrepeatable(after_code({0x49, 0x0f, 0xc7, 0xf3}));  // rdrand %r11
  ASSERT_EQ(random.size(), 1U);
  EXPECT_EQ(random[0].kind, Kind::random);
  EXPECT_EQ(random[0].to, 11);
  EXPECT_EQ(random[0].length, 4);
  EXPECT_TRUE(random[0].wide);
  const auto pause = find_unrepeatable(after_code({0xf3, 0x90}));
  ASSERT_EQ(pause.size(), 1U);
  EXPECT_EQ(pause[0].kind, Kind::pause);
}

TEST(Instructions, ThoseThatShowTheCoreAreFound) {
  const auto description = find_unrepeatable(after_code({0xb8, 1, 0, 0, 0, 0x0f, 0xa2}));
  ASSERT_EQ(description.size(), 1U);
  EXPECT_EQ(description[0].kind, Kind::description);
  const auto core = find_unrepeatable(after_code({0xf3, 0x41, 0x0f, 0xc7, 0xf9}));  // rdpid %r9
  ASSERT_EQ(core.size(), 1U);
  EXPECT_EQ(core[0].kind, Kind::processor);
  EXPECT_EQ(core[0].to, 9);
  EXPECT_EQ(core[0].length, 5);
  EXPECT_EQ(find_unrepeatable(Bytes{0xf3, 0x0f, 0xc7, 0xf8}).size(), 1U);
}

TEST(Instructions, ACpuidWithoutALeafIsTakenForData) {
  Bytes table(200, 0x90);
  table.insert(table.end(), {0x0f, 0xa2});
  EXPECT_TRUE(find_unrepeatable(table).empty());
}

TEST(Instructions, BytesInATableOfRandomNumbersAreLeftAlone) {
  Rng rng(1);
  Bytes table(1 << 20);
  for (std::uint8_t& byte : table) byte = static_cast<std::uint8_t>(rng.next());
  EXPECT_TRUE(find_unrepeatable(table).empty());
}

TEST(Instructions, BytesWithinAnotherAreLeftAlone) {
  EXPECT_TRUE(find_unrepeatable(after_code({0xb8, 0x0f, 0x31, 0xf3, 0x90})).empty());  // mov $...
  EXPECT_TRUE(find_unrepeatable(after_code({0xe8, 0xf3, 0x90, 0x00, 0x00})).empty());  // call ...
}

TEST(Instructions, AreFoundAtTheBeginningOfTheCode) {
  EXPECT_EQ(find_unrepeatable(Bytes{0x0f, 0x31, 0x90}).size(), 1U);
}

TEST(Instructions, RandomNumbersOf16BitsAndGosShortWaitAreLeftAlone) {
  EXPECT_TRUE(find_unrepeatable(Bytes{0x66, 0x0f, 0xc7, 0xf0}).empty());
  const Bytes wait = after_code({0xf3, 0x90, 0x83, 0xe8, 0x01, 0x75, 0xf9});
  EXPECT_TRUE(KnownCode().find("go", wait).empty());
}

TEST(Instructions, AreLookedForOnceInEachFile) {
  KnownCode known;
  known.find("library", after_code({0x0f, 0x31}));
  EXPECT_EQ(known.find("library", {}).size(), 1U);
}

// What binutils says of the C library's code: each line's address, bytes and name.
TEST(Instructions, AgreeWithTheDisassembler) {
  const char* const library = "/lib/x86_64-linux-gnu/libc.so.6";
  std::FILE* const listing = ::popen(
      "objdump -d -w -j .text /lib/x86_64-linux-gnu/libc.so.6 2>/dev/null | head -60000", "r");
  ASSERT_NE(listing, nullptr);
  std::array<char, 512> line{};
  std::size_t count = 0;
  while (std::fgets(line.data(), line.size(), listing) != nullptr) {
    std::istringstream columns(line.data());
    std::string address;
    std::string bytes;
    std::string name;
    std::getline(columns, address, '\t');
    std::getline(columns, bytes, '\t');
    std::getline(columns, name, '\t');
    if (name.empty() || name.starts_with("(bad)")) continue;
    Bytes code;
    std::istringstream words(bytes);
    for (int byte = 0; words >> std::hex >> byte;) code.push_back(static_cast<std::uint8_t>(byte));
    EXPECT_EQ(instruction_length(code, 0), code.size()) << line.data();
    ++count;
  }
  ::pclose(listing);
  if (count == 0) GTEST_SKIP() << "there is no objdump, or no " << library;
  EXPECT_GT(count, 10'000U);
}

// Programs are read as they are found: half written, or none at all.
TEST(Instructions, AnyBytesAreReadToTheirEnd) {
  Rng chance(7);
  for (int i = 0; i < 3000; ++i) {
    Bytes code(1 + chance.below(200));
    for (std::uint8_t& byte : code) byte = static_cast<std::uint8_t>(chance.next());
    for (std::size_t at = 0; at < code.size(); ++at) {
      ASSERT_LE(at + instruction_length(code, at), code.size());
    }
    for (const Unrepeatable& one : find_unrepeatable(code)) {
      ASSERT_LE(one.at + one.length, code.size());
    }
  }
}

// As much of a program of Go as is needed to find a function: one that has two of them.
std::vector<char> go_program() {
  constexpr std::size_t kNames = 64;  // of sections
  constexpr std::size_t kSections = 128;
  constexpr std::size_t kTable = 512;
  std::vector<char> program(1024);
  const auto put = [&](std::size_t at, const auto& value) {
    std::memcpy(program.data() + at, &value, sizeof value);
  };
  const auto put_text = [&](std::size_t at, std::string_view text) {
    std::ranges::copy(text, program.begin() + static_cast<std::ptrdiff_t>(at));
  };
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_shoff = kSections;
  header.e_shnum = 2;
  put(0, header);
  put_text(kNames, ".gopclntab");
  Elf64_Shdr names{};
  names.sh_name = 20;  // none
  names.sh_offset = kNames;
  put(kSections, names);
  Elf64_Shdr table{};
  table.sh_offset = kTable;
  put(kSections + sizeof names, table);
  put(kTable, std::uint32_t{0xfffffff1});
  const std::array<std::uint64_t, 8> words = {2, 0, 0x401000, 100, 0, 0, 0, 200};
  put(kTable + 8, words);
  put_text(kTable + 100, "runtime.main");
  put_text(kTable + 120, "runtime.sysmon");
  // Where each function begins, and where it is described; then where the last one ends.
  put(kTable + 200, std::array<std::uint32_t, 5>{0, 40, 0x30, 48, 0x90});
  put(kTable + 200 + 40 + 4, std::uint32_t{0});
  put(kTable + 200 + 48 + 4, std::uint32_t{20});
  return program;
}

TEST(GoFunctions, AreFoundByTheirNames) {
  const GoFunction found = find_go_function(go_program(), "runtime.sysmon");
  EXPECT_EQ(found.begin, 0x401030U);
  EXPECT_EQ(found.end, 0x401090U);
  EXPECT_EQ(find_go_function(go_program(), "runtime.sys").begin, 0U);
}

TEST(GoFunctions, AreFoundInProgramsThatCanBeAnywhere) {
  std::vector<char> program = go_program();
  std::ranges::copy(std::string_view(".data.rel.ro.gopclntab"), program.begin() + 64);
  EXPECT_EQ(find_go_function(program, "runtime.sysmon").begin, 0x401030U);
}

// Looks for a function in a copy of `program` that ends where memory does, so that reading beyond
// its end crashes the test.
GoFunction find_at_the_edge(std::span<const char> program) {
  const auto page = static_cast<std::size_t>(::getpagesize());
  auto* const memory = static_cast<char*>(
      ::mmap(nullptr, 2 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  EXPECT_EQ(::mprotect(memory + page, page, PROT_NONE), 0);
  const std::span<char> copy(memory + page - program.size(), program.size());
  std::ranges::copy(program, copy.begin());
  const GoFunction found = find_go_function(copy, "runtime.sysmon");
  ::munmap(memory, 2 * page);
  return found;
}

TEST(GoFunctions, AreNotLookedForBeyondTheEndOfAFile) {
  constexpr std::size_t kNeeded = 512 + 200 + 48 + 4 + 4;  // up to the place of its name
  const std::vector<char> program = go_program();
  for (std::size_t size = 0; size <= program.size(); ++size) {
    const GoFunction found = find_at_the_edge(std::span(program).first(size));
    ASSERT_EQ(found.begin, size < kNeeded ? 0U : 0x401030U) << "in the first " << size << " bytes";
  }
  Rng rng(8);
  for (int i = 0; i < 3000; ++i) {
    std::vector<char> damaged = program;
    damaged.resize(program.size() - rng.below(500));
    for (int flips = 0; flips < 20; ++flips) {
      const auto byte = static_cast<char>(rng.next());
      damaged[rng.below(damaged.size())] = byte;
    }
    find_at_the_edge(damaged);
  }
}

TEST(GoFunctions, AreNotFoundWithoutTheMarksOfElfAndOfGo) {
  for (const std::size_t mark : {0, 512}) {
    std::vector<char> program = go_program();
    program[mark] = 0;
    EXPECT_EQ(find_at_the_edge(program).begin, 0U) << "without byte " << mark;
  }
}

}  // namespace
}  // namespace faultline::virtual_time
