#include "harness/import/conventions/independent_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <utility>

namespace faultline {
namespace {

// The op that each process has open.
using Open = boost::unordered_flat_map<Process, std::size_t>;

// {:key 7, :value 2}, or {:k 7, :v 2}, as it was read.
std::optional<std::pair<Value, Value>> as_named_key_and_value(const Value::List& parts) {
  const auto part = [&](std::size_t at, const char* name, const char* short_name) {
    if (!parts[at].is_list() || parts[at].list().size() != 2) return false;
    const Value& found = parts[at].list()[0];
    return found == Value(name) || found == Value(short_name);
  };
  if (!part(0, "key", "k") || !part(1, "value", "v")) return std::nullopt;
  return std::pair(parts[0].list()[1], parts[1].list()[1]);
}

// Takes [key value] apart, and [key old new] of a cas.
std::optional<std::pair<Value, Value>> as_key_and_value(const Op& op) {
  const Value& value = op.value;
  if (op.f == f::kCas && value.is_list() && value.list().size() == 3) {
    return std::pair(value.list()[0], Value(Value::List{value.list()[1], value.list()[2]}));
  }
  if (value.is_pair()) return std::pair(Value(value.pair().first), Value(value.pair().second));
  if (!value.is_list() || value.list().size() != 2) return std::nullopt;
  if (auto named = as_named_key_and_value(value.list())) return named;
  return std::pair(value.list()[0], value.list()[1]);
}

// nil, or [nil nil] where an object has a version and a value.
bool is_unknown(const Value& value) {
  if (!value.is_list()) return value.is_nothing();
  return !value.list().empty() &&
         std::all_of(value.list().begin(), value.list().end(), std::mem_fn(&Value::is_nothing));
}

// [[:r 0 nil] [:w 1 4]]
bool are_micro_ops(const Value& value) {
  const auto is_micro_op = [](const Value& op) {
    if (!op.is_list() || op.list().size() != 3) return false;
    const Value& f = op.list()[0];
    return f == "r" || f == "w" || f == "read" || f == "write" || f == "append";
  };
  return value.is_list() && !value.list().empty() && std::ranges::all_of(value.list(), is_micro_op);
}

bool is_key(const Value& value) {
  return value.is_integer() || value.is_text();
}

// A 7 may come back as "7". Of an op without a key nothing else is known.
bool is_same_key(const Value& found, const Value& asked) {
  const auto letters = [](const Value& key) {
    return key.is_text() ? key.text() : key.to_string();
  };
  return asked.is_nothing() || letters(found) == letters(asked);
}

}  // namespace

bool has_independent_keys(const History& ops) {
  Open open;
  bool told = false;
  bool has_cas_of_three = false;
  bool has_bare_reads = false;  // which are invoked with nothing, as in the format of operations
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.is_nemesis()) continue;
    if (!op.key.is_nothing()) return false;
    const auto pair = as_key_and_value(op);
    if (op.type == OpType::invoke) {
      open[op.process] = i;
      if (pair && is_key(pair->first)) {
        const bool is_cas = op.f == f::kCas;
        told = told || (is_cas ? pair->second.items().size() == 2 : is_unknown(pair->second));
        told = told || are_micro_ops(pair->second);
        has_cas_of_three = has_cas_of_three || (is_cas && op.value.items().size() == 3);
      } else if (op.f == f::kRead && op.value.is_nothing()) {
        has_bare_reads = true;
      } else if (op.f != f::kRead || !is_key(op.value)) {
        return false;
      }
      continue;
    }
    const auto from = open.find(op.process);
    if (op.type != OpType::ok || from == open.end()) continue;  // why it failed says nothing
    const Value& asked = ops[from->second].value;
    const auto named = as_key_and_value(ops[from->second]);
    if (asked.is_nothing()) {
      if (!pair || !is_key(pair->first)) return false;
    } else if (!named) {  // a read of a key, which must come back with it
      if (!pair || pair->first != asked) return false;
      told = true;
    } else if (pair && pair->first != named->first) {
      return false;
    }
  }
  // Beside such reads, [3 [7 8]] may be the cas of a register with versions.
  return has_bare_reads ? has_cas_of_three : told;
}

