// The workloads that a target's file states, ready to run.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/registry/registry.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {

// Returns the words of a command that runs on this machine.
using FillCommand =
    std::function<std::vector<std::string>(const folder::Command& command, const TestPlan& plan)>;

std::vector<OwnWorkload> stated_workloads(const folder::TargetDescription& description,
                                          const FillCommand& fill);

}  // namespace faultline
