// Branch: from a moment on a run has other faults than its seed would give it. Up to there it is
// the same run: the way to a rare moment is kept, and tried again with another end. A plain value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"

namespace faultline {

struct Branch {
  Time time = 0;           // of the first of the other faults
  int after = 0;           // so many faults and heals, those of earlier branches included
  std::uint64_t seed = 0;  // of the others
  friend bool operator==(const Branch&, const Branch&) = default;
};

std::string to_string(const Branch& branch);  // "12.345678:17:99"
Result<Branch> parse_branch(std::string_view text);

// From a moment on, a run in virtual time has the random choices of another seed: the order of
// threads, latencies, what programs draw, and the operations that no schedule fixes.
struct Reseed {
  Time time = 0;
  std::uint64_t seed = 0;
  friend bool operator==(const Reseed&, const Reseed&) = default;
};

std::string to_string(const Reseed& reseed);  // "12.345678:99"
Result<Reseed> parse_reseed(std::string_view text);

// In virtual time, the first message that one node sends to another from a moment on is lost. TCP
// sends it again later.
struct LostMessage {
  Time time = 0;
  std::string from;  // the name of a node
  std::string to;
  friend bool operator==(const LostMessage&, const LostMessage&) = default;
};

std::string to_string(const LostMessage& message);  // "12.345678:n1:n2"
Result<LostMessage> parse_lost_message(std::string_view text);

}  // namespace faultline
