// Opening: chooses the cases that a sweep tries while it is still playing its scenarios. They
// depend only on the surveys and their order, so every shard gets the same ones. One thread.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

class Opening {
 public:
  struct Cases {
    std::vector<Case> of_new_classes;  // Cases of classes that are new, or new in a cluster.
    std::vector<Case> others;
  };

  // Returns a few cases of the next survey, with the pairs of a fault and a class that have had the
  // fewest. They point into the opening.
  Cases take(const Survey& survey);
  // Returns up to `count` of these cases, in their order, leaving out those like an earlier one.
  std::vector<Case> take_first(const std::vector<Case>& cases, std::size_t count);
  std::size_t size() const { return kept_.size(); }  // It has given so many cases.

  // Returns whether it has given a case with the same system, point, role, fault and sequel.
  bool has_like(const Case& one) const;

 private:
  using Candidates = std::vector<std::pair<Case, std::string>>;  // with their classes

  // Moves up to `count` of the candidates into the opening. The lowest rank of a class breaks ties.
  std::vector<Case> choose(Candidates& candidates, std::size_t count,
                           const std::function<std::ptrdiff_t(const std::string&)>& rank);
  std::vector<Case> crashes_among_peers(const TestPlan& plan, const Candidates& candidates);
  Case keep(const Case& one);

  std::deque<Survey> kept_;  // Each has the one site and the one treatment of a case.
  std::set<std::string> given_;  // It has the keys of those cases.
  std::map<std::string, int> of_fault_;
  std::map<std::string, int> of_class_;  // It has every class that a survey has reached.
  std::map<std::pair<std::string, std::string>, int> of_pair_;  // of a fault and a class
  std::set<std::string> struck_alone_;  // The changes of state that only a single node has made.
};

}  // namespace faultline::sweep
