// The check "protocol": the messages between the nodes kept the safety rules of Raft or Paxos. The
// controller has written what checkers/protocols found into the history. This leaves out what the
// faults excuse. Pure functions.
#pragma once

#include <optional>

#include "harness/run/rule_coverage.hpp"
#include "harness/verdict/checked_run.hpp"
#include "harness/verdict/excuses.hpp"

namespace faultline {

// These facts of the report list the names of situations.
inline constexpr const char* kSituationsReached = "situations_reached";
inline constexpr const char* kSituationsMissed = "situations_missed";

// Returns nullopt if nobody has read the messages. The finding is the first breach, since the later
// ones mostly follow from it.
std::optional<Report> check_protocol(const CheckedRun& run, const Excuses& excuses);

// Returns the situations of the run's scenario that its protocol has, and that it never reached.
std::vector<std::string> unreached_situations(const CheckedRun& run);

// Returns whether this is such a report. Maelstrom's check of its own protocol has the same name.
bool is_about_rules(const Report& check);
// Takes the report of a whole run. The result counts no run if the run had no such check.
RuleCoverage rule_coverage_of(const Report& run);
// Takes the same, and says for each situation of the protocol whether the run has reached it.
std::map<std::string, bool> situations_of(const Report& run);

}  // namespace faultline
