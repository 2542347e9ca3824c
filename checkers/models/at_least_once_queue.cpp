// at-least-once-queue: a queue that keeps no order and may hand out an item again, as message
// brokers do when an acknowledgement is late. What it hands out was enqueued before, and a drain,
// which goes on until nothing comes any more, leaves no item that never came out.
//
// A dequeue that found nothing says nothing: an item may be withheld while somebody might still
// acknowledge it. A crashed one may have handed out an item that nobody saw, which is missing in a
// later drain. Since it may still happen right before that drain, it need not be remembered which
// items were there before. A state is the sorted list of [item n], where n of these items have not
// come out yet; behind them, if there are any, how many may have been handed out unseen.
#include <algorithm>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/models/collection.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace at_least_once_queue_model {

const Symbol kDrain = Symbol::of("drain");

struct Entry {
  Value item;
  std::int64_t due = 0;  // how many of them have not come out
};

using Entries = std::vector<Entry>;

struct Leftovers {
  Entries entries;
  std::int64_t unseen = 0;
};

Leftovers queue_of(const Value& state) {
  Leftovers queue;
  for (const Value& entry : state.items()) {
    if (entry.is_integer()) {
      queue.unseen = entry.integer();
      continue;
    }
    const Value::List parts = entry.items();
    queue.entries.push_back({parts.at(0), parts.at(1).integer()});  // throws if it is no state
  }
  return queue;
}

Value state_of(const Leftovers& queue) {
  Value::List state;
  for (const Entry& entry : queue.entries) state.emplace_back(Value::List{entry.item, entry.due});
  if (queue.unseen > 0) state.emplace_back(queue.unseen);
  return Value(std::move(state));
}

Entries::iterator place_of(Entries& entries, const Value& item) {
  return std::lower_bound(entries.begin(), entries.end(), item,
                          [](const Entry& entry, const Value& i) { return entry.item < i; });
}

void enqueue(Entries& entries, const Value& item) {
  const auto at = place_of(entries, item);
  const bool known = at != entries.end() && at->item == item;
  if (known) {
    ++at->due;
  } else {
    entries.insert(at, {item, 1});
  }
}

// True if what has not come out may have been handed out unseen.
bool take_rest(Leftovers& queue) {
  for (Entry& entry : queue.entries) queue.unseen -= std::exchange(entry.due, 0);
  return queue.unseen >= 0;
}

// False if there never was such an item.
bool hand_out(Entries& entries, const Value& item) {
  const auto at = place_of(entries, item);
  if (at == entries.end() || at->item != item) return false;
  at->due = std::max<std::int64_t>(0, at->due - 1);
  return true;
}

Result<Value> parse_initial(std::string_view text) {
  const auto items = parse_items(text);
  if (!items) return items.error();
  Leftovers queue;
  for (const Value& item : items->items()) enqueue(queue.entries, item);
  return state_of(queue);
}

Call prepare(Call call, const ModelOptions& options) {
  if (call.f != kDrain) return prepare_items(std::move(call), options);
  call = as_read(std::move(call));
  if (call.outcome == Outcome::ok) call.result = Value(sorted(call.result.items()));
  return call;
}

bool says_nothing(const Call& call) {
  return call.f != kDrain && !adds(call) && found_empty(call);
}

// Of a crashed drain nobody saw what it took: all that was left.
Leftovers crashed(Leftovers queue, const Call& call) {
  if (call.f != kDrain) ++queue.unseen;
  for (Entry& entry : queue.entries) entry.due = call.f == kDrain ? 0 : entry.due;
  return queue;
}

std::optional<Value> step(const Value& state, const Call& call) {
  if (says_nothing(call)) return state;
  Leftovers queue = queue_of(state);
  if (adds(call)) {
    enqueue(queue.entries, call.argument);
    return state_of(queue);
  }
  if (call.outcome == Outcome::unknown) return state_of(crashed(std::move(queue), call));
  const Value::List items = call.f == kDrain ? call.result.items() : Value::List{call.result};
  for (const Value& item : items) {
    if (!hand_out(queue.entries, item)) return std::nullopt;
  }
  if (call.f == kDrain && !take_rest(queue)) return std::nullopt;
  return state_of(queue);
}

std::string show_state(const Value& state) {
  Value::List due;
  for (const Entry& entry : queue_of(state).entries) {
    due.insert(due.end(), static_cast<std::size_t>(entry.due), entry.item);
  }
  if (due.empty()) return "empty";
  return shorten(Value(std::move(due)).to_string(), 48) + " yet to come";
}

std::optional<Value> item(const Call& call) {
  return call.f == kDrain ? std::nullopt : item_of(call);
}

}  // namespace at_least_once_queue_model
}  // namespace

Model at_least_once_queue() {
  using namespace at_least_once_queue_model;
  return {.name = "at-least-once-queue",
          .doc =
              "any item first, and some more than once: enqueue, dequeue (nil says nothing), drain "
              "(until all came)",
          .object = "queue",
          .default_initial = "empty",
          .functions = {"enqueue", "dequeue", "drain"},
          .parse_initial = parse_initial,
          .validate = validate_items,
          .prepare = prepare,
          .step = step,
          .pure = says_nothing,
          .show_state = show_state,
          .describe = describe_items,
          .item = item,
          .guide = guided::guide_deliveries,
          .loosen = guided::loosen_deliveries};
}

}  // namespace faultline::models
