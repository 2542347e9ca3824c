// The notes beside the verdict of a run. They change no verdict: they say what a reader should know
// before relying on it. Main thread.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/run_verdict.hpp"

namespace faultline {

// Returns all notes on a run that has this verdict, those of its checks among them.
std::vector<std::string> notes_on(const CheckedRun& run, const RunVerdict& verdict);

}  // namespace faultline
