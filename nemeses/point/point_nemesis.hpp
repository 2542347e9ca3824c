// The nemesis `point`: faults between two system calls or messages of a node
// (harness/core/point.hpp).
//
//   strike   waits until a node reaches a point, and injects a fault there. Its value is a Strike,
//            or a Search that leaves the choice to Aims. Its completion has the Strike that hit.
//   set-trap takes a Strike, which a `strike` with the value kOfTrap then waits for. Other
//            operations may be invoked meanwhile, but no other strike.
//   recover  "n1 n3" starts, resumes or reconnects these nodes; without a value, all. A node whose
//            call has failed is restarted, since it may have stopped serving. With "n1=n2", n1
//            joins the isolated n2, and is cut off from the others until n2 recovers.
//
// It proposes nothing. harness/scenario/random/points.yaml says when the search strikes.
#pragma once

#include <memory>

#include "nemeses/context.hpp"

namespace faultline {

Result<std::unique_ptr<Nemesis>> make_point(const NemesisContext& context);

}  // namespace faultline
