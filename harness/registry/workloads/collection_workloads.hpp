// The workloads of sets, counters, queues, logs, ids, echoes and banks, as the registry makes them.
// Error: the plan's options do not fit together.
#pragma once

#include <memory>

#include "harness/core/result.hpp"
#include "harness/core/workload.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

Result<std::unique_ptr<Workload>> make_set(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_set_full(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_counter(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_queue(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_at_least_once_queue(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_unique_ids(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_echo(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_broadcast(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_grow_only_set(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_logs(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_g_counter(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_pn_counter(const TestPlan& plan);
Result<std::unique_ptr<Workload>> make_bank(const TestPlan& plan);

}  // namespace faultline
