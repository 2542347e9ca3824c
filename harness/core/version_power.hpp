// The powers that an upgrade needs: a target starts a node with another version of its system, and
// an environment that hosts our own nodes gives one of them another program. On the event loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"

namespace faultline {

// The steps that a system demands of an operator who upgrades it.
struct UpgradeRules {
  enum class Back : std::uint8_t {
    never,
    while_mixed,  // until the last node has the new version
    always,
  };
  Back back = Back::never;   // when a node may return to the version before
  bool leader_last = false;  // the leader is replaced after all other nodes
  // A node must be up this soon after it was replaced, if no fault hinders it.
  Duration start_timeout = 60 * kSecond;
};

// A target owns its VersionPower. All nodes begin with the first version.
class VersionPower {
 public:
  virtual ~VersionPower() = default;
  // Returns the names of the run's versions, in the order in which they follow one another.
  virtual std::vector<std::string> names() const = 0;
  virtual UpgradeRules rules() const = 0;
  // Returns false for a node that runs another program, which is never replaced.
  virtual bool has_versions([[maybe_unused]] NodeId node) const { return true; }
  // Starts a node that is down with that version, on the data that it has. ProcessPower::start
  // starts the same version from then on. Returns an error if the program cannot be started.
  virtual Result<void> launch(NodeId node, std::size_t version) = 0;
  // Makes the system's health check once. Returns why the node fails it, or an empty text.
  virtual Task<std::string> why_not_up(NodeId node) = 0;
};

// An environment has this power if its HostingPower is a ReplacingPower, too.
class ReplacingPower {
 public:
  virtual ~ReplacingPower() = default;
  // Starts a node that is down with another program, which it runs after later kills as well.
  virtual Result<void> replace(NodeId node, const HostedProgram& program) = 0;
};

}  // namespace faultline
