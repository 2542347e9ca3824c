// Timeline: all steps that the story of a run could tell, and what each one does to the nodes.
// Plain values and pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/op.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/run_page.hpp"

namespace faultline::storytelling {

using Names = std::vector<std::string>;
using Kind = FailureStory::Kind;
using Condition = FailureStory::Condition;
using Leaders = std::vector<RunPage::Leader>;

inline constexpr int kAlwaysTold = 1'000'000;

struct Candidate {
  FailureStory::Step step;
  // With a weight of 5 it ranks like a plain step that is 5 steps nearer to the failure.
  int weight = 0;
  const Op* op = nullptr;  // This completion in the history is told, if any.
};

struct Timeline {
  // The conditions are those after a change. A node without an entry is well.
  struct Change {
    Time at = 0;
    const Op* op = nullptr;
    std::map<std::string, Condition> conditions;
    LinkSet cut;
  };
  std::vector<Candidate> candidates;
  std::vector<Change> changes;  // They are in order of time.
};

// Returns the faults, heals, ends of programs and new leaders in the words of a scenario. The
// history must outlive the result.
Timeline timeline_of(const History& history, const Names& nodes, const Leaders& leaders);

// A leader still leads at the instant in which it is killed, but not in that of its successor.
bool leads_at(const Leaders& leaders, const std::string& node, Time at);

}  // namespace faultline::storytelling
