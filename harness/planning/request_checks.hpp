// Checks a user's request against its target and this machine, and makes its plans. All functions
// throw a UsageError that names the flag.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/plan/request.hpp"

namespace faultline {

// Returns the request with the full name of its target, its machines, and the number of nodes that
// exist already. It also prepares the versions.
Request settled(Request request);

TestPlan plan_for(const Request& request);
// `avoided` is the default of --avoid.
TestPlan plan_of_seed(const Request& request, std::uint64_t seed,
                      const std::vector<std::string>& avoided = {});

// Returns the request for the usual faults, load and settings, unless it asks for a swarm.
Request without_swarm(const Request& request);
// Returns without_swarm() if real programs run without a seed, so that a first test is plain.
Request for_single_run(const Request& request);

// Throws if an option can have no effect in the plan. The plan alone cannot show that, since an
// option may ask for the default value.
void refuse_idle_options(const Request& request, const TestPlan& plan);
// Throws if the plan names something that is in no registry.
void check_names(const TestPlan& plan);

}  // namespace faultline
