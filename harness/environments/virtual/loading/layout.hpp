// Where the kernel has put the parts of a program. Addresses must be the same in every run, since
// programs hash them and sort by them. One thread, the one that traces.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/environments/virtual/processes/tracee.hpp"

namespace faultline::virtual_time {

struct Mapping {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::string rights;  // "r-xp"
  std::string offset;
  std::string file;          // or "[stack]", or empty
  std::string version = {};  // In an Image it tells the file from earlier ones at its path.

  bool is_code() const { return rights.starts_with("r-x") && file.starts_with('/'); }
};

std::vector<Mapping> mappings_of(const Tracee& thread);

// The others are for a thread that has just loaded a program.

// Returns the values that the kernel has left on its stack, by their types, such as AT_ENTRY.
std::map<std::uint64_t, std::uint64_t> auxiliary_values(const Tracee& thread);

// Returns true where personality(ADDR_NO_RANDOMIZE) was refused, as by Docker's default profile.
bool has_random_layout(const Tracee& thread);

// Moves the program, its loader, its heap and its stack to fixed addresses, and makes later
// mappings begin at a fixed one, too. They are other addresses than the kernel's own without
// randomness. The clocks must be mapped. Throws std::runtime_error with the remedy if the kernel
// refuses it.
void fix_layout(Tracee& thread);

}  // namespace faultline::virtual_time
