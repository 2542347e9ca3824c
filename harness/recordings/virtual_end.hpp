// Stores how the virtual world of a run went, and reads from that why the run may not repeat. The
// functions block.
#pragma once

#include <string>

#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// Throws SystemError.
void store_virtual_end(const virtual_time::VirtualEnd& end, const RunDirectory& run);

// Returns the features that the processor of this machine lacks, but that of the recorded run had,
// if such a run depends on them.
std::string missing_features(const RunDirectory& run);

// Returns why the seed of the stored run may give another run, or an empty text.
std::string why_unrepeatable(const RunDirectory& run);

// Returns what virtual time has refused to the programs of the stored run, or an empty text.
std::string refused_features(const RunDirectory& run);

}  // namespace faultline
