// installed_before: has a target install itself in real time, before a run. What it builds is kept
// from run to run. In virtual time, a run that found it would not be the same as one that did not,
// and compilers are slow there. And a search must not spend its budget on it.
#pragma once

#include "harness/plan/plan.hpp"

namespace faultline {

// Once in the life of this program, also if it is one of its other processes that asks: those may
// run by now what was built. False: the run must do it, too, since the target installs nothing,
// leaves something in its nodes' directories, or cannot be installed in real time.
bool installed_before(const TestPlan& plan);

// Returns whether the plan's target has an `install` that runs on this machine.
bool has_installation(const TestPlan& plan);

}  // namespace faultline
