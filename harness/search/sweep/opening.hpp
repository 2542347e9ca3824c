// Opening: chooses the cases that a sweep tries while it is still playing its scenarios. They
// depend only on the surveys and their order, so every shard gets the same ones. One thread.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

class Opening {
 public:
  struct Cases {
    std::vector<Case> urgent;  // Basic tests of changes of state, and the first case of a fault.
    std::vector<Case> others;
  };

  // Returns a few cases of the next survey. They point into the opening.
  Cases take(const Survey& survey);
  // Returns up to `count` of these cases, in their order, leaving out those like an earlier one.
  std::vector<Case> take_first(const std::vector<Case>& cases, std::size_t count);
  std::size_t size() const { return kept_.size(); }  // It has given so many cases.

  // Returns whether it has given a case with the same system, point, role, fault and sequel.
  bool has_like(const Case& one) const;

 private:
  using Candidates = std::vector<std::pair<Case, std::string>>;  // with their classes
  enum class Tested : std::uint8_t { never, alone, with_peers };

  std::vector<Case> basic_tests(const Survey& survey, const Candidates& candidates);
  Case with_rarest_fault(const Survey& survey, const Candidates& candidates);
  Case keep(const Case& one);

  std::deque<Survey> kept_;      // Each has the one site and the one treatment of a case.
  std::set<std::string> given_;  // It has the keys of those cases.
  std::map<std::string, int> of_fault_;
  std::map<std::pair<std::string, std::string>, int> of_pair_;  // of a fault and a class
  std::map<std::string, int> surveys_of_class_;  // So many surveys have made this change of state.
  std::map<std::pair<std::size_t, std::string>, Tested> tested_;  // by basic test and class
  bool has_other_workload_ = false;                               // Some survey was not of the API.
};

}  // namespace faultline::sweep
