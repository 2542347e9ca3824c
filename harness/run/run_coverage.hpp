// RunCoverage: what a run put a system through: how the operations of each function ended, how
// often each fault was injected, and which goals it reached. Campaigns add it up. A plain value.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/core/result.hpp"
#include "harness/run/rule_coverage.hpp"

namespace faultline {

struct RunCoverage {
  struct Outcomes {
    std::int64_t ok = 0;
    std::int64_t fail = 0;
    std::int64_t info = 0;
    friend bool operator==(const Outcomes&, const Outcomes&) = default;
  };
  int nodes = 0;                               // 0: nothing was counted
  std::map<std::string, Outcomes> operations;  // by function
  std::map<std::string, std::int64_t> faults;  // by name
  // The goals that programs under test state, by assertions such as `sometimes`, and whether this
  // run reached each.
  std::map<std::string, bool> goals;
  std::map<std::string, bool> situations = {};  // The check `protocol` has these in the same way.
  std::map<std::string, std::int64_t> calls = {};  // Each call of the API has succeeded so often.
  RuleCoverage rules = {};
  friend bool operator==(const RunCoverage&, const RunCoverage&) = default;
};

// {"nodes": 5, "operations": {"read": [ok, fail, info]}, "faults": {"kill": 3},
//  "goals": {"sometimes \"x\"": true}}, without goals if there are none. Situations are like goals.
// The field "calls" is like "faults", and is there only for the workload `api`. The field
// "rules" is there only if the run had the check `protocol`.
nlohmann::ordered_json to_json(const RunCoverage& coverage);
Result<RunCoverage> coverage_from_json(const nlohmann::ordered_json& json);

}  // namespace faultline
