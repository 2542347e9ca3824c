// installed_before: has a target install itself in real time, before a run in virtual time. What it
// builds is kept from run to run: a run that found it would not be the same as one that did not,
// and compilers are slow there.
#pragma once

#include "harness/plan/plan.hpp"

namespace faultline {

// Once in the life of this program, also if it is one of its other processes that asks: those may
// run by now what was built. False: the run must do it, too, since the target installs nothing,
// leaves something in its nodes' directories, or cannot be installed in real time.
bool installed_before(const TestPlan& plan);

}  // namespace faultline
