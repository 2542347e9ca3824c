// Finds out whether the clocks of clients differ by a constant time, as those of several machines
// do.
#include "harness/import/judgement/other_readings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "harness/store/order/event_order.hpp"

namespace faultline {
namespace {

constexpr Duration kUnbounded = std::int64_t{1} << 60;

// Limits by how much clocks differ: bounds[a][b] is the most by which the clock of b must be put
// forward compared with that of a.
using Bounds = std::vector<std::vector<Duration>>;

struct DoneByClient {
  std::size_t client = 0;  // its place
  Value object_value;      // [key value] of what it put in, or found
  bool makes = false;
  Time call = 0;
  Time end = kNever;
};

struct ClientOps {
  std::vector<DoneByClient> ops;  // in the order of their calls
  std::map<Process, std::size_t> places;
};

ClientOps ops_of_clients(const RecordedHistory& history) {
  ClientOps found;
  boost::unordered_flat_map<Process, std::size_t> open;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || !(leaves_values(op.f) || returns_values(op.f))) continue;
    if (op.type == OpType::invoke) {
      const Process client = history.client_of(op.process);
      const std::size_t place = found.places.emplace(client, found.places.size()).first->second;
      const bool makes = leaves_values(op.f);
      const Value::List parts = op.value.items();
      const Value& value = op.f == f::kCas && parts.size() == 2 ? parts[1] : op.value;
      open[op.process] = found.ops.size();
      found.ops.push_back(
          {place, makes ? Value(Value::List{op.key, value}) : Value(), makes, op.time, kNever});
    } else if (const auto invoked = open.find(op.process); invoked != open.end()) {
      DoneByClient& done = found.ops[invoked->second];
      if (op.type == OpType::ok) done.end = op.time;
      const bool finds = !done.makes && op.type == OpType::ok && !op.value.is_nothing();
      if (finds) done.object_value = Value(Value::List{op.key, op.value});
      if (op.type == OpType::fail) done.object_value = Value();
      open.erase(invoked);
    }
  }
  return found;
}

// Returns the values that exactly one operation put in, each with that operation.
boost::unordered_flat_map<Value, const DoneByClient*> makers_in(const ClientOps& all) {
  boost::unordered_flat_map<Value, const DoneByClient*> makers;
  for (const DoneByClient& done : all.ops) {
    if (!done.makes || done.object_value.is_nothing()) continue;
    const auto [known, is_new] = makers.emplace(done.object_value, &done);
    if (!is_new) known->second = nullptr;
  }
  return makers;
}

struct ClocksSeen {
  Bounds bounds;
  std::size_t too_early = 0;  // reads that ended before what they found was put in
  std::size_t too_late = 0;   // or began when some client had seen it replaced
};

class ClockReader {
 public:
  explicit ClockReader(const ClientOps& all)
      : all_(all),
        makers_(makers_in(all)),
        seen_{Bounds(all.places.size(), std::vector<Duration>(all.places.size(), kUnbounded)), 0,
              0} {}

  ClocksSeen read(bool is_register) && {
    for (const DoneByClient& done : all_.ops) {
      if (done.makes || done.object_value.is_nothing()) continue;
      const auto maker = makers_.find(done.object_value);
      if (maker == makers_.end() || maker->second == nullptr) continue;
      seen_.too_early +=
          bound(done.client, maker->second->client, done.end - maker->second->call) ? 1 : 0;
    }
    if (is_register) look_at_replaced();
    return std::move(seen_);
  }

 private:
  // True: the clocks are not one.
  bool bound(std::size_t from, std::size_t to, Duration most) {
    if (from != to) seen_.bounds[from][to] = std::min(seen_.bounds[from][to], most);
    return from != to && most < 0;
  }

  // A register has each value once: whoever has seen another behind it knows that it is gone.
  void look_at_replaced() {
    using Last = std::pair<std::size_t, Value>;  // of a client, an object
    boost::unordered_flat_map<Last, Value> last;
    // When each client knew it first: of stale reads by turns there may be very many.
    boost::unordered_flat_map<Value, std::map<std::size_t, Time>> gone;
    for (const DoneByClient& done : all_.ops) {
      const auto maker = makers_.find(done.object_value);
      if (done.end == kNever || maker == makers_.end() || maker->second == nullptr) continue;
      Value& before = last[{done.client, done.object_value.items()[0]}];
      if (before == done.object_value) continue;
      if (!before.is_nothing()) {
        Time& first = gone[before].try_emplace(done.client, done.end).first->second;
        first = std::min(first, done.end);
      }
      before = done.object_value;
    }
    for (const DoneByClient& done : all_.ops) {
      const auto ends = gone.find(done.object_value);
      if (done.end == kNever || ends == gone.end()) continue;
      bool is_late = false;
      for (const auto& [client, end] : ends->second) {
        is_late = bound(client, done.client, end - done.call) || is_late;
      }
      seen_.too_late += is_late ? 1 : 0;
    }
  }

