// ElectionCount: counts the elections in a history. Both the controller and the waits of a scenario
// ask for the leader, and each may see leaders that the other misses. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/core/nemesis_op.hpp"

namespace faultline {

class ElectionCount {
 public:
  struct Bounds {
    std::int64_t seen = 0;      // So many elections certainly had a winner.
    std::int64_t possible = 0;  // This includes the terms in which no leader was seen.
  };

  // Takes every event of the nemesis, in order.
  void see(const Op& op);
  // Returns the elections since the last call. The first leader does not count. Returns nullopt if
  // no leader was ever seen.
  std::optional<Bounds> take();

 private:
  // Each observer asks one question after the other. Their answers may overtake each other, so
  // only terms show that two of them saw different elections.
  struct Observer {
    std::optional<Value> leader;
    std::int64_t changes = 0;
  };

  void see(const Value& leader, Observer& observer);

  Observer controller_;
  Observer scenario_;
  std::set<std::pair<std::uint64_t, std::string>> terms_;  // with their leaders
  std::int64_t new_terms_ = 0;
  std::optional<std::uint64_t> first_term_;  // It was the latest one when the count began.
};

}  // namespace faultline
