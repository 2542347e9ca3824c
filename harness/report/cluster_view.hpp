// ClusterView: what is known of the nodes and their links at each moment of a run. page/moment.js
// shows it, together with the page's leaders, faults and operations. A plain value.
#pragma once

#include <string>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/node_states.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct ClusterView {
  // It holds from then on. Before the first one, all is well.
  struct Change {
    Time at = 0;
    std::vector<FailureStory::Condition> conditions;  // by node
    LinkSet cut;
  };

  std::vector<std::string> nodes;
  std::vector<Change> changes = {};
  bool is_traced = false;
  // A trace knows of a crash at once, where the history has it only when it was noticed.
  std::vector<NodeStates::Stretch> down = {};
  std::vector<NodeStates::Progress> progress = {};  // It may lack the beginning of the run.
  Time progress_until = kNever;                     // It says nothing about later times.
  std::string debug = {};  // This command opens the run in a debugger. It may be empty.
};

// Takes the states from a trace. Of a long run it keeps the progress that leads up to `focus`.
void add_states(const NodeStates& states, Time focus, ClusterView& view);

Json to_json(const ClusterView& view);

}  // namespace faultline
