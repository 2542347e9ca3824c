// PromisedLevels: where a target promises less than a workload checks by default. A plain value.
#pragma once

#include <map>
#include <string>

namespace faultline {

// Maps the name of a workload, or kOtherWorkloads, to a consistency level or to kNoPromise.
using PromisedLevels = std::map<std::string, std::string>;

// The target does not promise what the workload checks, at any level.
inline constexpr const char* kNoPromise = "nothing";
// Stands for every workload that is not named.
inline constexpr const char* kOtherWorkloads = "*";

}  // namespace faultline
