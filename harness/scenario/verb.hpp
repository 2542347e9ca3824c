// Verb: the first word of a step. It may be any function of a workload, so only those that the code
// asks for have a constant. language.hpp has their fields. A plain value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>

namespace faultline::scenario {

class Verb {
 public:
  // clang-format off
  enum Known : std::uint8_t {
    add_member, allow, await, beside, call, cas, compare, connect, cut, demote, drop, elect, expect,
    fault, hand_over, heal, hold, isolate, kill, lag, load, maintain, name, nemesis, one_of, packet,
    partition, read, recover, release, remove_member, repeat, restart, sleep, stand, start, steps,
    stop, strike, trap, wait, write, writes, other
  };
  // clang-format on

  Verb() = default;
  Verb(Known known);  // NOLINT(google-explicit-constructor): a constant stands for its verb.
  explicit Verb(std::string word);

  const std::string& word() const { return word_; }
  bool is_among(std::initializer_list<Known> some) const {
    return std::ranges::count(some, known_) > 0;
  }
  bool operator==(Known known) const { return known_ == known; }
  bool operator==(const Verb&) const = default;

 private:
  Known known_ = other;
  std::string word_;
};

}  // namespace faultline::scenario
