#include "harness/doctor/trial_samples.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/node.hpp"

namespace faultline::doctor {

std::vector<Op> sample_operations(std::string_view object, std::int64_t key, bool appends) {
  const Value::List change{appends ? "append" : "w", key, 1};
  const std::vector<std::pair<std::string_view, Value>> samples{
      {"write", 1},
      {"add", 1},
      {"enqueue", 1},
      {"acquire", {}},
      {"generate", {}},
      {"txn", Value::List{change, Value::List{"r", key, Value()}}},
      {"read", {}},
      {"cas", Value(1, 2)},
      {"dequeue", {}},
      {"release", {}},
      {"transfer", Value::List{0, 1, 1}},
      {"campaign", 1},
      {"proclaim", 2},
      {"observe", {}},
      {"resign", {}},
      {"put", Value::List{object == "store" ? key : 0, 1}},
      {"watch", {}},
      {"register", Value(1, 3)},
      {"renew", {}},
      {"discover", {}},
      {"send", 1},
      {"assign", Value::List(1, Value(key))},
      {"poll", {}}};
  const bool has_keys =
      object != "ids" && object != "bank" && object != "members" && object != "txn";
  std::vector<Op> ops;
  for (const auto& [f, value] : samples) {
    const bool has_key = has_keys && f != "assign" && f != "poll";
    ops.push_back(invocation(Symbol::of(f), value, has_key ? Value(key) : Value()));
  }
  return ops;
}

std::string missing_in_answer(std::string_view object, const Op& done, const Value& written) {
  const Symbol f = done.f;
  const Value& value = done.value;
  const Value::List items = value.items();
  const bool has_one = std::ranges::count(items, Value(1)) > 0;
  if (object == "register" && f == f::kRead && value != written) {
    return written.to_string() + " was written just before";
  }
  if (object == "set" && f == f::kRead && !has_one) return "1 was added just before";
  if (object == "counter" && f == f::kRead && value == Value(0)) return "1 was added just before";
  if (object == "queue" && f == f::kDequeue && !has_one) return "1 was enqueued just before";
  if (object == "service" && f.name() == "discover" && !has_one) {
    return "1 was registered just before";
  }
  if (object == "members" && (items.empty() || items.front() != Value(node_name(0)))) {
    return node_name(0) + " was asked, and must come first in the list";
  }
  return "";
}

}  // namespace faultline::doctor
