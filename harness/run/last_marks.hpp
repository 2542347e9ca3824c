// The marks that the controller can write only at the end of a run. On the run's event loop.
#pragma once

#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/run/controller.hpp"

namespace faultline {

// Returns the function and the value of each: what the controller's own operations have watched
// for, and what the check `protocol` has found.
std::vector<Op> last_marks(const TestPlan& plan, const Parts& parts);
// Returns only the latter, as of now. The tally of an interim report may be out of date.
std::vector<Op> marks_of_protocol(const TestPlan& plan, const Parts& parts, bool is_interim = true);
std::vector<Op> marks_of(const ProtocolReport& report);

}  // namespace faultline
