// The trial of a target in virtual time. Another process of this program carries it out inside the
// virtual world, by the internal command `trial`. For a process with one thread.
#pragma once

#include <string>
#include <vector>

#include "harness/doctor/trial_rows.hpp"
#include "harness/plan/plan.hpp"

namespace faultline::doctor {

// Does what try_target() does. If the virtual world itself fails, the only step says why.
std::vector<local::Finding> try_in_virtual_time(const TestPlan& plan, const std::string& directory,
                                                const ShowRow& show);

// This is the part inside the virtual world. Only the target and the settings of the plan count.
void control_virtual_trial(const TestPlan& given);

}  // namespace faultline::doctor
