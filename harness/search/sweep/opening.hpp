// Opening: chooses the cases that a sweep tries while it is still playing its scenarios. They
// depend only on the surveys and their order, so every shard gets the same ones. One thread.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

class Opening {
 public:
  // Returns a few cases of the next survey, with the pairs of a fault and a class that have had the
  // fewest. They point into the opening.
  std::vector<Case> take(const Survey& survey);
  std::size_t size() const { return kept_.size(); }  // It has given so many cases.

 private:
  std::deque<Survey> kept_;  // Each has the one site and the one treatment of a case.
  std::map<std::string, int> of_fault_;
  std::map<std::string, int> of_class_;
  std::map<std::pair<std::string, std::string>, int> of_pair_;  // of a fault and a class
};

}  // namespace faultline::sweep
