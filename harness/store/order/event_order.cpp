#include "harness/store/order/event_order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/functional/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <limits>
#include <numeric>
#include <utility>
#include <vector>

#include "harness/store/order/impossible_order.hpp"
#include "harness/store/order/interval_history.hpp"

namespace faultline {
namespace {

using Order = std::vector<std::size_t>;  // positions of ops

Order by_time(const History& ops) {
  Order order(ops.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return ops[a].time < ops[b].time; });
  return order;
}

Error error_at(const Source& source, const RecordedHistory& history, std::size_t op,
               const std::string& what) {
  return Error{fmt::format("{}:{}: {}", source.name(), history.lines[op], what)};
}

// What the lines tell where times go back.
struct Recorders {
  // Wherever they do, some client has lines before and behind: so the file has one recorder, and
  // its lines are in order but for what was written at the same moment.
  bool is_one = true;
  // The same, where they do at least once: not between files, but as one recorder heard of them.
  bool is_mixed = false;
  // Wherever they do, some op was invoked before and completed after.
  bool is_under_way = true;
  // No op ends later than it began: only its call has a time.
  bool has_no_ends = true;
  // Every completion stands right behind its invocation: both were written when the op had ended,
  // so that the lines do not tell what began when.
  bool is_paired = true;
};

// How many stretches of lines lie across the place before each line.
class Stretches {
 public:
  explicit Stretches(std::size_t lines) : changes_(lines + 1) {}
  void add(std::size_t first, std::size_t last) {
    ++changes_[first + 1];
    --changes_[last + 1];
  }
  bool lies_any(std::size_t line) {  // of one line after the other
    return (count_ += changes_[line]) > 0;
  }

 private:
  std::vector<std::int32_t> changes_;
  std::int64_t count_ = 0;
};

Recorders recorders_of(const History& ops) {
  Recorders found;
  struct Extent {
    std::size_t first;
    std::size_t last;
  };
  boost::unordered_flat_map<Process, Extent> clients;
  Stretches operations(ops.size());
  std::size_t line_before = 0;  // of any client
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.is_nemesis()) continue;
    const auto [client, is_first] = clients.try_emplace(op.process, Extent{i, i});
    const std::size_t before = std::exchange(client->second.last, i);
    const bool is_behind = std::exchange(line_before, i) == before;
    found.is_paired = found.is_paired && (op.type == OpType::invoke || (!is_first && is_behind));
    if (is_first || op.type == OpType::invoke || ops[before].type != OpType::invoke) continue;
    operations.add(before, i);
    found.has_no_ends = found.has_no_ends && op.time <= ops[before].time;
  }
  Stretches of_clients(ops.size());
  for (const auto& [process, lines] : clients) of_clients.add(lines.first, lines.last);
  Time before = std::numeric_limits<Time>::min();  // of the client's op before this one
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const bool is_one = of_clients.lies_any(i);
    const bool is_under_way = operations.lies_any(i);
    if (!ops[i].is_nemesis() && ops[i].time < std::exchange(before, ops[i].time)) {
      found.is_one = found.is_one && is_one;
      found.is_mixed = found.is_mixed || is_one;
      found.is_under_way = found.is_under_way && is_under_way;
    }
  }
  return found;
}

// Each client's own lines must be in the order of time: nothing else tells how they were meant.
Result<void> require_own_order(const Source& source, const RecordedHistory& history) {
  boost::unordered_flat_map<Process, Time> latest;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    const auto [last, is_first] = latest.try_emplace(op.process, op.time);
    if (!is_first && op.time < last->second) {
      return error_at(source, history, i,
                      fmt::format("the time of process {} goes back here, from {} to {}, so the "
                                  "order of the operations is not known; is it two histories?",
                                  op.process, last->second, op.time));
    }
    last->second = op.time;
  }
  return {};
}

