// A trial of a target, for `doctor --target`: a small cluster is started on this machine, asked who
// leads, and given one op of each function that its clients have, and each of its own faults.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/doctor/trial_rows.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::doctor {

// Returns the plan of a trial. `name` is what --target takes, `settings` what --set takes
// ("isolation=serializable"). Throws UsageError if there is no such target.
TestPlan trial_plan(const std::string& name, const std::vector<std::string>& settings,
                    const std::string& environment);

// Tries the target in this process and returns the result of each step, in order; after a failed
// step that the others need, nothing follows. The logs go into `directory`, which is created.
// `show` gets each row at once; only that of the start may be corrected later.
// Throws UsageError if the plan cannot be run.
std::vector<local::Finding> try_target(const TestPlan& plan, const std::string& directory,
                                       const ShowRow& show, bool tries_api = true);

// Asks a folder for the version of its system. Returns nullopt if the target cannot say one.
std::optional<local::Finding> try_version(const TestPlan& plan);

}  // namespace faultline::doctor
