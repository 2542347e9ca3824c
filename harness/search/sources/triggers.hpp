// Triggers: the calls and arguments that a search avoids because they have triggered a failure of
// the workload `api`. Nearly every run has nearly every call, so FailureMemory cannot tell which
// one is to blame. Instead, a failure that has come twice gets an experiment (shrink/trigger.hpp).
// Later runs then show whether its result helps. A plain value.
#pragma once

#include <cstddef>
#include <deque>
#include <set>
#include <string>
#include <vector>

#include "harness/failures/failure_signs.hpp"

namespace faultline {

class Triggers {
 public:
  // A run of the workload `api`.
  struct Run {
    std::vector<FailureSign> signs;
    std::vector<std::string> avoided;
  };
  struct Trigger {
    RunFailure failure;
    std::set<std::string> signs;  // One bug may have several, so these are all of its run.
    // These are names for --avoid, the narrowest first. Only the first is avoided, and it goes if
    // that does not help. So there may be none left.
    std::vector<std::string> names;
    std::size_t runs = 0;    // So many have avoided the first name,
    std::size_t failed = 0;  // and so many of them had one of the signs even so.
  };

  // Returns whether the run repeats a failure that no trigger accounts for. Call it before see().
  bool wants_trigger(const Run& run) const;
  void see(const Run& run);
  // Takes the result of the experiment for a run that it has seen. There may be no names.
  void add(const Run& run, std::vector<std::string> names);

  std::vector<std::string> avoided() const;
  // Returns whether a trigger is avoided because of the sign.
  bool covers(const std::string& sign) const;
  const std::vector<Trigger>& all() const { return triggers_; }

 private:
  bool is_accounted_for(const Run& run) const;
  bool helps(const Trigger& trigger) const;

  std::deque<Run> recent_;
  std::vector<Trigger> triggers_;
  std::set<std::string> open_;          // A run had these signs, which no trigger accounts for.
  std::multiset<std::string> in_vain_;  // It has the signs of each experiment that found nothing.
};

}  // namespace faultline
