// Compares the run of a regression test with the failure that the test was made for. Pure
// functions.
#pragma once

#include <optional>
#include <string>

#include "harness/core/checker.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// Returns "CHECK: KIND" or "CHECK: KIND: IDENTITY", as TestPlan::failed_with has it. An edit of the
// program does not change this name.
std::string finding_name(const std::string& check, const std::string& kind,
                         const std::string& identity);
// Returns whether the report of a whole run has a finding of that name.
bool has_finding(const Report& run, const std::string& name);

// The check "regression" has a doubt if the test failed too rarely for valid runs to mean anything.
std::optional<Report> check_earlier_rate(const TestPlan& plan);
// Returns what the verdict means for the earlier failure, or an empty text if that needs no words.
std::string note_on_earlier_failure(const TestPlan& plan, const Report& run);

}  // namespace faultline
