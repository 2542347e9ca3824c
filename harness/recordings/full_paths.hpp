// A plan has the paths in --versions and --compose as they were written. A run also stores where
// the relative ones led, so that it can be replayed from any directory.
#pragma once

#include "harness/plan/plan.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// The field of test.json that maps each relative path to its full one. It may be missing.
inline constexpr const char* kFullPaths = "full-paths";

// Returns the value of that field for a run that begins in this directory.
Json full_paths_of(const TestPlan& plan);

// Puts the full paths of a stored test.json into its plan. A path stays as it was written if the
// files have moved, or if it means the same here.
void use_full_paths(const Json& stored, TestPlan& plan);

}  // namespace faultline
