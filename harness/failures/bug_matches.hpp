// Finds the known bugs of a target (targets/engine/known_bugs.hpp) that the findings of a run fit.
// It goes by the findings, the history and the logs of the nodes, and changes no verdict.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct BugMatch {
  std::string name;
  std::string about;
  std::string link;
  std::vector<std::string> fixed_in;
  std::string version;      // that was tested and has the bug; empty if it is not known
  std::string kind;         // of the finding
  bool is_certain = false;  // The finding has signs that only this bug has.
  std::vector<std::string> reasons = {};  // of all findings that fit

  // Returns "matches etcd #18667: what goes wrong", or "may be ...". Both are printable.
  std::string headline() const;
  std::string versions() const;  // "This is 3.4.23; it is fixed in 3.7.0."
};

struct BugMatches {
  std::vector<BugMatch> named;  // Evidence points at these bugs, and at no other known one.
  // These only fit the kind of a finding and its circumstances. Reports do not name them, since a
  // wrong hint makes a user dismiss a new bug.
  std::vector<std::string> not_ruled_out;
};

// `version` is what the target said of itself. A finding that matches a bug is not said to be
// possibly another one. Returns an error if the target's list of bugs is invalid. `run` is the
// folder with the logs.
Result<BugMatches> match_known_bugs(const TestPlan& plan, const std::string& version,
                                    const History& history, const Report& report,
                                    const std::filesystem::path& run = {});

Json to_json(const BugMatch& match);

}  // namespace faultline
