// These plain values hold the findings of a comparison. The history stores them in the comparison's
// completion, so a run can be judged again without the description of its API.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/api_driver.hpp"

namespace faultline::api {

// This reason in Outcome::noise is given for a whole call.
inline constexpr const char* kMayExpire = "it may expire, so it is compared only between nodes";

struct Sighting {
  std::string node;
  Time time = 0;
  std::string value;   // of the field that differs
  std::string answer;  // all of it, unless it is long
};

struct Anomaly {
  std::string kind;
  std::string call;
  std::string arguments;        // as they were sent
  std::string drawn_arguments;  // with their references
  std::string path = {};        // Ids and names in it are replaced by '*'.
  std::string pointer = {};     // It is the exact place of the first such difference.
  std::string occasion = {};    // on which it has appeared; see api_driver.hpp
  bool is_of_order = false;
  Sighting first = {};
  Sighting second = {};

  // Returns "getQueue /jobs/*/attempts".
  std::string field() const { return path.empty() ? call : call + " " + path; }
};

struct Outcome {
  std::int64_t answers = 0;  // So many were compared with another one.
  bool has_data = false;     // One of them has shown the effect of a write.
  std::vector<Anomaly> anomalies = {};
  std::vector<std::string> expired = {};  // These calls' answers have changed without any fault.
  std::map<std::string, std::string> noise = {};  // It was learnt since the last comparison.

  // Returns [occasion of the operation, JSON].
  Value value(const Op& comparison) const;
  // Returns nullopt if the event is not the completion of a comparison. Throws if it is damaged.
  static std::optional<Outcome> of(const Op& event);
};

}  // namespace faultline::api
