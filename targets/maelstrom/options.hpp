// Options: what a test of Maelstrom nodes has as settings of its plan, "name=value" each. A plain
// value.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "targets/maelstrom/latency.hpp"
#include "targets/maelstrom/topology.hpp"

namespace faultline::maelstrom {

struct Options {
  std::vector<std::string> program;  // that is a node: its path and its arguments
  Latency latency;
  std::string topology = kUsualTopology;
  int first_number = 1;  // of the nodes: 1 if they are called n1, n2, ...
  // The share of operations that must succeed: "total", or a number from 0 to 1. Empty: any.
  std::string availability;
  // The nodes must keep the rules of this protocol. It is a name, a mapping in JSON, or empty.
  std::string protocol;
};

// Of Options::availability. Nothing: it is neither.
std::optional<double> least_share(std::string_view availability);

// bin, arg (as often as there are), latency (in milliseconds), latency-dist, topology, first-name,
// availability, protocol. Runs of older versions have first-node=0 in place of first-name=n0: their
// nodes call themselves n0, n1, ..., but their histories, schedules and files say n1, n2, ...
std::vector<std::string> to_settings(const Options& options);
// Error: names the setting, and what was expected.
Result<Options> parse_options(std::span<const std::string> settings);

}  // namespace faultline::maelstrom
