// Nodes that speak Maelstrom's protocol: programs that read messages as lines of JSON from their
// standard input and write others to their standard output. Their network is our own (network.hpp),
// whatever the environment has, and so are the services that they may use.
#pragma once

#include <memory>
#include <string>

#include "harness/core/environment.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/target.hpp"
#include "harness/messages/message_tap.hpp"
#include "targets/maelstrom/options.hpp"

namespace faultline::maelstrom {

struct TargetOptions {
  Options options;
  std::string object = "register";  // that clients work on, as in Workload::object()
  Rng rng;
  messages::MessageTap::Setup tap = {};  // With a mapping, the rules of a protocol are checked.
};

std::unique_ptr<Target> make_target(TargetOptions options);

// Returns the environment with the target's own network in place of the environment's. To be called
// before the target is started; `target` is of make_target().
std::unique_ptr<Environment> enclose(std::unique_ptr<Environment> environment, Target& target);

}  // namespace faultline::maelstrom
