// Shows the judgement of a run on the terminal. For the main thread.
#pragma once

#include "harness/session/judge.hpp"

namespace faultline::cli {

// The end of a run as a person reads it, on standard output: evidence, verdict, reason, paths, and
// the command that repeats it.
void print_judgement(const Judgement& judgement, const TestPlan& plan, const RunDirectory& run);

}  // namespace faultline::cli
