// Setbacks: says which runs of a sweep are likely to fail as earlier ones have. A search that
// spends too much on failing runs puts those off. A plain value.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/search/sweep/cases.hpp"

namespace faultline::sweep {

class Setbacks {
 public:
  void see_failed_scenario(const std::string& name) { scenarios_.insert(name); }
  void see(const Case& one, bool has_passed);

  // Returns whether this is a scenario with other settings, which has failed with the usual ones.
  bool awaits(const std::string& scenario) const;
  // Returns whether cases have often failed in this scenario, or with this fault and either this
  // sequel or this point.
  bool awaits(const Case& one) const;

 private:
  struct Count {
    int tried = 0;
    int failed = 0;
  };

  std::set<std::string> scenarios_;
  std::map<std::string, Count> counts_;
};

}  // namespace faultline::sweep
