// Where the kernel has put the parts of a program. Addresses must be the same in every run and with
// every kernel, since programs hash them and sort by them. One thread, the one that traces.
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

// Depending on its version and on the file system, Linux aligns a mapping of this size or more.
inline constexpr std::uint32_t kLargeMapping = 2 << 20;

// Carries out the mmap or mremap at which the thread has stopped, and returns its result. A large
// mapping gets the highest free place, as a small one does.
long carry_out_mapping(Tracee& thread);

// The others are for a thread that has just loaded a program.

// Returns the values that the kernel has left on its stack, by their types, such as AT_ENTRY.
std::map<std::uint64_t, std::uint64_t> auxiliary_values(const Tracee& thread);

// Evens out how kernels differ in the places of the stack, the heap and the libraries. Where
// personality(ADDR_NO_RANDOMIZE) was refused, as by Docker's default profile, it moves all parts to
// fixed addresses, which differ from the usual ones. The clocks must be mapped. Throws
// std::runtime_error if the kernel refuses that.
void fix_layout(Tracee& thread);

}  // namespace faultline::virtual_time
