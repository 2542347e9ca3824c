// Finds what failing runs have in common, and valid runs mostly lack: a drawn option, a kind of
// fault, or a part of a sweep's case. That is a hint at the cause, and no proof. Plain values.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/search/records/campaign.hpp"

namespace faultline {

// Only comparable runs are counted. For example, the cases of a sweep draw no options.
struct SharedTrait {
  std::string name;         // "--set snapshots"
  std::string value;        // "frequent"
  std::size_t failing = 0;  // All of these have the trait.
  std::size_t valid_with = 0;
  std::size_t valid = 0;

  // Returns "--set snapshots: frequent (5 of 5 failing runs, 12 of 40 valid ones)".
  std::string text() const;
};

class TraitCounts {
 public:
  // Counts the traits of the valid runs. The campaign must outlive this object.
  TraitCounts(const Campaign& campaign, const std::vector<RunRecord>& records);

  // Returns the few traits that so many random runs would share in at most one of a hundred
  // draws, the least likely first. A single run shares nothing.
  std::vector<SharedTrait> shared_by(const std::vector<const RunRecord*>& failing) const;

 private:
  struct Counts {
    std::size_t runs = 0;
    std::map<std::string, std::size_t> by_value;
  };
  using CountsByName = std::map<std::string, Counts>;
  void count(const RunRecord& record, CountsByName& counts) const;

  const Campaign& campaign_;
  CountsByName valid_;
};

}  // namespace faultline
