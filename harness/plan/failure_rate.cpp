#include "harness/plan/failure_rate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace faultline {

std::optional<FailureRate> FailureRate::parse(std::string_view text) {
  constexpr int kMaxTried = 1'000'000;
  FailureRate rate;
  const char* const rest = std::from_chars(text.begin(), text.end(), rate.failed).ptr;
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::from_chars(std::find_if(rest, text.end(), is_digit), text.end(), rate.tried);
  const bool is_whole =
      text == rate.text() || text == fmt::format("{} of {}", rate.failed, rate.tried);
  if (!is_whole || rate.failed < 0 || rate.failed > rate.tried || rate.tried > kMaxTried)
    return std::nullopt;
  return rate;
}

std::string FailureRate::text() const {
  return fmt::format("{} of {} run{}", failed, tried, tried == 1 ? "" : "s");
}

std::optional<int> FailureRate::runs_to_rule_out() const {
  constexpr int kMaxRuns = 500;
  if (failed == 0 || tried / failed > kMaxRuns) return std::nullopt;
  const int runs = runs_needed(failed, tried);
  return runs <= kMaxRuns ? std::optional(runs) : std::nullopt;
}

std::string FailureRate::why_too_low() const {
  if (tried == 0) return "nobody has measured how often it failed";
  return fmt::format("it failed in {}{}", failed > 0 ? "only " : "", text());
}

int runs_needed(int failed, int tried) {
  constexpr double kMissed = 0.01;
  double missed = 1;  // the probability that none of so many runs fails
  int runs = 0;
  while (missed > kMissed) {
    missed *= (tried - failed + 1.0 + runs) / (tried + 2.0 + runs);
    ++runs;
  }
  return runs;
}

}  // namespace faultline
