// The check "contents": in the end all nodes hold the same, and no two ever held different data at
// one position, by their own account: the controller asked them (kCompare in
// harness/core/nemesis_op.hpp). Pure function.
#pragma once

#include <optional>

#include "harness/verdict/excuses.hpp"

namespace faultline {

// Returns nullopt if no node was asked. The report is unknown if a node did not answer, unless the
// target allows it to stay down, or if nodes had too little time to catch up: the machine was busy
// for half of it, or TCP was still backing off.
std::optional<Report> check_contents(const CheckedRun& run, const Excuses& excuses);

}  // namespace faultline
