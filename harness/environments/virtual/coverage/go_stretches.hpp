// Says what it shows about a line that a stretch of its instructions has run, in code that Go's
// compiler has optimised. A pure function.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "harness/environments/virtual/code/go_table.hpp"
#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {

struct GoStretch {
  // These are the offsets of its first work, branch or return, and of the first after each place to
  // which a jump leads. Jumps, constants, comparisons and copies between registers and the stack
  // are no work. The compiler puts them on only some paths, or gives them the line of any
  // neighbour.
  std::vector<std::uint64_t> entries;
  enum Content : std::uint8_t { work = 1, comparison = 2, branch = 4, exit = 8 };
  unsigned contents = 0;
  // A conditional move follows it without a branch, and this stretch has the comparison for that.
  // If the stretch is from the body of that `if`, it runs in any case.
  std::optional<std::size_t> condition = {};
};

// Returns a stretch for each row of the function that has this code.
std::vector<GoStretch> stretches_of(Code code, const std::vector<GoTable::Row>& rows);

}  // namespace faultline::virtual_time
