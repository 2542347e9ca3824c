// CallSites: where a program makes system calls that KnownAnswers may answer. The instructions
// before such a `syscall` are moved to memory nearby, and a jump to them takes their place. Pure
// functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {

struct CallSite {
  std::size_t at = 0;
  std::vector<std::uint8_t> instructions;  // that are moved; `syscall` follows
  bool is_for_shortcut = false;            // Only runs with shortcuts redirect it.
};

std::vector<CallSite> find_call_sites(Code code);
bool may_be_skipped(long call);  // by a shortcut

// The moved instructions, which go on at `answer`, for a site that is at `site` in memory, and the
// jump to them from there.
struct Detour {
  static constexpr std::size_t kRoom = 32;  // for the moved instructions
  std::vector<std::uint8_t> moved;
  std::vector<std::uint8_t> jump;
};
Detour make_detour(Code instructions, std::uint64_t site, std::uint64_t to, std::uint64_t answer);

// Where memory for detours should be, for a jump of 32 bits from code that begins at `code`.
std::uint64_t address_of_detours(std::uint64_t code);

}  // namespace faultline::virtual_time
