// DirectoryPower: lets the controller see the directories of hosts that run on this machine, but in
// a mount namespace of their own. The controller finds it by dynamic_cast.
#pragma once

#include <string>

#include "harness/core/environment.hpp"

namespace faultline {

class DirectoryPower : public LaunchingPower {
 public:
  // Returns the path by which this process reaches directory(host).
  virtual std::string path_of_directory(NodeId host) const = 0;
};

// Returns the path by which this process reaches the directory of the clients, which always run on
// this machine.
inline std::string path_of_clients(const LaunchingPower& launching) {
  const auto* const power = dynamic_cast<const DirectoryPower*>(&launching);
  return power != nullptr ? power->path_of_directory(kClients) : launching.directory(kClients);
}

}  // namespace faultline
