// Sweep: proposes the runs that try every point of some scenarios. It plays each scenario without a
// strike, and tries the cases that those surveys give: a few as each survey ends (opening.hpp), and
// all others after the last one. One thread.
//
// Its runs have positions. Scenario i has 2i, its gentler form has 2i + 1, and the cases follow.
// The list of scenarios ends with further seeds for those that may miss their situation.
#pragma once

#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/search/engine/trial.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/search/sweep/cases.hpp"
#include "harness/search/sweep/omissions.hpp"
#include "harness/search/sweep/opening.hpp"
#include "harness/search/sweep/setbacks.hpp"
#include "harness/search/sweep/swept_programs.hpp"

namespace faultline::sweep {

// A shard lists all cases of the sweep in this file beside its surveys, one on each line.
inline constexpr const char* kNamesOfCases = "cases.txt";

struct Scenarios {
  // These have `survey` set, and different names. The first start is swept with the first plan of
  // each cluster.
  std::vector<TestPlan> plans;
  std::map<std::string, std::string> skipped;  // This says why the target cannot play the others.
  // So many of the last plans play an earlier scenario again, with other settings or another
  // workload. If this is not 0, the best cases of the others do not wait for them.
  std::size_t repeats = 0;
};

class Sweep {
 public:
  // It stores the surveys in `folder`. Every shard needs all surveys, and tries its share of the
  // cases. Throws UsageError if the programs have changed since an earlier sweep in that folder.
  Sweep(const Scenarios& scenarios, std::filesystem::path folder, Shard shard);
  Sweep(const Sweep&) = delete;
  Sweep& operator=(const Sweep&) = delete;

  // These return the next trial, whose id is its position. They return nullopt if all were
  // proposed, or if the next one depends on a survey that is still under way.
  std::optional<Trial> propose_survey(const std::function<bool(std::size_t)>& may_play = {});
  std::optional<Trial> propose_case();
  // Returns whether the survey is a repeat, or has a further seed for a missed situation.
  bool is_second_round(std::size_t position) const { return position >= second_round_; }
  // While this is on, no trial is proposed that is likely to fail; see setbacks.hpp.
  void spare_failures(bool spares) { spares_failures_ = spares; }
  // Call these before note(). The first one says that a survey was played with this --avoid, which
  // its cases then need, too. The second says that a step of it did not happen, so that its gentler
  // form would be in vain.
  void note_avoided(std::size_t position, const std::vector<std::string>& avoided);
  void note_unplayable(std::size_t position) { unplayable_.insert(position); }
  // Notes what a run has cost. The cases of a very costly survey then come after the others.
  void note_cost(std::size_t position, double cpu_seconds);
  // Returns the label of a trial that has ended, and stores its survey. Throws SystemError.
  Label take(std::size_t position, const TrialOutcome& outcome) const;
  // Notes that a run is recorded, now or before the sweep was resumed. Throws UsageError if a
  // stored survey is missing or damaged.
  void note(std::size_t position, bool has_passed,
            const std::map<std::string, bool>& situations = {});

  // Returns the positions of the surveys that could be proposed now.
  std::vector<std::size_t> open_surveys() const;
  // These copy a survey to and from a folder of its own, through which it gets to other shards. The
  // second one throws UsageError if this machine has other programs than the survey has used.
  void export_survey(std::size_t position, const std::filesystem::path& to) const;
  void import_survey(std::size_t position, const std::filesystem::path& from) const;

  // Returns a name for the files of a run: "scenario-3", "gentle-3" or "case-40".
  std::string name_of(std::size_t position) const;
  const Scope& scope() const { return scope_; }

 private:
  bool is_surveying() const { return scope_.hash.empty(); }
  void add_retries();
  bool is_wanted(std::size_t position) const;
  std::filesystem::path file_of(std::size_t position) const;
  void store_survey(std::size_t position, std::string_view sites) const;
  void put_off_sequels(std::size_t index);
  std::vector<std::size_t> add_cases(const std::vector<Case>& cases);
  void open(std::size_t position);
  std::vector<Survey> passed_surveys(std::size_t end) const;
  void list_cases();
  void store_names_of_cases() const;
  Label label_of(std::size_t index) const;
  Trial trial_of(std::size_t index) const;

  const std::filesystem::path folder_;
  const SweptPrograms programs_;
  const Shard shard_;
  const std::size_t second_round_;              // the first position of it
  std::vector<std::optional<TestPlan>> plans_;  // These are the surveys, by position.
  std::map<std::size_t, bool> have_passed_;     // This has the runs that are recorded.
  std::map<std::size_t, std::size_t> retries_;  // Each of these repeats an earlier position,
  std::set<std::size_t> missed_;                // if that has passed without its situation.
  std::set<std::size_t> unplayable_;
  std::set<std::size_t> begun_;                 // These surveys were proposed.
  std::vector<Survey> surveys_;                 // A survey that has failed has no sites here.
  Opening opening_;
  std::size_t opened_ = 0;  // The opening has seen the surveys before this position.
  std::vector<Case> cases_;
  KnownChanges known_changes_;
  std::deque<std::size_t> own_cases_;  // This shard has not proposed these yet.
  Setbacks setbacks_;
  bool spares_failures_ = false;
  Scope scope_;
};

}  // namespace faultline::sweep
