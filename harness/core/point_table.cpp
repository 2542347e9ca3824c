#include "harness/core/point_table.hpp"

#include <algorithm>

namespace faultline {
namespace {

std::string shared_name(const std::string& point) {
  return point.substr(0, point.find(' ')) + " others";
}

}  // namespace

PointCount& PointTable::entry_of(const std::string& point) {
  const auto found = points_.find(point);
  if (found != points_.end()) return found->second;
  const std::string name = points_.size() < kMaxPoints ? point : shared_name(point);
  PointCount& entry = points_[name];
  entry.name = name;
  return entry;
}

std::optional<Strike> PointTable::reach(NodeId node, const std::string& point, Time now,
                                        const NeedsSpace& needs_space,
                                        std::string_view other_name) {
  constexpr Duration kJustBefore = 100 * kMillisecond;
  PointCount& entry = entry_of(point);
  note_visit(node, entry.name, now, needs_space);
  std::optional<Strike> strike;
  if (trap_ && std::ranges::count(trap_->nodes, node) > 0) {
    const std::int64_t count = ++visits_[{node, entry.name}];
    // A schedule that names the other name will count this visit, too.
    if (!other_name.empty()) ++visits_[{node, std::string(other_name)}];
    if (const std::optional<PointFault> fault = snap(node, entry, now, needs_space, other_name)) {
      const Visit& before = last_on_file_[node];
      const bool is_near = before.point != nullptr && now - before.time <= kJustBefore &&
                           (is_while_starting(*before.point) || !is_while_starting(point));
      const Duration delay = fault->effect == Effect::delay ? trap_->delay : 0;
      strike = {*fault, entry.name, node_name(node), count, delay, is_near ? *before.point : ""};
      trap_.reset();
    }
  }
  const bool is_in_new_slot = std::ranges::none_of(entry.last, [now](const auto& last) {
    return last.second / PointCount::kSlot == now / PointCount::kSlot;
  });
  if (entry.times++ == 0) entry.first = now;
  entry.slots += is_in_new_slot ? 1 : 0;
  entry.last[node] = now;
  if (changes_file(point)) last_on_file_[node] = {&entry.name, now};
  // The node may be restarted now, and its next life has nothing to do with this call.
  if (strike && strike->fault.effect != Effect::delay) last_on_file_.erase(node);
  return strike;
}

std::optional<PointFault> PointTable::snap(NodeId node, const PointCount& point, Time now,
                                           const NeedsSpace& needs_space,
                                           std::string_view other_name) {
  if (due_) {
    const bool counts = due_->node == node && matches_point("send node", point.name);
    return counts && due_->messages-- == 0 ? std::optional(due_->fault) : std::nullopt;
  }
  const auto last = point.last.find(node);
  if (last != point.last.end() && now - last->second < trap_->quiet) return std::nullopt;
  const PointCall call = call_of(point.name).value_or(PointCall::open);
  const auto can_fail = [&](const Trap::Snare& one) {
    const bool is_of_full_disk =
        one.fault.effect == Effect::enospc || one.fault.effect == Effect::short_write;
    return !is_of_full_disk || !needs_space || needs_space();
  };
  const auto snare = std::ranges::find_if(trap_->snares, [&](const Trap::Snare& one) {
    const auto matches = [&](std::string_view name) { return matches_point(one.pattern, name); };
    return (point.times == 0 || !one.is_for_new) && one.fault.can_strike(call) &&
           (matches(point.name) || (!other_name.empty() && matches(other_name))) &&
           (trap_->counts_all_calls || can_fail(one));
  });
  if (snare == trap_->snares.end() || ++matches_[node] < trap_->count || !can_fail(*snare))
    return std::nullopt;
  if (trap_->later == 0) return snare->fault;
  due_ = Due{node, snare->fault, trap_->later - 1};
  return std::nullopt;
}

// Asking for space costs a system call, so the visits of a frequent point do not ask.
void PointTable::note_visit(NodeId node, const std::string& point, Time now,
                            const NeedsSpace& needs_space) {
  std::map<NodeId, std::int64_t>& counts = calls_[call_and_subject(point)];
  std::vector<PointVisit>& known = listed_[{node, point}];
  if (known.size() < 2 ||
      (known.back().unlisted == 0 && known.size() < kFewVisits && between_ < kMaxBetween)) {
    if (known.size() >= 2) {
      known.back().is_between = true;
      ++between_;
    }
    known.push_back({.node = node,
                     .point = point,
                     .takes_space = needs_space && needs_space(),
                     .is_repeated = !known.empty()});
  } else {
    const std::int64_t unlisted = known.back().unlisted + std::ssize(known) - 1;
    between_ -= known.size() - 2;
    known.resize(2);
    known.back().unlisted = unlisted;
    known.back().takes_space = known.back().is_between = false;
  }
  PointVisit& visit = known.back();
  visit.time = now;
  visit.count = ++counts[node];
  visit.ahead.clear();
  for (const auto& [other, count] : counts) {
    if (other != node && count >= visit.count) visit.ahead.push_back(other);
  }
}

void PointTable::leave_out(NodeId node, const std::string& call, const char* obstacle,
                           std::int64_t count) {
  const bool has_room = left_out_.size() < kMaxPoints || left_out_.contains({node, obstacle, call});
  left_out_[{node, obstacle, has_room ? call : shared_name(call)}] += count;
}

std::vector<PointVisit> PointTable::take_visits() {
  std::vector<PointVisit> all;
  for (const auto& [key, its] : listed_) all.insert(all.end(), its.begin(), its.end());
  std::ranges::stable_sort(all, {}, &PointVisit::time);
  for (const auto& [key, count] : left_out_) {
    const auto& [node, obstacle, call] = key;
    all.push_back({.node = node, .point = call, .count = count, .obstacle = obstacle});
  }
  listed_.clear();
  between_ = 0;
  left_out_.clear();
  calls_.clear();
  return all;
}

void PointTable::disown_visits(NodeId node, Time before) {
  for (auto& [key, its] : listed_) {
    std::erase_if(its, [&](const PointVisit& one) {
      if (one.node != node || one.time >= before) return false;
      if (changes_file(one.point)) leave_out(node, one.point, kOfOtherProgram, 1 + one.unlisted);
      return true;
    });
  }
}

void PointTable::set_trap(Trap trap) {
  trap_ = std::move(trap);
  due_.reset();
  visits_.clear();
  matches_.clear();
}

std::vector<PointCount> PointTable::counts() const {
  std::vector<PointCount> all;
  all.reserve(points_.size());
  for (const auto& [name, count] : points_) all.push_back(count);
  return all;
}

}  // namespace faultline
