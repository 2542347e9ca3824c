// The workloads of what sessions, lock holders and readers of several keys may rely on, as the
// registry makes them. Error: the plan's options do not fit together.
#pragma once

#include <memory>

#include "harness/core/result.hpp"
#include "harness/core/workload.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

Result<std::unique_ptr<Workload>> make_monotonic(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_config(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_sequential(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_lock(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_fenced_lock(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_election(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_group_membership(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_long_fork(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_watch(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_lease(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_revisioned_store(const TestPlan& plan);

}  // namespace faultline
