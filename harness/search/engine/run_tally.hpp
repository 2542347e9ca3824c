// RunTally: counts the runs of a command by how they have ended, and gives their common verdict and
// exit code. A plain value.
#pragma once

#include <cstddef>

#include "harness/core/verdict.hpp"

namespace faultline {

// The runs are valid, but did not meet a --require.
inline constexpr int kExitRequirement = 3;

struct RunTally {
  std::size_t valid = 0;
  std::size_t invalid = 0;
  std::size_t unknown = 0;
  std::size_t known = 0;    // These are invalid in ways that are known, and in no other.
  std::size_t missing = 0;  // These were planned, but did not take place.
  std::size_t broken = 0;   // Among all runs, these did not keep a limit of --require.

  void add(Verdict verdict, bool meets_requirements = true, bool is_known_failure = false) {
    ++(verdict == Verdict::valid     ? valid
       : verdict == Verdict::unknown ? unknown
       : is_known_failure            ? known
                                     : invalid);
    broken += meets_requirements ? 0 : 1;
  }
  std::size_t runs() const { return valid + invalid + unknown + known; }
  // Unless a run is invalid, the verdict is unknown if one is missing or if there is none.
  Verdict verdict() const {
    if (invalid > 0) return Verdict::invalid;
    return runs() == 0 || unknown > 0 || missing > 0 ? Verdict::unknown : Verdict::valid;
  }
  int exit_code() const {
    return verdict() == Verdict::valid && broken > 0 ? kExitRequirement
                                                     : faultline::exit_code(verdict());
  }
};

}  // namespace faultline
