#include "checkers/guided/visibility.hpp"

#include <algorithm>

namespace faultline::guided {

void Predecessors::add(Interval added) {
  while (!rising_.empty() && rising_.back().returned >= added.returned) rising_.pop_back();
  rising_.push_back(added);
}

Interval Predecessors::last_before(std::uint32_t time) const {
  const auto after = std::ranges::lower_bound(rising_, time, {}, &Interval::returned);
  return after == rising_.begin() ? Interval() : *(after - 1);
}

void Overlaps::add(Interval added) {
  Entry entry = entries_.empty() ? Entry() : entries_.back();
  entry.invoked = added.invoked;
  for (Interval& latest : entry.latest) {
    if (added.returned > latest.returned) std::swap(added, latest);
  }
  entries_.push_back(entry);
}

std::array<std::uint32_t, 2> Overlaps::two_between(std::uint32_t from, std::uint32_t to) const {
  const auto after = std::ranges::lower_bound(entries_, to, {}, &Entry::invoked);
  if (after == entries_.begin()) return {kNone, kNone};
  const auto& [first, second] = (after - 1)->latest;
  return {first.returned > from ? first.op : kNone, second.returned > from ? second.op : kNone};
}

void CellWrites::add(const Value& cell, const Value& value, const TimedCall& writer) {
  const Interval interval{0, writer.invoked, writer.returned};
  if (writer.kept) {
    kept_[cell].add(interval);
  } else {
    left_out_[{cell, value}].add(interval);
  }
}

bool CellWrites::may_see_left_out(const Value& cell, const Value& value,
                                  const TimedCall& reader) const {
  const auto writers = left_out_.find({cell, value});
  if (writers == left_out_.end()) return false;
  const auto kept = kept_.find(cell);
  const Interval last = kept == kept_.end() ? Interval() : kept->second.last_before(reader.invoked);
  return writers->second.any_between(last.invoked, reader.returned);
}

std::vector<TimedCall> timed_calls_of(const ObjectHistory& object) {
  std::vector<TimedCall> calls;
  calls.reserve(object.ops.size());
  for (const auto& op : object.ops) {
    calls.push_back({&object.calls[op.call], op.invoked, op.returned});
  }
  return calls;
}

}  // namespace faultline::guided
