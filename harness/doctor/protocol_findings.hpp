// Says what Faultline has understood of the messages of a trial in virtual time. Pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

// The names of the findings below begin with the first of these words.
inline constexpr std::string_view kProtocolStep = "protocol";
inline constexpr std::string_view kRulesStep = "protocol rules";      // A rule was broken.
inline constexpr std::string_view kMappingStep = "protocol mapping";  // Its detail has many lines.

// `verdict` is that of the check on the trial.
std::vector<local::Finding> protocol_findings(const MessageTally& tally, const Report& verdict);

// Takes the attempt to read Raft on a target that names no protocol. There are findings only if the
// messages look like those of Raft or Paxos, and they suggest the line for target.json.
std::vector<local::Finding> protocol_suggestions(const MessageTally& tally);

}  // namespace faultline::doctor
