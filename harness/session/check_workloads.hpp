// Finds the workload whose checker judges a file, in the same list from which `test` takes it. A
// file that fits none of them is left to the models. Called from the main thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/import/judgement/recorded_judgement.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// The options of `check` that are about workloads.
struct Promised {
  std::optional<std::string> workload;
  std::string consistency = TestPlan().consistency;
  std::optional<Duration> settle;
  std::optional<bool> may_be_negative;  // the balances of a bank
};

bool is_workload(std::string_view name);

// Throws UsageError if the options name what does not exist, or do not fit together.
void require_known(const Promised& promised);

class WorkloadChoice {
 public:
  // Sets the checker or the model in `how`, if a workload decides them. Throws UsageError if an
  // option does not fit the history.
  WorkloadChoice(std::string file, const RecordedHistory& history, Promised promised,
                 HowToJudge& how);

  // Makes the verdict unknown if the file may be of a workload that gives the opposite one, or if
  // it is the history of a run that failed in another way.
  void cast_doubts(RecordedHistory& history, const HowToJudge& how,
                   RecordedJudgement& judgement) const;

  // Returns the options that make the same choice, if a workload's checker judges the file.
  const std::string& options() const { return options_; }

 private:
  std::optional<TestPlan> plan_of_copied_run(const History& history);
  void take(const TestPlan& plan, HowToJudge& how);
  void doubt_run(const History& history, RecordedJudgement& judgement) const;

  const std::string file_;
  const Promised promised_;
  const std::optional<TestPlan> stored_;  // if the file lies in the folder of its run
  const bool is_of_run_;
  const bool is_free_;  // the user has named neither a model nor a level
  std::string question_;
  std::string options_;
};

}  // namespace faultline