// Puts ops of one time into an order that says nothing of who was first: whatever can be invoked,
// then what completes. An operation that its client began after another had ended must come last;
// that is possible for one client. False: for several.
bool arrange(const History& ops, Order::iterator begin, Order::iterator end) {
  // Of each client: 0 an invocation, 1 the completion behind it, or of an older one, 2 the next ...
  boost::unordered_flat_map<Process, unsigned> steps;
  std::vector<std::pair<unsigned, std::size_t>> places;
  Process late = kNemesis;
  for (auto it = begin; it != end; ++it) {
    const Op& op = ops[*it];
    unsigned step = 0;
    if (!op.is_nemesis()) {
      const unsigned parity = op.type == OpType::invoke ? 0 : 1;
      const auto [last, is_first] = steps.try_emplace(op.process, parity);
      if (!is_first) last->second += last->second % 2 == parity ? 2 : 1;
      step = last->second;
    }
    if (step >= 2 && late != op.process) {
      if (late != kNemesis) return false;
      late = op.process;
    }
    places.emplace_back(step, *it);
  }
  std::stable_sort(places.begin(), places.end(), [&](const auto& a, const auto& b) {
    const auto rank = [&](const auto& place) {
      return place.first == 0 ? 0 : ops[place.second].process == late ? 1 : 2;
    };
    return rank(a) < rank(b);
  });
  std::transform(places.begin(), places.end(), begin,
                 [](const auto& place) { return place.second; });
  return true;
}

Result<void> arrange_ties(const Source& source, const RecordedHistory& history, Order& order) {
  const History& ops = history.ops;
  for (auto begin = order.begin(); begin != order.end();) {
    const auto end = std::find_if(begin, order.end(),
                                  [&](std::size_t i) { return ops[i].time != ops[*begin].time; });
    if (end - begin > 1 && !arrange(ops, begin, end)) {
      return error_at(source, history, *begin,
                      fmt::format("its lines are not in the order of time, and times are too "
                                  "coarse: at {} several processes end an operation and begin "
                                  "the next, so their order is not known",
                                  ops[*begin].time));
    }
    begin = end;
  }
  return {};
}

// Of each invocation the completion, else none; nothing if some completion has no invocation.
std::optional<Order> completions_of(const History& ops) {
  Order completions(ops.size(), ops.size());
  boost::unordered_flat_map<Process, std::size_t> open;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (ops[i].is_nemesis()) continue;
    if (ops[i].type == OpType::invoke) {
      open[ops[i].process] = i;
    } else if (const auto at = open.find(ops[i].process); at != open.end()) {
      completions[at->second] = i;
      open.erase(at);
    } else {
      return std::nullopt;
    }
  }
  return completions;
}

// Each operation is known by its times, however coarse they are. Where several clients end one and
// begin the next at once, some go on as further processes, so that nothing is said of who was
// first. False: there are too many processes for that, or ops are missing.
bool take_for_intervals(RecordedHistory& history) {
  const auto fits = [](const Op& op) {
    return op.process < formats::IntervalHistory::kMostClients;
  };
  const std::optional<Order> completions = completions_of(history.ops);
  if (!completions || !std::ranges::all_of(history.ops, fits)) return false;
  formats::IntervalHistory intervals;
  RecordedHistory rest;                                          // of the nemesis
  boost::unordered_flat_map<std::uint32_t, std::uint32_t> ends;  // of an invocation's line
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) {
      rest.ops.push_back(op);
      rest.lines.push_back(history.lines[i]);
    }
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    const std::size_t end = (*completions)[i];
    const bool has_end = end != history.ops.size();
    Op completed = has_end ? history.ops[end] : completion(op, OpType::info);
    if (completed.type == OpType::info) completed.time = kNever;
    if (has_end) ends[history.lines[i]] = history.lines[end];
    intervals.add(op.process, op, std::move(completed), history.lines[i]);
  }
  history.ops.clear();
  history.lines.clear();
  std::move(intervals).finish(history);
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const auto end = ends.find(history.lines[i]);
    if (history.ops[i].type != OpType::invoke && end != ends.end()) history.lines[i] = end->second;
  }
  history.ops.insert(history.ops.end(), rest.ops.begin(), rest.ops.end());
  history.lines.insert(history.lines.end(), rest.lines.begin(), rest.lines.end());
  reorder(history, by_time(history.ops));
  return true;
}

// Lines with all that there is of some clients, and of no other.
struct Block {
  std::size_t begin = 0;
  std::size_t calls = 0;
  std::size_t clients = 0;
  bool ends_unknown = false;  // its last op does: another process goes on in the place of its own
};

std::vector<Block> blocks_of(const History& ops) {
  boost::unordered_flat_map<Process, std::size_t> last;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (!ops[i].is_nemesis()) last[ops[i].process] = i;
  }
  std::vector<Block> blocks;
  std::size_t end = 0;  // of the block
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.is_nemesis()) continue;
    if (blocks.empty() || i > end) blocks.push_back({.begin = i});
    Block& block = blocks.back();
    const std::size_t last_of_client = last[op.process];
    end = std::max(end, last_of_client);
    if (i == last_of_client) ++block.clients;
    if (op.type == OpType::invoke) ++block.calls;
    block.ends_unknown = op.type == OpType::invoke || op.type == OpType::info;
  }
  return blocks;
}

