// The checker of the workload `api`. It turns what the comparisons have recorded into findings, and
// says how much was tested.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/api/api.hpp"
#include "harness/api/compare/outcome.hpp"
#include "harness/core/checker.hpp"

namespace faultline::api {

struct CallCount {
  std::int64_t sent = 0;
  std::int64_t succeeded = 0;
  std::map<std::string, std::string> errors;  // by their status, the latest of each
  std::string last_error;  // with the status and the beginning of the answer
};
std::map<std::string, CallCount> count_calls(const History& history);

// Returns one sentence.
std::string describe(const Anomaly& anomaly);

// Its report lists the `calls` even if they were never sent.
std::unique_ptr<Checker> make_answer_check(const std::vector<Call>& calls = {});

}  // namespace faultline::api
