#include "tests/checkers/random_calls.hpp"

#include <set>

namespace faultline {
namespace {

bool is_text_store(const std::string& model) {
  return model == "kv" || model == "kv-append";
}

bool is_line(const std::string& model) {
  return model == "fifo-queue" || model == "priority-queue";
}

bool is_mutex(const std::string& model) {
  return model.ends_with("mutex");
}

Value some_value(const std::string& model, const HistoryShape& shape, Rng& rng) {
  const std::uint64_t number = rng.below(static_cast<std::uint64_t>(shape.values));
  if (is_text_store(model)) return Value(std::string(1, static_cast<char>('a' + number)));
  return Value(static_cast<std::int64_t>(number));
}

Value some_txn(const HistoryShape& shape, Rng& rng) {
  Value::List actions;
  for (const char* name : {"x", "y"}) {
    if (rng.chance(1, 4)) continue;
    const bool reads = rng.chance(1, 2);
    const Value value = some_value("multi-register", shape, rng);
    actions.push_back(reads ? Value::List{"read", name, Value()}
                            : Value::List{"write", name, value});
  }
  return actions;
}

// The functions of a model, those that keep its histories interesting more than once.
std::vector<std::string> functions_of(const std::string& model) {
  if (model == "multi-register") return {"txn"};
  if (model == "versioned-kv") return {"get", "put", "put"};
  if (model == "kv-append") return {"get", "put", "append"};
  if (model == "kv") return {"get", "get", "put", "append", "delete", "cas"};
  if (model == "counter") return {"read", "read", "add", "increment", "decrement"};
  if (model == "set") return {"add", "add", "remove", "contains", "read"};
  if (model == "cas-register" || model == "versioned-register") return {"read", "write", "cas"};
  if (is_line(model)) return {"enqueue", "enqueue", "dequeue", "dequeue", "peek"};
  if (model == "stack") return {"push", "push", "pop", "pop", "peek"};
  if (model == "bag") return {"enqueue", "enqueue", "dequeue", "dequeue", "read"};
  if (model == "at-least-once-queue") return {"enqueue", "enqueue", "dequeue", "dequeue", "drain"};
  if (is_mutex(model)) return {"acquire", "acquire", "release", "release", "try-acquire"};
  if (model == "semaphore") return {"acquire", "release"};
  if (model == "read-write-lock") {
    return {"acquire-read", "acquire-read",  "acquire-write",
            "release-read", "release-write", "release"};
  }
  return {"read", "write"};
}

Value argument_of(const std::string& model, const std::string& f, const HistoryShape& shape,
                  Rng& rng) {
  if (f == "txn") return some_txn(shape, rng);
  if (model == "semaphore" || (is_mutex(model) && model != "mutex")) {
    const auto number = static_cast<std::int64_t>(1 + rng.below(2));
    return rng.chance(1, 3) ? Value(number) : Value();
  }
  if ((f == "increment" || f == "decrement") && rng.chance(1, 2)) return {};  // by one
  for (const char* without :
       {"read", "get", "delete", "dequeue", "pop", "peek", "drain", "acquire", "release",
        "try-acquire", "acquire-read", "acquire-write", "release-read", "release-write"}) {
    if (f == without) return {};
  }
  const bool versioned = model == "versioned-register";
  Value value = some_value(model, shape, rng);
  if (model == "versioned-kv") return Value::List{rng.between(0, 2), value};
  if (f != "cas") return versioned ? Value(Value::List{Value(), value}) : value;
  const Value wanted = some_value(model, shape, rng);
  const bool of_absent = (model == "kv" || versioned) && rng.chance(1, 3);
  const Value pair = Value::List{of_absent ? Value() : value, wanted};
  return versioned ? Value(Value::List{Value(), pair}) : pair;
}

Value answers_to(const Value& actions, naive::State state) {
  Value::List answers;
  for (const Value& action : actions.list()) {
    const Value::List& parts = action.list();
    if (parts[0] == Value("write")) state[parts[1]] = parts[2];
    answers.push_back(Value::List{parts[0], parts[1], state[parts[1]]});
  }
  return answers;
}

Value all_items(const naive::State& state) {
  Value::List items;
  for (const auto& [item, count] : state) {
    for (std::int64_t i = 0; i < count.integer(); ++i) items.push_back(item);
  }
  return items;
}

bool is_truth(const Value& value) {
  return value == Value("true") || value == Value("false");
}

// Mostly all that there is to tell: a version may be left out, and of a read the value.
Value versioned_answer(const Op& invocation, const naive::State& state, Rng& rng) {
  const Value::List now = state.at(Value()).items();
  const bool reads = invocation.f == f::kRead;
  const Value version = reads ? now[0] : Value(now[0].integer() + 1);
  const Value value = reads ? now[1] : invocation.value.items()[1];
  const bool tells_version = !rng.chance(1, 4);
  const bool tells_value = !reads || !rng.chance(1, 4);
  return Value::List{tells_version ? version : Value(), tells_value ? value : Value()};
}

Value next_token(const naive::State& state, Rng& rng) {
  const Value last = state.at(Value()).items()[1];
  const auto step = static_cast<std::int64_t>(1 + rng.below(2));
  return rng.chance(1, 4) ? Value() : Value((last.is_nothing() ? 0 : last.integer()) + step);
}

// Every item that has not come out yet, and maybe one that has.
Value drained(const naive::State& state, Rng& rng) {
  Value::List items = all_items(state).items();
  if (!state.empty() && rng.chance(1, 4)) items.push_back(state.rbegin()->first);
  std::erase(items, Value());  // what may have come out unseen
  return items;
}

std::vector<Value> possible_answers(const std::string& model, const std::string& f,
                                    const HistoryShape& shape) {
  if (model == "set" || f == "try-acquire") return {"true", "false"};
  std::vector<Value> possible = {Value()};
  for (int i = 0; i < shape.values; ++i) possible.emplace_back(i);
  return possible;
}

}  // namespace

Op random_call(const std::string& model, const HistoryShape& shape, Rng& rng) {
  const std::string f = rng.pick(functions_of(model));
  return invocation(Symbol::of(f), argument_of(model, f, shape, rng));
}

bool is_query(const std::string& model, const Op& op) {
  static const std::set<std::string> queries = {"read", "get",      "txn",   "dequeue",    "pop",
                                                "peek", "contains", "drain", "try-acquire"};
  if (queries.count(op.f.name()) == 1 || model == "versioned-register") return true;
  const bool hands_out_token = model == "fenced-mutex" && op.f.name() == "acquire";
  return hands_out_token || (model == "set" && is_truth(op.value));
}

Value answer(const std::string& model, const Op& invocation, const naive::State& state,
             const HistoryShape& shape, Rng& rng) {
  const std::string& f = invocation.f.name();
  if (f == "txn") return answers_to(invocation.value, state);
  if (f == "drain") return drained(state, rng);
  if (model == "versioned-register") return versioned_answer(invocation, state, rng);
  if (model == "fenced-mutex" && f == "acquire") return next_token(state, rng);
  if (f == "read" && (model == "set" || model == "bag")) return all_items(state);
  if (f == "read" || f == "get") return state.at(Value());
  if (model == "versioned-kv" && rng.chance(1, 5)) return "maybe";
  const bool changes_set = model == "set" && f != "contains";
  if (!is_query(model, invocation) && !changes_set) return invocation.value;
  if (changes_set && rng.chance(1, 2)) return invocation.value;
  std::vector<Value> possible = possible_answers(model, f, shape);
  rng.shuffle(possible);
  for (const Value& value : possible) {
    Op done = completion(invocation, OpType::ok);
    done.value = value;
    if (!naive::successors(model, {0, &invocation, &done, 0}, state).empty()) return value;
  }
  return possible.front();
}

Value other_result(const std::string& model, const Op& completion, const HistoryShape& shape,
                   Rng& rng) {
  Value value = some_value(model, shape, rng);
  const std::string& f = completion.f.name();
  if ((model == "set" && f != "read") || f == "try-acquire") {
    return completion.value == Value("true") ? "false" : "true";
  }
  if (model.starts_with("versioned")) {
    Value::List parts = completion.value.items();
    const bool other_version = (f != "read" && f != "get") || rng.chance(1, 2);
    parts[other_version ? 0 : 1] = value;
    return parts;
  }
  if (f == "drain" || (f == "read" && (model == "set" || model == "bag"))) {
    Value::List items = completion.value.items();
    if (!items.empty() && rng.chance(1, 2)) {
      items.pop_back();
    } else {
      items.push_back(value);
    }
    return items;
  }
  const bool may_be_nothing = is_line(model) || model == "stack" || model == "bag" || model == "kv";
  if (may_be_nothing && rng.chance(1, 3)) return {};
  if (is_text_store(model)) {
    const bool appends = completion.value.is_text() && rng.chance(1, 2);
    return appends ? Value(completion.value.text() + value.text()) : value;
  }
  if (model != "multi-register") return value;
  Value::List actions = completion.value.list();
  if (actions.empty()) return completion.value;
  const std::size_t which = rng.below(actions.size());
  Value::List parts = actions[which].list();
  if (parts[0] == Value("read")) parts[2] = value;
  actions[which] = parts;
  return actions;
}

}  // namespace faultline
