// performance: how fast and how reliably a system answered its clients, in figures: for
// results.json and for --require. Pure functions.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/plan/plan.hpp"
#include "harness/report/results.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

// Describes the operations of one function, or all, that were invoked before everything was healed.
// An answer is an ok, or a fail by which the system says no as it should, such as a cas that does
// not match (is_answer in harness/verdict/service.hpp).
struct ServiceFigures {
  std::size_t operations = 0;
  std::vector<Duration> latencies;  // of those that were answered, sorted
  // The longest time in which clients asked and nothing was answered.
  Duration outage = 0;

  // From 0 to 1: the share of operations that were not answered. Needs an operation.
  double errors() const;
};

struct Performance {
  Duration lasted = 0;  // from the first invocation until everything was healed
  ServiceFigures all;
  std::map<std::string, ServiceFigures> functions;

  // Returns how many operations were answered in a second; nullopt if that took no time at all.
  std::optional<double> throughput(const ServiceFigures& figures) const;
};

Performance performance_of(const History& history);

// {"seconds": 60.0, "all": {"operations": 9000, "latency_ms": {"p50": 1.2, ...}, ...}, "read": ...}
Json to_json(const Performance& performance);

// Returns what came of each of the plan's requirements. One of which nothing could be measured is
// not met.
std::vector<RequirementResult> check_requirements(const TestPlan& plan,
                                                  const Performance& performance);

}  // namespace faultline
