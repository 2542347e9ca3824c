// CheckedRun: everything that the checks of a run may look at. The session fills it in, so that
// this folder needs to know no target and no workload. Plain values.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/plan.hpp"
#include "harness/verdict/crashes/crash_log.hpp"

namespace faultline {

// The part of a target's description that says how its runs are judged.
struct TargetRules {
  bool is_folder = false;  // so its clients are the user's
  bool has_ready = false;  // its target.json has that field
  bool has_leader = false;
  bool restarts = false;                     // a node whose program ends is started again
  std::vector<std::string> restarted_nodes;  // These are, by the policy of their service.
  std::vector<std::string> awaiting_nodes;  // Those of them that depend on a node of another image.
  std::vector<std::string> upgraded_nodes;  // If there are any, the others have no versions.
  bool uses_tcp = true;                     // between nodes, if they are real programs
  CrashPatterns patterns;
  // A node need not come back if one of these nemeses has hit it, or in any case.
  std::vector<std::string> may_stay_down_after;
  bool may_stay_down = false;
  // The HTTP statuses that it takes for a `fail` although they may follow a write, by their errors.
  std::map<std::string, std::string> doubtful_statuses;
  bool needs_only_majority = false;            // It takes writes while a minority is down,
  bool needs_only_connected_majority = false;  // and also whatever the links of that minority do.
};

struct CheckedRun {
  const TestPlan& plan;
  const History& history;
  // The run's directory, with the logs of the nodes. It is empty if the run is in memory only.
  std::filesystem::path directory = {};
  bool has_schedule = false;  // its faults were not random
  TargetRules rules = {};
  const Checker* workload = nullptr;  // the workload's checker; null: there is none
  // These make the checks that only the session can. Null: there are none.
  std::function<std::vector<Report>()> check_target = nullptr;
  std::function<std::optional<Report>()> check_earlier_data = nullptr;
  std::function<std::optional<Report>()> check_twin = nullptr;
  std::function<std::optional<Report>()> check_failing_calls = nullptr;
  // Returns when a node printed the line of its log with that number, if that is known.
  std::function<std::optional<Time>(const std::string& node, std::size_t)> time_of_line = nullptr;
  Watch watch = {};
  bool shares_data = false;                  // Its workload is one in which clients can race.
  std::string why_halted = {};               // why the history breaks off, if that is known
  std::vector<std::string> situations = {};  // Its scenario is meant to reach these.

  bool is_scripted() const { return has_schedule || plan.has_steps(); }
  bool has_programs() const { return traits_of(plan.environment).runs_programs; }
  std::string log_of(const std::string& node) const {
    return (directory / (node + ".log")).string();
  }
};

}  // namespace faultline
