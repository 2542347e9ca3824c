#include "harness/store/order/interval_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/container_hash/hash.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cassert>
#include <limits>
#include <numeric>
#include <optional>
#include <utility>

#include "harness/store/source.hpp"

namespace faultline::formats {
namespace {

// Moves the op at order[i] to position i, without a second history. It goes from front to back,
// since most ops move only a little; following cycles would jump through all of the memory.
void permute(History& ops, const std::vector<std::uint32_t>& order) {
  std::vector<std::uint32_t> place(order.size());  // of each op, by where it was at first
  std::iota(place.begin(), place.end(), 0U);
  std::vector<std::uint32_t> op_at = place;
  for (std::uint32_t i = 0; i < order.size(); ++i) {
    const std::uint32_t from = place[order[i]];
    if (from == i) continue;
    std::swap(ops[i], ops[from]);
    op_at[from] = op_at[i];
    place[op_at[i]] = from;
  }
}

}  // namespace

void IntervalHistory::reserve(std::size_t operations) {
  reserve_ops(ops_, 2 * operations);
  lines_.reserve(operations);
}

void IntervalHistory::add(Process client, Op invoked, Op completed, std::uint32_t line) {
  assert(client >= 0 && client < kMostClients);
  invoked.process = completed.process = client;
  clients_end_ = std::max(clients_end_, client + 1);
  ops_.push_back(std::move(invoked));
  ops_.push_back(std::move(completed));
  lines_.push_back(line);
}

// Before its invocation has claimed a process.
Process IntervalHistory::client_of(std::uint32_t interval) const {
  return ops_[2 * std::size_t{interval}].process;
}

IntervalHistory::Step IntervalHistory::step_of(const Event& event) const {
  const Op& other = ops_[2 * std::size_t{event.interval} + (event.is_completion ? 0 : 1)];
  return other.time == event.time ? kLastsNoTime : event.is_completion ? kEnds : kBegins;
}

void IntervalHistory::add(const Event& event, Turn& turn) const {
  const Op& invoked = ops_[2 * std::size_t{event.interval}];
  const Value& returned = ops_[2 * std::size_t{event.interval} + 1].value;
  const Step step = step_of(event);
  turn.steps |= step;
  if (step == kLastsNoTime && !event.is_completion) ++turn.instants;
  turn.objects.push_back(invoked.key);
  if (step == kEnds) turn.last = &returned;
  if (step == kBegins && invoked.value.is_nothing()) turn.seen = &returned;
}

// Those that had two operations open at once. One of unknown outcome was given up at some time.
std::set<Process> IntervalHistory::overlapping_clients(
    const std::vector<std::uint32_t>& parts) const {
  const auto extent = [&](std::uint32_t interval) {
    const std::uint32_t part = parts.empty() ? 0 : parts[interval];
    const Time call = ops_[2 * std::size_t{interval}].time;
    const Time end = ops_[2 * std::size_t{interval} + 1].time;
    return std::tuple(part, client_of(interval), call, end == kNever ? call : end);
  };
  std::vector<std::uint32_t> order(lines_.size());
  std::iota(order.begin(), order.end(), 0U);
  std::sort(order.begin(), order.end(),
            [&](std::uint32_t a, std::uint32_t b) { return extent(a) < extent(b); });
  std::set<Process> found;
  std::pair<std::uint32_t, Process> of(0, kNemesis);
  Time latest = 0;
  for (const std::uint32_t interval : order) {
    const auto [part, client, call, end] = extent(interval);
    const bool is_same = of == std::pair(part, client);
    if (is_same && call < latest) found.insert(client);
    latest = is_same ? std::max(latest, end) : end;
    of = {part, client};
  }
  return found;
}

std::vector<std::uint32_t> IntervalHistory::repeated_intervals(std::string_view text) const {
  const auto ops = [&](std::uint32_t interval) { return &ops_[2 * std::size_t{interval}]; };
  const auto hash = [&](std::uint32_t interval) {
    std::size_t seed = 0;
    boost::hash_combine(seed, ops(interval)->process);
    boost::hash_combine(seed, ops(interval)->time);
    return seed;
  };
  const auto are_equal = [&](std::uint32_t a, std::uint32_t b) {
    return ops(a)[0] == ops(b)[0] && ops(a)[1] == ops(b)[1];
  };
  boost::unordered_flat_set<std::uint32_t, decltype(hash), decltype(are_equal)> known(
      lines_.size(), hash, are_equal);
  std::vector<std::pair<std::uint32_t, std::uint32_t>> pairs;
  for (std::uint32_t i = 0; i < lines_.size(); ++i) {
    const auto [first, is_new] = known.insert(i);
    if (!is_new && ops(i)[0].time < ops(i)[1].time) pairs.emplace_back(*first, i);
  }
  if (pairs.empty()) return {};
  std::vector<std::string_view> lines;
  Lines all(text);
  for (Line line; all.next(line);) lines.push_back(line.text);
  std::vector<std::uint32_t> repeated;
  std::vector<std::uint32_t> parts(lines_.size());  // each repetition is one
  for (const auto& [first, again] : pairs) {
    if (lines[lines_[first] - 1] != lines[lines_[again] - 1]) continue;
    repeated.push_back(again);
    parts[again] = again;
  }
  const std::set<Process> overlapping = overlapping_clients(parts);
  std::erase_if(repeated, [&](std::uint32_t i) { return overlapping.contains(client_of(i)); });
  return repeated;
}

std::vector<std::uint32_t> IntervalHistory::drop_repeated(std::string_view text) {
  const std::vector<std::uint32_t> repeated = repeated_intervals(text);
  std::vector<std::uint32_t> dropped;
  std::uint32_t kept = 0;
  for (std::uint32_t i = 0; i < lines_.size() && !repeated.empty(); ++i) {
    if (dropped.size() < repeated.size() && repeated[dropped.size()] == i) {
      dropped.push_back(lines_[i]);
      continue;
    }
    lines_[kept] = lines_[i];
    std::swap(ops_[2 * std::size_t{kept}], ops_[2 * std::size_t{i}]);
    std::swap(ops_[2 * std::size_t{kept} + 1], ops_[2 * std::size_t{i} + 1]);
    ++kept;
  }
  if (!repeated.empty()) {
    lines_.resize(kept);
    ops_.resize(2 * std::size_t{kept});
  }
  return dropped;
}

std::optional<std::uint32_t> IntervalHistory::second_recording() const {
  constexpr std::size_t kOftenest = 4;  // one in so many lines; else they are in some other order
  std::vector<std::uint32_t> begins;    // where an operation had ended before the last one began
  for (std::uint32_t i = 1; i < lines_.size(); ++i) {
    const Op* const op = &ops_[2 * std::size_t{i}];
    const Time end = op[1].time == kNever ? op[0].time : op[1].time;
    if (end < op[-2].time) begins.push_back(i);
  }
  if (begins.empty() || begins.size() * kOftenest > lines_.size()) return std::nullopt;
  std::vector<std::uint32_t> parts(lines_.size());
  for (const std::uint32_t begin : begins) ++parts[begin];
  std::partial_sum(parts.begin(), parts.end(), parts.begin());
  const bool is_second = !overlapping_clients().empty() && overlapping_clients(parts).empty();
  return is_second ? std::optional(lines_[begins.front()]) : std::nullopt;
}

// The clients that end an operation and begin the next at a moment, as far as that can be told in
// the order of events: to an object only one can do so, for the others would come before or behind
// it. It matters most of those that see another value then.
std::set<Process> IntervalHistory::clients_that_go_on(const std::map<Process, Turn>& turns) {
  std::set<Process> found;
  std::map<Value, Process> objects;
  for (const bool sees_another : {true, false}) {
    for (const auto& [client, turn] : turns) {
      const auto is_free = [&, client = client](const Value& object) {
        const auto taken = objects.find(object);
        return taken == objects.end() || taken->second == client;
      };
      const bool goes_on = std::popcount(turn.steps) > 1 || turn.instants > 1;
      if (turn.sees_another() != sees_another || !goes_on ||
          !std::ranges::all_of(turn.objects, is_free)) {
        continue;
      }
      found.insert(client);
      for (const Value& object : turn.objects) objects.emplace(object, client);
    }
  }
  return found;
}

// Those whose lines are not in the order in which they did things.
std::set<Process> IntervalHistory::clients_out_of_order() const {
  std::map<Process, Time> latest;
  std::set<Process> found;
  for (std::uint32_t i = 0; i < lines_.size(); ++i) {
    const Time call = ops_[2 * std::size_t{i}].time;
    const auto [known, is_new] = latest.try_emplace(client_of(i), call);
    if (call < known->second) found.insert(known->first);
    known->second = call;
  }
  return found;
}

// Puts what they do in this order, behind all other invocations and before all other completions.
bool IntervalHistory::let_clients_go_on(Events& events) const {
  bool is_by_lines = false;
  std::optional<std::set<Process>> overlapping;
  std::optional<std::set<Process>> out_of_order;
  for (auto begin = events.begin(); begin != events.end();) {
    const auto end = std::find_if(begin, events.end(),
                                  [&](const Event& event) { return event.time != begin->time; });
    const bool is_mixed = !begin->is_completion && std::prev(end)->is_completion;
    if (is_mixed && !overlapping) overlapping = overlapping_clients();
    std::map<Process, Turn> turns;
    for (auto it = begin; is_mixed && it != end; ++it) {
      const Process client = client_of(it->interval);
      if (!overlapping->contains(client)) add(*it, turns[client]);
    }
    for (auto& [client, turn] : turns) {
      if (turn.instants < 2) continue;
      if (!out_of_order) out_of_order = clients_out_of_order();
      if (out_of_order->contains(client)) turn.instants = 0;
    }
    if (const std::set<Process> going_on = clients_that_go_on(turns); !going_on.empty()) {
      is_by_lines = is_by_lines || std::ranges::any_of(going_on, [&](Process client) {
                      return turns[client].instants > 1;
                    });
      std::stable_sort(begin, end, [&](const Event& a, const Event& b) {
        const auto rank = [&](const Event& event) {
          const Process client = client_of(event.interval);
          if (!going_on.contains(client)) return std::tuple(event.is_completion ? 5 : 0, 0U, false);
          const Step at = step_of(event);
          if (at != kLastsNoTime) return std::tuple(at == kEnds ? 1 : 4, 0U, false);
          if (turns[client].instants > 1) return std::tuple(2, event.interval, event.is_completion);
          return std::tuple(event.is_completion ? 3 : 2, 0U, false);
        };
        return rank(a) < rank(b);
      });
    }
    begin = end;
  }
  return is_by_lines;
}

// A process of the client that has nothing open.
Process IntervalHistory::claim(Process client) {
  Client& known = clients_[client];
  if (!known.free.empty()) {
    const Process process = known.free.back();
    known.free.pop_back();
    return process;
  }
  const Process further = known.processes++;
  if (further == 0) return client;
  const Process process = next_process_ != 0 ? next_process_++ : client + further * clients_end_;
  further_.emplace(process, client);
  return process;
}

void IntervalHistory::finish(RecordedHistory& history) && {
  const bool fits = std::int64_t{clients_end_} * static_cast<std::int64_t>(lines_.size() + 1) <=
                    std::numeric_limits<Process>::max();
  next_process_ = fits ? 0 : clients_end_;
  Events events;
  events.reserve(ops_.size());
  Time last = 0;
  for (std::uint32_t i = 0; i < lines_.size(); ++i) {
    const Op& invoked = ops_[2 * std::size_t{i}];
    const Op& completed = ops_[2 * std::size_t{i} + 1];
    events.push_back({invoked.time, false, i});
    events.push_back({completed.time, true, i});
    last = std::max({last, invoked.time, completed.time == kNever ? last : completed.time});
  }
  std::sort(events.begin(), events.end(),
            [](const Event& a, const Event& b) { return a.key() < b.key(); });
  if (history.clients_are_told && let_clients_go_on(events)) {
    history.notes.emplace_back(
        "operations of a client that have the same time were kept in the order of the lines");
  }
  assert(history.ops.empty());
  history.lines.reserve(events.size());
  std::vector<std::uint32_t> order;  // of the ops
  order.reserve(events.size());
  for (const Event& event : events) {
    Op& invoked = ops_[2 * std::size_t{event.interval}];
    Op& completed = ops_[2 * std::size_t{event.interval} + 1];
    Op& op = event.is_completion ? completed : invoked;
    if (event.is_completion) {
      // An info ends the process, so it is not free again.
      if (op.type != OpType::info) clients_[op.process].free.push_back(invoked.process);
      op.process = invoked.process;
      op.time = std::min(op.time, last);
    } else {
      op.process = claim(op.process);
    }
    order.push_back(static_cast<std::uint32_t>(&op - ops_.data()));
    history.lines.push_back(lines_[event.interval]);
  }
  events = Events();
  permute(ops_, order);
  history.ops = std::move(ops_);
  history.clients.merge(further_);
  if (!history.clients.empty() && fits) {
    history.notes.push_back(
        fmt::format("processes from {0} on were added because a process has only one operation "
                    "open at a time: process {1} belongs to client {2}, and so on",
                    clients_end_, 2 * clients_end_ - 1, clients_end_ - 1));
  }
}

}  // namespace faultline::formats
