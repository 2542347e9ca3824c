// Turns the names in results.json and test.json into the words of report.html: "time-limit-ns" of
// 40000000000 becomes a "time limit" of 40 s. Pure functions.
#pragma once

#include <string>

#include "harness/plan/plan.hpp"
#include "harness/report/run_page.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

// Returns the errors of operations with their numbers: "timeout 3012, refused 411 and 2 others".
// `checks` is that of results.json. Returns an empty text if there were none.
std::string errors_text(const Json& checks);

Json readable_plan(const TestPlan& plan);

// Adds the reports of the checkers to the page, which has their verdict.
void add_checks(const Json& results, RunPage& page);

}  // namespace faultline
