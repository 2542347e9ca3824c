// The workloads of reads and writes without cas, as the registry makes them. Error: the plan's
// options do not fit together.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/workload.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/independent_keys.hpp"

namespace faultline {

// How the plan divides processes and ops among keys.
Result<IndependentKeys> independent_keys(const TestPlan& plan);

// A consistency level that rw-register can demand of a key. The strongest comes first.
struct ConsistencyLevel {
  std::string_view name;
  std::string_view doc;
  Result<std::unique_ptr<Workload>> (*make)(const TestPlan& plan);
  bool of_clients = false;  // it promises something to each of them
  // A write that had ended is seen by whoever reads then: to miss it is a fault in any case.
  bool sees_ended_writes = false;
};
const std::vector<ConsistencyLevel>& consistency_levels();
// Returns the names of the levels that a workload can check, or none if it offers no choice.
std::vector<std::string> levels_of(std::string_view workload);
// Error: there is no such level, or the plan's workload has but one.
Result<void> check_consistency(const TestPlan& plan);

Result<std::unique_ptr<Workload>> make_rw_register(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_regular(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_eventual(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_no_lost_writes(const TestPlan& plan);

}  // namespace faultline
