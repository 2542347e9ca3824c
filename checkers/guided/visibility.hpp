// These classes tell by real time alone which writes a read may have seen. A read cannot see a
// write that was invoked after it returned. Nor can it see one that had returned when another write
// was invoked which overwrote it, and which itself returned before the read was invoked.
//
// Operations must be added in the order of their invocations.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/guided/op_lists.hpp"
#include "checkers/linearizability/object_history.hpp"

namespace faultline::guided {

struct Interval {
  std::uint32_t op = kNone;
  std::uint32_t invoked = 0;
  std::uint32_t returned = 0;
};

class Predecessors {
 public:
  void add(Interval added);
  // Returns the operation that was invoked last among those that returned before `time`. If
  // there is none, it returns the default interval, which stands for the start of the history.
  Interval last_before(std::uint32_t time) const;

 private:
  std::vector<Interval> rising_;  // Both of their times rise.
};

class Overlaps {
 public:
  void add(Interval added);
  // Returns two operations that ran at some time between `from` and `to`, or kNone in their place.
  std::array<std::uint32_t, 2> two_between(std::uint32_t from, std::uint32_t to) const;
  bool any_between(std::uint32_t from, std::uint32_t to) const {
    return two_between(from, to)[0] != kNone;
  }

 private:
  struct Entry {
    std::uint32_t invoked = 0;
    std::array<Interval, 2> latest;  // Of the operations up to this one, these returned last.
  };
  std::vector<Entry> entries_;
};

// This serves Model::loosen for an object of several cells. If a read of a cell cannot have seen a
// write that is left out, it saw the last write that is kept, or the initial value. Then it is
// still legal without the others.
class CellWrites {
 public:
  void add(const Value& cell, const Value& value, const TimedCall& writer);
  bool may_see_left_out(const Value& cell, const Value& value, const TimedCall& reader) const;

 private:
  boost::unordered_flat_map<Value, Predecessors> kept_;
  boost::unordered_flat_map<std::pair<Value, Value>, Overlaps> left_out_;
};

std::vector<TimedCall> timed_calls_of(const ObjectHistory& object);  // All of them are kept.

}  // namespace faultline::guided
