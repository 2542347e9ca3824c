// The check "recovery": after the last heal the cluster must serve again within the plan's bound.
// The controller's mark f::kHealed ends the last heal. Only time in which somebody asked the
// cluster counts against it: not the time until the first op, nor while a client's own program
// starts (kAsked in harness/core/nemesis_op.hpp), nor what the machine could not give. Pure
// function.
#pragma once

#include "harness/verdict/excuses.hpp"

namespace faultline {

// The report is valid if a client op that was invoked after the last heal succeeded within the
// bound. It is invalid if the cluster was asked for longer than that before one did, or until the
// history ends; the same holds under each node that came to lead after that (kHandOver). Otherwise
// it is unknown. Facts: bound_ms, recovery_ms.
Report check_recovery(const CheckedRun& run, const Excuses& excuses);

}  // namespace faultline
