// Controller: a probe's hold on the two nodes of its world. Once it is made, the probe's own calls
// take no time.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "harness/environments/virtual/virtual_environment.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {

struct Controller {
  VirtualEnvironment world{2, 1};
  Environment& environment = world;
  const Powers powers = world.powers();

  Controller() { HOLDS(world.prepare(kRunDirectory).has_value()); }

  // Returns why the command cannot be launched, or an empty text.
  std::string launch(NodeId node, std::vector<std::string> command) const {
    const auto launched = powers.launching->launch(node, std::move(command));
    return launched ? "" : launched.error().message;
  }
  // Starts a probe on the node, and lets it work for a second.
  void start(NodeId node, const char* probe) const {
    READS(launch(node, {"/proc/self/exe", "inside", probe}), "");
    sleep_ms(1000);
  }
  void expect_success(NodeId node) const {
    READS(powers.launching->death(node), "exited with status 0");
  }
  void run(NodeId node, const char* probe) const {
    start(node, probe);
    expect_success(node);
  }
  long count_notes(NodeId node, std::string_view part) const {
    return std::ranges::count_if(environment.node_log(node), [&](const std::string& line) {
      return line.find(part) != std::string::npos;
    });
  }
};

}  // namespace faultline::virtual_time::probes
