// Says which faults can keep a system from taking writes, given what its target promises about
// majorities. Pure functions.
#pragma once

#include <vector>

#include "harness/verdict/excuses.hpp"

namespace faultline {

struct Standstill {
  Time from = 0;
  Time to = 0;
};

// Reads may succeed while no write does. These writes have no condition that could refuse them.
bool is_plain_write(const Op& op);

// If a system needs only a majority, a fault that leaves one counts only when it begins and when it
// ends. That holds until a fault may have left further nodes unable to vote.
std::vector<FaultPeriod> faults_against_writes(const CheckedRun& run, const Excuses& excuses);

}  // namespace faultline
