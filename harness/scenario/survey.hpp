// A survey lists the points that nodes reach during each step of a scenario, each with the trap
// that would strike there. A run with --survey stores it, and a sweep makes its cases from it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/point_power.hpp"
#include "harness/scenario/player/cast.hpp"

namespace faultline::scenario {

// A node has changed a file after the cluster's start and before the first step.
inline constexpr const char* kBeforeSteps = "before-steps";

// A Site is one visit of a point by one node.
struct Site {
  std::size_t step = 0;  // Steps count from 1. The first start of the cluster is step 0.
  Time since = 0;        // The step began at this time.
  std::string point;
  // A trap before the step strikes there if it has these nodes, this count and call_and_subject().
  std::string nodes;
  std::int64_t count = 1;
  std::string role;   // It is "leader", "follower", "starting", "alone", or "new" in step 0.
  std::string after;  // This is the function of the latest fault, heal or action, if there was one.
  bool is_subject = false;   // That fault, heal or action was about this node.
  bool is_needed = false;    // The other nodes have no majority without this one.
  bool takes_space = false;  // A full disk could make the call fail.
  bool is_repeated = false;  // This is not the node's first visit in the step.
  bool is_between = false;   // It is neither the first nor the last one.
  std::int64_t unlisted = 0;  // So many visits just before this one have no site.
  // If this is not empty, the site stands for `count` changes of a file at which no trap can
  // strike. It is one of the obstacles of PointVisit, or kBeforeSteps.
  std::string obstacle = {};
};

// Reads the lines that a Surveyor has made.
Result<std::vector<Site>> read_survey(std::string_view text);

class Surveyor {
 public:
  explicit Surveyor(PointPower& power) : power_(power) {}

  void see(const Op& op);  // It takes every event of the run.
  void include_places() { power_.survey_places(); }
  // Call this right before a step begins. No trap can strike at what nodes did since end_step().
  void begin_step(std::size_t step, Time now, const Cast& cast);
  // Returns a line of JSON for each site since begin_step(), or since the start of the run.
  std::string end_step(const Cast& cast);

 private:
  std::string role_of(const PointVisit& visit, const Cast& cast) const;
  std::string nodes_for(const PointVisit& visit) const;

  PointPower& power_;
  std::size_t step_ = 0;
  Time since_ = 0;
  std::vector<std::pair<std::string, NodeSet>> roles_;  // They held when the step began.
  std::optional<Leader> leader_;                        // It led when the step began.
  Symbol latest_fault_;
  std::string pending_;  // These lines are about the time since the previous step.
};

}  // namespace faultline::scenario