// Are all ops one block? Only if that can be seen in the last lines, as it mostly can: a client of
// the first lines is there, and so was everybody behind it right before.
bool is_one_block(const History& ops) {
  constexpr std::ptrdiff_t kNear = 1000;
  const auto near = ops.end() - std::min(kNear, std::ssize(ops));
  const auto first = std::ranges::find_if_not(ops, &Op::is_nemesis);
  if (first == ops.end()) return true;
  auto last = ops.end();
  while (last != near && std::prev(last)->process != first->process) --last;
  if (last == near) return false;
  for (; last != ops.end(); ++last) {
    const bool was_there = last->is_nemesis() || std::any_of(near, last, [&](const Op& op) {
                             return op.process == last->process;
                           });
    if (!was_there) return false;
  }
  return true;
}

// One recorder writes down a client that is alone with several operations, and then another, only
// if they had to take turns. It does if a process crashed and its thread goes on as the next one,
// and if one prepares what many then work on.
bool are_clients_apart(const std::vector<Block>& blocks) {
  constexpr std::size_t kTelling = 3;  // operations of a client: fewer are soon written by hand
  std::size_t lone = 0;
  std::size_t groups = 0;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    if (blocks[i].calls < kTelling * blocks[i].clients) continue;
    if (i + 1 < blocks.size() && blocks[i].ends_unknown) continue;
    ++(blocks[i].clients == 1 ? lone : groups);
  }
  return groups > 1 || (groups == 0 && lone > 1);
}

bool has_times(const History& ops) {
  const auto differs = [&](const Op& op) { return op.time != ops.front().time; };
  return std::any_of(ops.begin(), ops.end(), differs);
}

bool share_an_object(const History& ops) {
  boost::unordered_flat_map<Value, Process, boost::hash<Value>> clients;
  return std::any_of(ops.begin(), ops.end(), [&](const Op& op) {
    return !op.is_nemesis() && clients.try_emplace(op.key, op.process).first->second != op.process;
  });
}

}  // namespace

void reorder(RecordedHistory& history, const std::vector<std::size_t>& order) {
  History ops;
  std::vector<std::uint32_t> lines;
  ops.reserve(order.size());
  lines.reserve(order.size());
  for (const std::size_t i : order) {
    ops.push_back(std::move(history.ops[i]));
    lines.push_back(history.lines[i]);
  }
  history.ops = std::move(ops);
  history.lines = std::move(lines);
}

Result<void> EventOrder::settle(const Source& source, RecordedHistory& history,
                                bool numbered) const {
  if (!goes_back_) return {};
  const History& ops = history.ops;
  if (untimed_) {
    return Error{
        fmt::format("{}: its lines are not in the order of time, and some ops have no "
                    "time, so their order is not known",
                    source.name())};
  }
  if (const auto order = order_instead(ops)) {
    reorder(history, *order);
    history.notes.emplace_back(
        "in the order of the lines some ops would end before they begin, as when the newest come "
        "first; they were sorted by time");
    return {};
  }
  const Recorders recorders = recorders_of(ops);
  if (numbered && recorders.is_mixed && !recorders.is_paired) return {};
  const Result<void> known = require_own_order(source, history);
  if (known ? recorders.is_one && recorders.has_no_ends : recorders.is_under_way) {
    history.notes.emplace_back(
        "times go back while operations are under way, as if the clock had been set back; the "
        "order of the lines was used");
    return {};
  }
  if (!known) return known;
  Order order = by_time(ops);
  auto told = arrange_ties(source, history, order);
  if (!told && !take_for_intervals(history)) return told;
  if (told) reorder(history, order);
  history.notes.emplace_back("the lines are not in the order of time; the ops were sorted by time");
  return {};
}

bool is_order_known(const RecordedHistory& history) {
  return history.order_is_told || has_times(history.ops);
}

Result<void> require_known_order(const Source& source, const RecordedHistory& history) {
  if (history.order_is_told || is_one_block(history.ops) || has_times(history.ops)) return {};
  const std::vector<Block> blocks = blocks_of(history.ops);
  if (blocks.size() < 2 || !are_clients_apart(blocks) || !share_an_object(history.ops)) return {};
  return error_at(
      source, history, blocks[1].begin,
      "here the operations of other clients begin, as if their files had been concatenated, and "
      "their order is unknown; give every op its time, or its :index if this is their order");
}

}  // namespace faultline
