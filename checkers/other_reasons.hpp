// other_reasons: a checker that finds several violations, of other keys or of other kinds, gives
// the first or the worst of them as its reason, and the reasons of the next few as a fact: who
// knows and accepts one violation may not know the others.
#pragma once

#include <cstddef>
#include <utility>

#include "harness/core/checker.hpp"

namespace faultline {

inline constexpr const char* kOtherReasons = "other_reasons";
inline constexpr std::size_t kMostOtherReasons = 20;

// Adds the fact if there are other reasons.
inline void tell_other_reasons(Value::List reasons, Report& report) {
  if (!reasons.empty()) report.facts.emplace_back(kOtherReasons, Value(std::move(reasons)));
}

// Adds the fact for all findings of the report but the first.
inline void tell_other_reasons(Report& report) {
  Value::List reasons;
  for (std::size_t i = 1; i < report.findings.size(); ++i) {
    reasons.emplace_back(report.findings[i].reason);
  }
  tell_other_reasons(std::move(reasons), report);
}

}  // namespace faultline
