// The workloads of transactions, as the registry makes them. Error: the plan's options do not fit
// together.
#pragma once

#include <memory>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/core/workload.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

bool is_of_transactions(std::string_view workload);  // held to an isolation level
// Error: there is no such level; names those that there are.
Result<void> check_isolation(std::string_view level);

Result<std::unique_ptr<Workload>> make_append(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_wr(const TestPlan& plan);

}  // namespace faultline
