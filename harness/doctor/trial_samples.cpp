#include "harness/doctor/trial_samples.hpp"

#include <algorithm>
#include <utility>

#include "checkers/stats.hpp"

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

std::optional<Op> undoing_of(const Op& sample) {
  if (sample.f == f::kCas) return invocation(f::kWrite, sample.value.items().front(), sample.key);
  if (sample.f == f::kDequeue) return invocation(f::kEnqueue, 1, sample.key);
  return std::nullopt;
}

std::string missing_in_answer(std::string_view object, const Op& done, const Value& written,
                              NodeId asked) {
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
  if (object == "members" && (items.empty() || items.front() != Value(node_name(asked)))) {
    return node_name(asked) + " was asked, and must come first in the list";
  }
  return "";
}

bool Probe::is_met_by(const Op& done) const {
  const bool are_both_empty = result == Value(Value::List()) && done.value.is_nothing();
  if (done.type == OpType::fail && !is_refusal_by_rule(done.error)) return false;
  return done.type == type && (!result || done.value == *result || are_both_empty);
}

std::vector<Probe> probes_after_samples(std::string_view object, std::int64_t key,
                                        const Value& written, bool has_one_key) {
  constexpr const char* kOfKeys =
      R"(send the key with each request, or set "one_key": true if the system has only one)";
  constexpr const char* kOfNothing =
      "a read of a missing key is ok, with null, [] or 0 for a register, set or counter; an HTTP "
      R"(client lists that status in "nothing". If the system has one key, set "one_key": true)";
  constexpr const char* kOfCas =
      "a cas must compare the value, and fail with the error mismatch if it differs or is missing; "
      R"(an HTTP client lists that status in "fail")";
  const bool is_register = object == "register";
  if (!is_register && object != "set" && object != "counter") return {};
  std::vector<Probe> probes;
  if (is_register) {
    probes.push_back({"cas mismatch", invocation(f::kCas, Value(7, 8), key), OpType::fail,
                      std::nullopt, "the key does not hold 7", kOfCas});
    for (const Value& value : {written, Value(5), written})
      probes.push_back({"same value", invocation(f::kWrite, value, key)});
    probes.push_back({"same value", invocation(f::kRead, {}, key), OpType::ok, written,
                      "writing an earlier value again must take effect",
                      "values repeat, so give each request an id of its own, such as {request}"});
  }
  if (has_one_key) return probes;
  const Value other = key + 100;
  const Op read = invocation(f::kRead, {}, other);
  const Value empty = is_register ? Value() : object == "set" ? Value(Value::List()) : Value(0);
  probes.push_back(
      {"unwritten key", read, OpType::ok, empty, "this key was never written", kOfNothing});
  if (!is_register) {
    const Value sum = object == "set" ? Value(Value::List(1, Value(2))) : Value(2);
    probes.push_back({"second key", invocation(Symbol::of("add"), 2, other)});
    probes.push_back({"second key", read, OpType::ok, sum, "only 2 was added to it", kOfKeys});
    return probes;
  }
  probes.push_back({"cas on nothing", invocation(f::kCas, Value(0, 8), other), OpType::fail,
                    std::nullopt, "a missing value is not 0", kOfCas});
  probes.push_back({"second key", invocation(f::kWrite, 0, other)});
  probes.push_back({"second key", read, OpType::ok, Value(0), "0 was written just before",
                    "0 is a value like any other, and does not mean that the key is missing"});
  probes.push_back({"second key", invocation(f::kRead, {}, key), OpType::ok, written,
                    "only another key was written meanwhile", kOfKeys});
  return probes;
}

}  // namespace faultline::doctor
