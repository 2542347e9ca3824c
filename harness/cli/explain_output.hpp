// An explanation as a person reads it in a terminal. A pure function.
#pragma once

#include <string>

#include "harness/report/explanation.hpp"

namespace faultline::cli {

std::string explanation_text(const Explanation& explanation);

}  // namespace faultline::cli
