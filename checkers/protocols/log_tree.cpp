#include "checkers/protocols/log_tree.hpp"

#include <algorithm>

namespace faultline::protocols {

void IndexSet::add(std::int64_t index) {
  const auto after = ranges_.upper_bound(index);
  if (after == ranges_.begin() || std::prev(after)->second + 1 < index) {
    ranges_.emplace_hint(after, index, index);
  } else {
    std::prev(after)->second = std::max(std::prev(after)->second, index);
  }
}

bool IndexSet::contains(std::int64_t index) const {
  const auto after = ranges_.upper_bound(index);
  return after != ranges_.begin() && index <= std::prev(after)->second;
}

LogTree::Branch& LogTree::branch(std::int64_t term) {
  if (!branches_.empty() && branches_.rbegin()->first == term) return branches_.rbegin()->second;
  Branch& found = branches_[term];
  found.received.resize(static_cast<std::size_t>(nodes_));
  return found;
}

bool LogTree::add(LogPosition entry, LogPosition before, const MessagePtr& message) {
  Branch& own = branch(entry.term);
  const bool is_first = before.is_known() && before.term != entry.term;
  if (own.parent.is_known()) return is_first ? own.parent == before : entry.index >= own.lowest;
  if (is_first && (own.lowest < entry.index || before.term > entry.term)) return false;
  if (is_first) own.parent = before;
  if (is_first || entry.index < own.lowest) {
    own.lowest = entry.index;
    own.shown_by = message;
  }
  return true;
}

const FirstSighting* LogTree::add_command(const ProtocolMessage::Entry& entry,
                                          const SentMessage& message) {
  // A wrong index must not fill the memory.
  constexpr std::int64_t kMaxGap = 10'000;
  Branch& own = branch(entry.term);
  if (own.sightings.empty()) own.first_sighted = entry.index;
  const std::int64_t place = entry.index - own.first_sighted;
  if (place < 0 || place > std::ssize(own.sightings) + kMaxGap) return nullptr;
  if (place >= std::ssize(own.sightings)) own.sightings.resize(static_cast<std::size_t>(place) + 1);
  FirstSighting& first = own.sightings[static_cast<std::size_t>(place)];
  if (first.digest == 0) first = {entry.digest, message.sent, message.from, message.to};
  return first.digest == entry.digest ? nullptr : &first;
}

LogPosition LogTree::entry_at(LogPosition last, std::int64_t index) const {
  while (last.is_known() && index <= last.index) {
    if (index == last.index) return last;
    const auto found = branches_.find(last.term);
    if (found == branches_.end()) break;
    if (index >= found->second.lowest) return {last.term, index};
    last = found->second.parent;
  }
  return {};
}

LogPosition LogTree::common(LogPosition one, LogPosition other) const {
  while (one.is_known() && other.is_known()) {
    if (one.term == other.term) return std::min(one, other);
    LogPosition& later = one.term > other.term ? one : other;
    const auto found = branches_.find(later.term);
    later = found == branches_.end() ? LogPosition() : found->second.parent;
  }
  return {};
}

bool LogTree::differ(LogPosition one, LogPosition other) const {
  if (one.term == other.term) return false;
  const std::int64_t index = std::min(one.index, other.index);
  one = entry_at(one, index);
  other = entry_at(other, index);
  return one.is_known() && other.is_known() && one != other;
}

}  // namespace faultline::protocols
