// The environment `virtual`, whose tests are run by another process of this program: one that is in
// virtual time itself.
#pragma once

#include <string>

#include "harness/environments/linux/finding.hpp"
#include "harness/registry/registry.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

EnvironmentEntry virtual_environment();

// Whether programs run in virtual time here, and twice in the same way: by doing it.
local::Finding look_at_virtual_time();

// Returns the features that the processor of this machine lacks, but that of the recorded run had,
// if such a run depends on them.
std::string missing_features(const RunDirectory& run);

// Returns why the seed of the stored run may give another run, or an empty text.
std::string why_unrepeatable(const RunDirectory& run);

// Returns what virtual time has refused to the programs of the stored run, or an empty text.
std::string refused_features(const RunDirectory& run);

}  // namespace faultline
