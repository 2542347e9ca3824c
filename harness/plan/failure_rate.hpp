// FailureRate: how often a test has failed while its bug was there. From that follows how many
// valid runs show that the bug is gone. A plain value.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline {

struct FailureRate {
  int failed = 0;
  int tried = 0;

  // Reads "9 of 10 runs", or "9 of 10". Returns nullopt for anything else.
  static std::optional<FailureRate> parse(std::string_view text);
  std::string text() const;  // "9 of 10 runs"
  // Returns runs_needed(), or nullopt if no run has failed or the number is above 500.
  std::optional<int> runs_to_rule_out() const;
  // Returns why there is no such number: "it failed in only 1 of 90 runs".
  std::string why_too_low() const;
};

// With this as its `failed_in`, a run must play all of its steps, and its rate casts no doubt.
inline constexpr const char* kSureFailure = "1 of 1 run";

// Returns how many runs a test needs so that at least one of them fails, with a probability of 99
// %, after `failed` of `tried` runs did. By Bayes' rule, any rate being as likely before.
int runs_needed(int failed, int tried);

}  // namespace faultline
