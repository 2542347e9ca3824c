// The versions of a target whose nodes are programs of our own. On the event loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/core/version_power.hpp"

namespace faultline {

struct HostedVersion {
  std::string name;
  HostedProgram program;
};

// Nodes may change in both directions at any time. Returns null if the environment cannot replace
// a node's program. The environment must outlive the result.
std::unique_ptr<VersionPower> make_hosted_versions(Environment& environment,
                                                   std::vector<HostedVersion> versions);

}  // namespace faultline
