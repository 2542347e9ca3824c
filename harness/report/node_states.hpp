// NodeStates: when nodes led, were paused or were down, and what they committed, according to a
// trace (harness/environments/sim/trace.hpp). Plain values and a pure function.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/result.hpp"
#include "harness/store/source.hpp"

namespace faultline {

struct NodeStates {
  enum class Phase : std::uint8_t { leader, paused, down };
  struct Stretch {
    NodeId node = 0;
    Phase phase = Phase::leader;
    Time begin = 0;
    Time end = kNever;
    std::uint64_t term = 0;  // of a leader
  };
  struct Commit {
    NodeId node = 0;
    Time at = 0;
    std::uint64_t index = 0;
  };
  // What is known of a node from then on. A number is -1 if it is not known.
  struct Progress {
    NodeId node = 0;
    Time at = 0;
    std::int64_t term = -1;
    std::int64_t log = -1;     // It has at least so many entries,
    std::int64_t commit = -1;  // and at least so many are committed.
  };

  std::vector<Stretch> stretches;  // in order of their begin; a paused node does not lead
  std::vector<Commit> commits;     // in order of time
  std::vector<Progress> progress;  // in order of time
};

// Returns "leader", "paused" or "down".
std::string_view to_string(NodeStates::Phase phase);

// Returns an error that names file, line and what was expected if the trace cannot be understood.
Result<NodeStates> read_node_states(const Source& trace);

}  // namespace faultline
