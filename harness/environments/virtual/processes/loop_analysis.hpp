// Decides from a sample of single steps whether a thread waits in a loop, which only another thread
// can end. The result does not depend on where in the loop the sample begins, so the real clock may
// choose that. Pure functions, except that observe() reads the traced thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "harness/environments/virtual/processes/tracee.hpp"

namespace faultline::virtual_time {

// The state of a thread before one instruction, as far as that instruction can see it.
struct Step {
  enum class Role : std::uint8_t {
    keeps_flags,  // mov, lea, jmp
    sets_flags,   // cmp, test, add: from `operands` alone
    reads_flags,  // a conditional jump, move or set
    counts,       // rep, loop: it ends by a count of its own
    other,
  };

  std::uint64_t at = 0;  // the address of the instruction
  std::uint64_t stack = 0;
  std::uint64_t state = 0;    // a hash of all registers and of the operand in memory
  std::uint64_t address = 0;  // of that operand; 0 if there is none
  std::array<std::uint64_t, 2> operands{};
  Role role = Role::other;
  bool is_call = false;  // a system call
};

// Returns nullopt if the instruction must not be single-stepped, because the program could notice
// that, or because it is a system call that may change something. Loads the thread's registers.
std::optional<Step> observe(Tracee& tracee);

struct WaitingLoop {
  // All state repeats in each round: `while (!flag) {}`. Otherwise something changes, but no branch
  // depends on it: `while (!flag) ++rounds;`.
  bool is_pure = false;
  std::uint64_t address = 0;  // of an instruction in the loop's own function
  std::size_t length = 0;     // of a round, in instructions
  // From the end of the sample to `address`. In a pure loop this always leads to the same state.
  std::size_t steps_ahead = 0;
};

// Returns nullopt unless the whole sample consists of at least two rounds of such a loop. So a
// computation, which compares what changes, is never taken for one.
std::optional<WaitingLoop> find_waiting_loop(std::span<const Step> sample);

// Returns a hash of the bytes that continues `hash`.
std::uint64_t hash_words(std::uint64_t hash, const void* bytes, std::size_t size);

}  // namespace faultline::virtual_time
