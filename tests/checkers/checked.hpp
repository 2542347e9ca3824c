// Expects of a report what holds for every checker: its verdict, reason, findings and doubts agree.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string_view>

#include "checkers/kinds.hpp"
#include "checkers/other_reasons.hpp"
#include "harness/core/checker.hpp"

namespace faultline {

inline void expect_finding_in(const History& history, const Finding& finding) {
  SCOPED_TRACE(finding.kind + ": " + finding.reason);
  EXPECT_EQ(std::ranges::count(kinds::kOfCheckers, finding.kind), 1);
  ASSERT_FALSE(finding.events.empty());
  EXPECT_TRUE(std::ranges::adjacent_find(finding.events, std::greater_equal()) ==
              finding.events.end())
      << "events must ascend";
  ASSERT_LT(finding.events.back(), history.size());
  EXPECT_EQ(finding.time.value_or(0), history[finding.events.back()].time);
}

// Returns the report of a checker that is not composed of others.
inline Report checked(const Checker& checker, const History& history) {
  Report report = checker.check(history);
  EXPECT_EQ(!report.findings.empty(), report.verdict == Verdict::invalid) << report.reason;
  EXPECT_EQ(!report.doubts.empty(), report.verdict == Verdict::unknown) << report.reason;
  for (const Doubt& doubt : report.doubts) EXPECT_EQ(doubt.reason, report.reason);
  if (report.findings.empty()) return report;
  Value::List found;
  for (const Finding& finding : report.findings) {
    expect_finding_in(history, finding);
    found.emplace_back(finding.reason);
  }
  // Old files of known failures quote exactly these sentences.
  Value::List told{Value(report.reason)};
  for (const auto& [name, value] : report.facts) {
    if (name != kOtherReasons) continue;
    for (const Value& reason : value.items()) told.push_back(reason);
  }
  EXPECT_EQ(Value(found).to_string(), Value(told).to_string());
  return report;
}

inline bool any_succeeded(const History& history, std::string_view function) {
  const Symbol wanted = Symbol::of(function);
  return std::ranges::any_of(history,
                             [&](const Op& op) { return op.type == OpType::ok && op.f == wanted; });
}

// Returns the verdict that a checker must give. It is unknown only if the property holds and the
// history did not test it.
inline Verdict expected_verdict(bool holds, bool is_tested) {
  if (!holds) return Verdict::invalid;
  return is_tested ? Verdict::valid : Verdict::unknown;
}

}  // namespace faultline