  const ClientOps& all_;
  boost::unordered_flat_map<Value, const DoneByClient*> makers_;
  ClocksSeen seen_;
};

// Returns by how much to put each clock forward, so that each bound is kept and this much is left,
// or nullopt if that is impossible. (They are shortest paths in a graph of difference constraints.)
std::optional<std::vector<Duration>> shifts_within(Bounds bounds, Duration left) {
  const std::size_t count = bounds.size();
  for (auto& row : bounds) {
    for (Duration& most : row) most = most == kUnbounded ? most : most - left;
  }
  for (std::size_t i = 0; i < count; ++i) bounds[i][i] = 0;
  for (std::size_t by = 0; by < count; ++by) {
    for (std::size_t a = 0; a < count; ++a) {
      for (std::size_t b = 0; b < count; ++b) {
        if (bounds[a][by] == kUnbounded || bounds[by][b] == kUnbounded) continue;
        bounds[a][b] = std::min(bounds[a][b], bounds[a][by] + bounds[by][b]);
      }
    }
  }
  std::vector<Duration> shifts(count, 0);
  for (std::size_t a = 0; a < count; ++a) {
    if (bounds[a][a] < 0) return std::nullopt;
    for (std::size_t b = 0; b < count; ++b) shifts[b] = std::min(shifts[b], bounds[a][b]);
  }
  return shifts;
}

// Those that leave most, but not more than an operation takes.
std::optional<std::vector<Duration>> best_shifts(const Bounds& bounds, const ClientOps& all) {
  std::vector<Duration> lasted;
  for (const DoneByClient& done : all.ops) {
    if (done.end != kNever) lasted.push_back(done.end - done.call);
  }
  std::ranges::nth_element(lasted, lasted.begin() + static_cast<std::ptrdiff_t>(lasted.size() / 2));
  auto best = shifts_within(bounds, 0);
  Duration least = 0;
  for (Duration most = lasted[lasted.size() / 2]; best && least < most;) {
    const Duration left = std::midpoint(least, most + 1);
    if (auto shifts = shifts_within(bounds, left)) {
      best = std::move(shifts);
      least = left;
    } else {
      most = left - 1;
    }
  }
  return best;
}

void shift_clocks(const ClientOps& all, const std::vector<Duration>& shifts,
                  RecordedHistory& history) {
  std::vector<std::size_t> order(history.ops.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  for (Op& op : history.ops) {
    const auto place = all.places.find(history.client_of(op.process));
    if (place != all.places.end()) op.time += shifts[place->second];
  }
  const auto when = [&](std::size_t i) {
    return std::pair(history.ops[i].time, history.ops[i].type != OpType::invoke);
  };
  std::ranges::stable_sort(order, {}, when);
  reorder(history, order);
}

}  // namespace

std::optional<OtherReading> clocks_apart(const RecordedHistory& history, std::string_view model) {
  constexpr std::size_t kMostClients = 50;
  constexpr std::size_t kFewEarly = 2;
  constexpr std::size_t kFewLate = 4;  // one may be a fault
  if (!history.order_is_told || !history.clients_are_told) return std::nullopt;
  const ClientOps all = ops_of_clients(history);
  const std::size_t clients = all.places.size();
  if (clients < 2 || clients > kMostClients) return std::nullopt;
  const bool is_register = model.ends_with("register") || model == "kv";
  const ClocksSeen seen = ClockReader(all).read(is_register);
  const bool are_late = history.has_file_of_each_client && seen.too_late >= kFewLate;
  if (seen.too_early < kFewEarly && !are_late) return std::nullopt;
  const auto shifts = best_shifts(seen.bounds, all);
  if (!shifts) return std::nullopt;
  const auto [least, most] = std::ranges::minmax(*shifts);
  OtherReading other{history,
                     fmt::format("if the clocks of the clients are {:.3f} s apart",
                                 static_cast<double>(most - least) / kSecond),
                     "take all times from one clock, or correct them by the offset of each clock"};
  shift_clocks(all, *shifts, other.history);
  return other;
}

}  // namespace faultline
