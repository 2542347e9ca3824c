// Gives the twin's check (harness/api/twin) its twins. Each one is a run in virtual time that goes
// on from a checkpoint, and is not kept. Main thread.
#pragma once

#include <functional>
#include <string>

#include "harness/plan/plan.hpp"

namespace faultline {

// Carries out the test that is stored in the directory.
using Recorder = std::function<Result<void>(const TestPlan& plan, const std::string& directory)>;

// Checks the recorded run if it asks for a twin or has failing calls, and stores the outcome with
// it.
void consult_twin(const TestPlan& plan, const std::string& directory, const Recorder& record);

}  // namespace faultline
