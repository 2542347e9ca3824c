// Instructions of x86-64 whose effect is not the same twice, found in the code of programs: the
// processor's counter, its random numbers and the number of its core; and `pause`, by which a
// thread says that it waits for another. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <vector>

namespace faultline::virtual_time {

using Code = std::span<const std::uint8_t>;

// Returns the places where `first` is followed by one of up to four `seconds`, in ascending order.
std::vector<std::size_t> find_pairs(Code code, std::uint8_t first,
                                    std::initializer_list<std::uint8_t> seconds);

// The length of the instruction at `at`; 0 if there is none, or the code ends within it.
std::size_t instruction_length(Code code, std::size_t at);

struct Instruction {
  std::size_t length = 0;  // as above
  // Has 0x100 added if it follows 0F. It is -1 for longer opcodes and for those with VEX or EVEX.
  int opcode = -1;
  // Has 0x100, 0x200 or 0x300 added if it follows 0F, 0F 38 or 0F 3A, for which VEX or EVEX may
  // stand. It is -1 for an opcode of one byte.
  int mapped_opcode = -1;
  std::uint8_t rex = 0;
  bool has_short_operand = false;  // the prefix 66
  bool has_prefix_f3 = false;      // It may be a part of VEX or EVEX.
  bool is_thread_local = false;    // the prefix 64: its address is relative to FS
  std::optional<std::uint8_t> modrm;
  std::uint8_t sib = 0;
  std::int32_t displacement = 0;
};

// Returns the parts of the instruction with which the code begins.
Instruction decode_instruction(Code code);

// Returns whether an instruction with an operand in memory writes to it. This knows the usual moves
// to memory, those of vectors, and arithmetic on memory other than comparisons.
bool is_store(const Instruction& decoded);

struct Unrepeatable {
  enum class Kind : std::uint8_t {
    counter,                // rdtsc
    counter_and_processor,  // rdtscp
    processor,              // rdpid
    description,            // cpuid
    random,                 // rdrand and rdseed
    pause
  };
  std::size_t at = 0;
  Kind kind = Kind::counter;
  std::uint8_t length = 0;
  std::uint8_t to = 0;  // random, processor: the register, as it is numbered in code,
  bool wide = false;    // and whether it gets 64 bits
};

// Bytes that look like one but lie within another instruction are told apart by decoding what
// stands before them, from several places: decoders fall into step after a few instructions.
std::vector<Unrepeatable> find_unrepeatable(Code code);

}  // namespace faultline::virtual_time
