// Makes the story of a failed run from what is stored of it, so it is the same for a scenario, a
// schedule and random faults. It changes no verdict. Pure functions.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/evidence.hpp"
#include "harness/core/op.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/report/explanation.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/run_page.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct StorySources {
  const History& history;
  const Json& results;  // It has the content of results.json.
  int nodes = 0;
  int nodes_with_clients = 0;  // It is 0 if clients have no nodes of their own.
  std::vector<RunPage::Leader> leaders = {};
  const Evidence* evidence = nullptr;
  const Explanation* explanation = nullptr;
  std::vector<RunEvent> log = {};  // These are the lines of real programs, log by log.
  // Returns the node that has answered an operation with these times, or an empty text.
  std::function<std::string(Time invoked, Time completed)> answering_node = nullptr;
};

// Returns about a dozen steps that end with the first finding, or nullopt if the run has none.
// The operations that show the finding are always told. Next come the causes that `explain` has
// proved, and then recent steps, damage to disks, and the faults of the finding's nodes.
std::optional<FailureStory> failure_story(const StorySources& sources);

}  // namespace faultline
