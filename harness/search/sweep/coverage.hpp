// Coverage: says how much of a campaign's sweeps was tried, and what came of it. A plain value.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/records/campaign.hpp"

namespace faultline::sweep {

struct Share {
  std::size_t done = 0;
  std::size_t all = 0;
};

// A Square has the cases of one class of points with one fault.
struct Square {
  Share cases;
  std::size_t invalid = 0;
  std::size_t undecided = 0;
  std::string example;  // The worst of its stored runs is there, unless this is empty.
};

struct Coverage {
  Share scenarios;
  std::vector<std::string> left_out;           // These scenarios fail without a strike,
  std::vector<std::string> gentler;            // and these are swept in a gentler form for that.
  std::map<std::string, std::string> skipped;  // This says why the target cannot play the others.
  bool knows_cases = true;                     // All scenarios were played.
  Share cases;                                 // These are of all shards together.
  std::size_t left_in_shard = 0;
  std::size_t undecided = 0;  // So many of the cases that were tried have no verdict.
  // A point, a place or a class counts as done if a run has struck it and has a verdict.
  Share points;
  Share places;
  Share classes;
  Share crashed_classes;   // These change a file, and need a kill or a power failure to count.
  double cpu_seconds = 0;  // The cases have used this CPU time.
  std::map<std::string, std::map<std::string, Square>> grid;  // It is by class, and then by fault.
  Omissions omissions;
  std::map<std::string, std::size_t> faults;  // So many cases with each were tried.

  // Returns whether each case has a verdict, and nothing was left out.
  bool is_complete() const;
  // Returns how long the cases of the shard that are left will take, or 0 if none was tried yet.
  double cpu_seconds_left() const;
};

// `records` has at most one record for each run.
Coverage coverage_of(const Campaign& campaign, const std::vector<RunRecord>& records);

nlohmann::ordered_json to_json(const Coverage& coverage);  // It leaves out the grid.

}  // namespace faultline::sweep
