// Makes the cases in which a thread is held at a place in the code. Pure functions.
#pragma once

#include <vector>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

// Takes the sites at places as cases without a treatment. Returns their cases in
// the order in which they are to be tried. A place counts once for each role.
std::vector<Case> hold_cases_of(std::vector<Case> sites);

}  // namespace faultline::sweep
