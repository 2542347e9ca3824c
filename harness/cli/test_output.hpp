// The lines in which `test` says what it runs, and how each run has ended. In all of them, `drawn`
// says that the seed draws every option, and `alone` that there is only one run.
#pragma once

#include "harness/search/sources/series.hpp"

namespace faultline::cli {

// Prints what is tested. If the options of several runs are drawn, each has its own mix of faults.
void print_heading(const TestPlan& plan, bool drawn, bool alone, bool random_faults);
// In virtual time even the workload and the time limit may differ from seed to seed.
void print_varied_run(const TestPlan& plan);
// With `is_brief`, a failure gets only its reason and its folder.
void print_run(const ScheduleRuns& runs, bool drawn, bool alone, bool is_brief = false);

}  // namespace faultline::cli
