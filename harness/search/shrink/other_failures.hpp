// OtherFailures: collects the failures that shrinking meets on its way, each with the smallest test
// that had it. A plain value.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/failures/same_failure.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

struct OtherFailure {
  FailureName name;
  std::string reason;
  std::string schedule;  // the text of a file
  std::size_t size = 0;  // for comparing tests
};

class OtherFailures {
 public:
  void add(const FoundFailure& found, const ScheduledTest& test);
  std::vector<OtherFailure> all() const;  // in the order of their names

 private:
  std::map<FailureName, OtherFailure> smallest_;
};

}  // namespace faultline
