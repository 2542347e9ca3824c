// RuleCoverage: says what the check `protocol` has judged in one run, or in several. A plain value.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace faultline {

struct RuleCoverage {
  struct Limit {
    std::int64_t runs = 0;
    std::string example = {};  // If messages lack a field, this names it, and has such a message.
    friend bool operator==(const Limit&, const Limit&) = default;
  };

  std::int64_t runs = 0;                              // So many had the check.
  std::map<std::string, std::int64_t> compared = {};  // This says how often each rule was applied.
  std::map<std::string, Limit> limits = {};  // A key names rules, and when they were not judged.

  void add(const RuleCoverage& more);
  // Returns a printable line for each limit, and one for the rules that have compared nothing.
  std::vector<std::string> lines() const;
  // Returns these lines below a heading, for a terminal. It is empty if all rules were judged.
  std::string paragraph() const;

  // {"runs": 2, "compared": {"two-votes": 9}, "not-judged": {"KEY": {"runs": 1, "example": ""}}}
  nlohmann::ordered_json json() const;
  static std::optional<RuleCoverage> parse(const nlohmann::ordered_json& json);
  friend bool operator==(const RuleCoverage&, const RuleCoverage&) = default;
};

}  // namespace faultline
