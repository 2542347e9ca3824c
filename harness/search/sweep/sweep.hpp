// Sweep: proposes the runs that try every point of some scenarios. It first plays each scenario
// without a strike, and then tries the cases that those surveys give. One thread.
//
// Its runs have positions. Scenario i has 2i, its gentler form has 2i + 1, and the cases follow.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/search/campaign/campaign.hpp"
#include "harness/search/sweep/cases.hpp"
#include "harness/search/sweep/omissions.hpp"
#include "harness/search/sweep/swept_programs.hpp"
#include "harness/search/trial.hpp"

namespace faultline::sweep {

struct Scenarios {
  // These have `survey` set, and different names. The first start is swept with the first plan of
  // each cluster.
  std::vector<TestPlan> plans;
  std::map<std::string, std::string> skipped;  // This says why the target cannot play the others.
};

class Sweep {
 public:
  // It stores the surveys in `folder`. Every shard plays all scenarios, and tries its share of the
  // cases. Throws UsageError if the programs have changed since an earlier sweep in that folder.
  Sweep(const Scenarios& scenarios, std::filesystem::path folder, Shard shard);
  Sweep(const Sweep&) = delete;
  Sweep& operator=(const Sweep&) = delete;

  // Returns the next trial, whose id is its position. Returns nullopt if all were proposed, or if
  // the last surveys are still under way.
  std::optional<Trial> propose();
  // Returns the label of a trial that has ended, and stores its survey. Throws SystemError.
  Label take(std::size_t position, const TrialOutcome& outcome) const;
  // Notes that a run is recorded, now or before the sweep was resumed. Throws UsageError if a
  // stored survey is missing or damaged.
  void note(std::size_t position, bool has_passed);

  // Returns a name for the files of a run: "scenario-3", "gentle-3" or "case-40".
  std::string name_of(std::size_t position) const;
  const Scope& scope() const { return scope_; }
  // Returns whether the next case is the first crash in a class of points that change a file.
  bool is_at_first_crashes() const { return next_case_ < changing_classes_; }

 private:
  bool is_surveying() const { return scope_.hash.empty(); }
  bool is_wanted(std::size_t position) const;
  std::filesystem::path file_of(std::size_t position) const;
  void list_cases();
  Label label_of(std::size_t index) const;
  Trial trial_of(std::size_t index) const;

  const std::filesystem::path folder_;
  const SweptPrograms programs_;
  const Shard shard_;
  std::vector<std::optional<TestPlan>> plans_;  // These are the surveys, by position.
  std::map<std::size_t, bool> have_passed_;     // This has the runs that are recorded.
  std::set<std::size_t> begun_;                 // These surveys were proposed.
  std::vector<Survey> surveys_;                 // A survey that has failed has no sites here.
  std::vector<Case> cases_;
  KnownChanges known_changes_;
  std::size_t next_case_;
  std::size_t changing_classes_ = 0;
  Scope scope_;
};

}  // namespace faultline::sweep
