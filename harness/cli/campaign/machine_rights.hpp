// Tries whether this machine lets a search run its programs at all. Otherwise a shard would spend
// its whole budget on unknown runs. For a process with one thread.
#pragma once

#include <span>

#include "harness/plan/plan.hpp"

namespace faultline::cli {

// Returns whether the runs of the plan make namespaces, for which a container needs further rights.
bool needs_rights(const TestPlan& plan);

// Throws UsageError, which names the rights that are needed.
void require_rights(std::span<const TestPlan> plans);

}  // namespace faultline::cli
