// Says what Faultline has understood of the messages of a trial in virtual time. Pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

// The names of the findings below begin with this word.
inline constexpr std::string_view kProtocolStep = "protocol";

// If the target names no protocol, `report` is of an attempt to read Raft. Then there are findings
// only if the messages look like those of Raft or Paxos, and they suggest the line for target.json.
std::vector<local::Finding> protocol_findings(const ProtocolReport& report, bool is_named);

}  // namespace faultline::doctor
