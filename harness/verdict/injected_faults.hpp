// The check "faults", and how many faults of each kind a run had. A run without any of the faults
// that were asked for has not tested what its verdict seems to say. Pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/verdict/checked_run.hpp"

namespace faultline {

struct FaultCounts {
  // By kind, with a 0 for each kind that the plan asked for in vain.
  std::map<std::string, std::int64_t> injected;
  // The faults that did nothing, as when one was aimed at the leader and no node led.
  std::map<std::string, std::int64_t> idle;
};

FaultCounts count_faults(const CheckedRun& run);

// Returns the name under which an op of the nemesis with this function is counted, or an empty text
// if it heals a fault.
std::string_view name_of_fault(Symbol f);

// Returns a sentence for each fault of the target's own whose command was tried and never
// succeeded, by the name under which it is counted.
std::map<std::string, std::string> failed_fault_commands(const History& history);

// Returns an unknown report if none of the kinds in the plan was certainly injected, and otherwise
// nullopt. A schedule may wait for an event that no longer happens once a bug is fixed, so it need
// inject none.
std::optional<Report> check_injected_faults(const CheckedRun& run);

// Returns "kill 3, partition 0" for the report of a whole run. It is empty if the run was to have
// no faults.
std::string injected_faults_text(const Report& report);
// Returns the name of a kind of fault, with a few more words if the name alone says too little.
std::string fault_in_words(std::string_view kind);

}  // namespace faultline
