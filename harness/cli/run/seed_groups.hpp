// SeedGroups: counts how the seeds of a command have ended, and groups them by the tests that
// failed. Each group keeps one stored run as its example, and the other runs are removed.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/report/results.hpp"
#include "harness/search/engine/run_tally.hpp"
#include "harness/search/engine/trial.hpp"

namespace faultline::cli {

class SeedGroups {
 public:
  void add(FinishedTrial run);
  // Notes that a signal has ended the search, which is then not valid.
  void interrupt() { ++tally_.missing; }
  const RunTally& tally() const { return tally_; }

  // Returns each example once. That of the largest group comes last.
  std::vector<FinishedTrial*> examples() const;
  void print() const;
  void print_json() const;
  // Returns the verdict and one result for each group, for --junit and --summary.
  Results results() const;
  // Returns the notes of the first seed that has passed with some.
  const std::string& notes() const { return notes_; }

 private:
  struct Group {
    std::string what;
    std::vector<std::uint64_t> seeds;
    std::shared_ptr<FinishedTrial> example;
    bool is_first_finding = false;  // `shrink` and `explain` are about that one.
  };
  using Key = std::pair<std::string, std::string>;  // the kind and identity of a finding

  void add_to(const Key& key, Group one);
  std::vector<const Group*> in_order() const;
  std::string summary() const;
  std::string headline_of(const Group& group) const;

  std::map<Key, Group> groups_;
  std::string notes_;
  RunTally tally_;
};

// Returns the lines that say where a stored run of a command is, and what can be done with it.
std::string next_steps_of(const FinishedTrial& run);

}  // namespace faultline::cli
