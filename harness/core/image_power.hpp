// The powers over nodes that run container images. Targets and the controller find them by
// dynamic_cast of the LaunchingPower. On the event loop.
#pragma once

#include <string>
#include <vector>

#include "harness/core/environment.hpp"

namespace faultline {

// An empty name stands for the node's own image.
class ImagePower {
 public:
  virtual ~ImagePower() = default;

  // Makes the nodes run the first of the run's images, or their own ones if there is none. Throws
  // UsageError, before a container is stopped, if one of the images lacks its program. Returns an
  // error if a node cannot be started.
  virtual Task<Result<void>> begin_with(std::vector<std::string> images) = 0;

  // Starts a node that is down with that image, on the data that it has. Environment::settled()
  // tells how that went.
  virtual void replace(NodeId node, std::string image) = 0;
};

// In virtual time there is no Compose, so the environment does its work. Commands on a node run in
// its image, which may have no shell.
class ServicePower : public LaunchingPower, public ImagePower {
 public:
  // Gives a node another command, if it is not empty, and further variables. Call it first.
  virtual void set_command(ProgramStart start) = 0;
  // Returns whether its policy restarts it: after the end that it has now, or after a failure.
  virtual bool restarts(NodeId node) const = 0;
  // Before the test, this starts a node again that has ended, if its delay is over. Returns an
  // error if the node has failed too often, or has accessed memory wrongly.
  virtual Result<void> retry(NodeId node) = 0;
  virtual bool is_upgraded(NodeId node) const = 0;  // Returns whether the versions are its images.
  virtual bool has_health_check(NodeId node) const = 0;
  // Makes that check once. Returns why the node fails it, or an empty text.
  virtual Task<std::string> why_unhealthy(NodeId node) = 0;
  // Waits until a service reports setup_complete, as the SDKs of Antithesis do.
  virtual Task<Result<void>> await_setup() = 0;
  virtual void sync(NodeId node) = 0;  // All that it has written is safe from now on.
  // Says which helper has failed for good during the test, and how, or returns an empty text.
  virtual std::string lost_helper() const = 0;
  // Starts a test command in a service that has it, with its standard output in the log, too.
  virtual ProgramPower& test_commands() = 0;
};

// These return null if the environment has no such power.
inline ImagePower* image_power(Environment& environment) {
  return dynamic_cast<ImagePower*>(environment.powers().launching);
}
inline ServicePower* service_power(Environment& environment) {
  return dynamic_cast<ServicePower*>(environment.powers().launching);
}

inline bool has_restart_policy(Environment& environment, NodeId node) {
  const ServicePower* const services = service_power(environment);
  return services != nullptr && services->restarts(node);
}

}  // namespace faultline
