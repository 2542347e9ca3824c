// failures: the findings of a run as --known-failures and campaigns keep them. Pure functions.
#pragma once

#include "harness/core/checker.hpp"
#include "harness/failures/failure.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// `report` is that of the whole run.
RunFailures failures_of(const TestPlan& plan, const Report& report);

}  // namespace faultline
