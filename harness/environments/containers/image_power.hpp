// ImagePower: runs nodes that are containers with other images than their own. A target finds it by
// dynamic_cast of the LaunchingPower. On the event loop.
#pragma once

#include <string>
#include <vector>

#include "harness/core/assertion_powers.hpp"

namespace faultline::containers {

// An empty name stands for the image with which the node was found.
class ImagePower : public AssertionCopyingPower {
 public:
  // Stops all containers, and starts copies of them with the first image. Throws UsageError, before
  // anything is stopped, if one of the images lacks the program of the containers. Returns an error
  // if a copy cannot be started.
  virtual Task<Result<void>> begin_with(std::vector<std::string> images) = 0;
  // Starts a node that is down with that image, on the data that it has. Environment::settled()
  // tells how that went.
  virtual void replace(NodeId node, std::string image) = 0;
};

// Returns null if the nodes are not containers.
inline ImagePower* image_power(Environment& environment) {
  return dynamic_cast<ImagePower*>(environment.powers().launching);
}

}  // namespace faultline::containers
