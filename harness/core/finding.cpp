#include "harness/core/finding.hpp"

namespace faultline {

std::string_view to_string(DoubtKind kind) {
  switch (kind) {
    case DoubtKind::undecided: break;
    case DoubtKind::incomplete: return "incomplete";
    case DoubtKind::too_little_tested: return "too-little-tested";
    case DoubtKind::limit_reached: return "limit-reached";
    case DoubtKind::ambiguous_input: return "ambiguous-input";
    case DoubtKind::broken_client: return "broken-client";
    case DoubtKind::busy_machine: return "busy-machine";
    case DoubtKind::out_of_memory: return "out-of-memory";
    case DoubtKind::unhealed_fault: return "unhealed-fault";
    case DoubtKind::not_understood: return "not-understood";
  }
  return "undecided";
}

}  // namespace faultline