bool may_have_independent_keys(const History& ops) {
  std::optional<Value> first;
  bool are_several = false;
  for (const Op& op : ops) {
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    if (!op.key.is_nothing()) return false;
    if (op.f == f::kRead && op.value.is_nothing()) continue;
    const auto pair = as_key_and_value(op);
    if (!pair || !is_key(pair->first)) return false;
    if (!first) first = pair->first;
    are_several = are_several || *first != pair->first;
  }
  return are_several;
}

Result<void> lift_keys(const std::string& file, RecordedHistory& history) {
  const Symbol txn = Symbol::of("txn");
  Open open;
  std::vector<std::size_t> keyless;  // reads that were not told of, nor came back with one
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    const bool invoked = op.type == OpType::invoke;
    const auto from = open.find(op.process);
    Op* const invocation = invoked || from == open.end() ? nullptr : &history.ops[from->second];
    if (invoked) open[op.process] = i;
    if (!op.key.is_nothing()) continue;
    auto pair = as_key_and_value(op);
    if (pair && invocation != nullptr && !is_same_key(pair->first, invocation->key)) {
      pair.reset();  // the value alone, which is a list
    }
    if (pair) {
      std::tie(op.key, op.value) = std::move(*pair);
      if (invocation != nullptr && invocation->key.is_nothing()) invocation->key = op.key;
    } else if (invoked && op.f == f::kRead && is_key(op.value)) {
      op.key = std::exchange(op.value, Value());
    } else if (invocation != nullptr && !invocation->key.is_nothing()) {
      op.key = invocation->key;
    } else if (op.f == f::kRead && (op.value.is_nothing() || op.type != OpType::ok)) {
      keyless.push_back(i);
    } else {
      return Error{
          fmt::format("{}:{}: {}: with independent keys its value must be [key value]; read the "
                      "history without independent keys if it has only one object",
                      file, history.lines[i], to_string(op))};
    }
    if (invoked ? are_micro_ops(op.value) : invocation != nullptr && invocation->f == txn)
      op.f = txn;
  }
  const auto named = std::ranges::find_if(
      history.ops, [](const Op& op) { return !op.is_nemesis() && !op.key.is_nothing(); });
  for (const std::size_t i : keyless) {  // they say nothing, of whichever object
    if (history.ops[i].key.is_nothing() && named != history.ops.end()) {
      history.ops[i].key = named->key;
    }
  }
  return {};
}

Result<void> name_objects(const std::string& file, RecordedHistory& history) {
  const auto is_named = [](const Op& op) { return !op.is_nemesis() && !op.key.is_nothing(); };
  const auto is_nameless = [](const Op& op) { return !op.is_nemesis() && op.key.is_nothing(); };
  const auto named = std::ranges::find_if(history.ops, is_named);
  if (named == history.ops.end() || std::ranges::none_of(history.ops, is_nameless)) return {};
  Open open;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    // The arguments of a cas, [key old new], beside a put whose arguments are [key value].
    if (is_nameless(op) && op.f == f::kCas && op.value.items().size() == 3) {
      std::tie(op.key, op.value) = as_key_and_value(op).value();
    }
    if (op.type == OpType::invoke) {
      open[op.process] = i;
    } else if (const auto from = open.find(op.process); is_nameless(op) && from != open.end()) {
      op.key = history.ops[from->second].key;
    }
    if (!is_nameless(op)) continue;
    return Error{fmt::format(
        "{}:{}: {}: this operation has no key, but others have, as on line {}: which object is it "
        "about? Give each a key, or none",
        file, history.lines[i], to_string(op),
        history.lines[static_cast<std::size_t>(named - history.ops.begin())])};
  }
  return {};
}

}  // namespace faultline
