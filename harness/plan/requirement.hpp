// Requirement: a limit for how well a system serves its clients, as --require has it: "p99 <
// 200ms", "throughput(write) > 50", "errors < 1%", "outage < 5s". Plain values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"

namespace faultline {

struct Requirement {
  enum class Metric : std::uint8_t {
    latency,     // of `percent` of the answers at most, in nanoseconds
    throughput,  // answers a second
    errors,      // the share of operations that were not answered, from 0 to 1
    outage,      // the longest time without any answer, in nanoseconds
  };
  Metric metric = Metric::latency;
  unsigned percent = 100;
  std::string function;  // of the operations that are meant; empty: all
  bool below = true;     // the limit, or else above it
  bool or_equal = false;
  double limit = 0;
  std::string text;  // as it was given, without blanks around it

  bool holds(double measured) const;
  // Returns a measured value in the metric's unit: "312 ms", "0.4%", "151 a second".
  std::string show(double measured) const;
};

// Error: says what was expected.
Result<Requirement> parse_requirement(std::string_view text);

}  // namespace faultline
