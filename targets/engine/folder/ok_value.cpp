#include "targets/engine/folder/ok_value.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "targets/engine/folder/store_value.hpp"

namespace faultline::folder {
namespace {

enum class Shape {
  same,             // the call's value, which needs not be said
  integer_or_none,  // a register that was never written holds nothing
  integer,
  integers,
  integer_or_text,
  names,
  changes,
  leader_or_none,
  entry,        // of a log: [offset, message]
  log_entries,  // [[log, entries], ...]
  transaction,  // the call's, with what was read in it
  store,        // a list with revisions, see store_value.hpp
  literal,      // see kOfOwnModel
  any,          // of a function that we do not know
};

struct Rule {
  std::string_view object;  // empty: any
  std::string_view f;
  Shape shape;
};

constexpr Rule kRules[] = {
    {"register", "read", Shape::integer_or_none},
    {"set", "read", Shape::integers},
    {"counter", "read", Shape::integer},
    {"queue", "dequeue", Shape::integer},
    {"ids", "generate", Shape::integer_or_text},
    {"lock", "acquire", Shape::integer_or_none},  // a fencing token
    {"bank", "read", Shape::integers},
    {"members", "read", Shape::names},
    {"watch", "watch", Shape::changes},
    {"service", "discover", Shape::integers},
    {"election", "campaign", Shape::integer},  // a term
    {"election", "observe", Shape::leader_or_none},
    {"txn", "txn", Shape::transaction},
    {"echo", "echo", Shape::integer_or_text},
    {"broadcast", "read", Shape::integers},
    {"g-set", "read", Shape::integers},
    {"pn-counter", "read", Shape::integer},
    {"log", "send", Shape::entry},
    {"log", "poll", Shape::log_entries},
    {"store", "put", Shape::store},
    {"store", "register", Shape::store},
    {"store", "delete", Shape::store},
    {"store", "get", Shape::store},
    {"store", "range", Shape::store},
    {"store", "past", Shape::store},
    {"store", "dump", Shape::store},
    {"store", "txn", Shape::store},
    {"store", "compact", Shape::store},
    {"store", "watch", Shape::store},
    {"store", "hash", Shape::store},
    {"", "write", Shape::same},
    {"", "cas", Shape::same},
    {"", "add", Shape::same},
    {"", "enqueue", Shape::same},
    {"", "release", Shape::same},
    {"", "transfer", Shape::same},
    {"", "put", Shape::same},
    {"", "register", Shape::same},
    {"", "renew", Shape::same},
    {"", "proclaim", Shape::same},
    {"", "resign", Shape::same},
    {"", "broadcast", Shape::same},
    {"", "assign", Shape::same},
    {"", "rewind", Shape::same},
};

Shape shape_of(std::string_view object, std::string_view f) {
  if (object == kOfOwnModel) return Shape::literal;
  const auto rule = std::ranges::find_if(kRules, [&](const Rule& each) {
    return each.f == f && (each.object.empty() || each.object == object);
  });
  // A workload that a user states may mean anything by "add".
  const bool is_known = std::ranges::count(kRules, object, &Rule::object) > 0;
  return rule == std::end(kRules) || !is_known ? Shape::any : rule->shape;
}

bool is_array(const Value& value) {
  return value.is_list() || value.is_pair();
}

bool are_integers(const Value& value) {
  return is_array(value) && std::ranges::all_of(value.items(), &Value::is_integer);
}

bool are_digits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

// "n1", "n12".
bool names_node(const Value& value) {
  return value.is_text() && value.text().starts_with('n') && are_digits(value.text().substr(1));
}

bool are_names(const Value& value) {
  return is_array(value) && std::ranges::all_of(value.items(), names_node);
}

// [revision, key, value] each.
bool are_changes(const Value& value) {
  return is_array(value) && std::ranges::all_of(value.items(), [](const Value& change) {
           return are_integers(change) && change.items().size() == 3;
         });
}

// [log, [[offset, message], ...]] each.
bool are_log_entries(const Value& value) {
  return is_array(value) && std::ranges::all_of(value.items(), [](const Value& of_log) {
           const std::vector<Value> parts = of_log.items();
           return parts.size() == 2 && parts[0].is_integer() && is_array(parts[1]) &&
                  std::ranges::all_of(parts[1].items(), &Value::is_pair);
         });
}

const Value kReads("r");

// An integer, perhaps as text, or several; or null if the client does not know it.
bool is_revision(const Value& value) {
  if (value.is_text()) return are_digits(value.text());
  return value.is_nothing() || value.is_integer() || are_integers(value);
}

// ["r", k, nil], ["w", k, v] or ["append", k, v]; the answer may end in a revision.
bool answers(const Value& asked, const Value& said) {
  if (!is_array(said)) return false;
  const std::vector<Value> wanted = asked.items();
  const std::vector<Value> found = said.items();
  if (wanted.size() != 3 || found.size() < 3 || found.size() > 4) return false;
  if (found.size() == 4 && !is_revision(found[3])) return false;
  return wanted[0] == found[0] && wanted[1] == found[1] &&
         (wanted[0] == kReads || wanted[2] == found[2]);
}

bool is_transaction(const Value& asked, const Value& said) {
  return is_array(said) && std::ranges::equal(asked.items(), said.items(), answers);
}

}  // namespace

bool returns_value(std::string_view object, const Op& op) {
  const Shape shape = shape_of(object, op.f.name());
  return shape != Shape::same && shape != Shape::any;
}

std::string expected_value(std::string_view object, const Op& op) {
  switch (shape_of(object, op.f.name())) {
    case Shape::same:
      return op.value.is_nothing() ? "no value" : op.value.to_string() + " or no value";
    case Shape::integer_or_none: return "an integer or null";
    case Shape::integer: return "an integer";
    case Shape::integers: return "a list of integers";
    case Shape::integer_or_text: return "an integer or a text";
    case Shape::names: return "a list of names of nodes: n1, n2, ...";
    case Shape::changes: return "a list of changes: [revision, key, value], three integers, each";
    case Shape::leader_or_none: return "[term, value], two integers, or null";
    case Shape::entry: return "[offset, message], two integers";
    case Shape::log_entries: return "a list of [log, [[offset, message], ...]]";
    case Shape::transaction: return "the transaction with what was read";
    case Shape::store: return expected_of_store(op);
    case Shape::literal: return "JSON whose numbers fit 64 bits";
    case Shape::any: break;
  }
  return "null, an integer, a text, or a list of these";
}

Result<Value> ok_value(std::string_view object, const Op& op, const Value& said) {
  const auto accept = [&](bool fits) -> Result<Value> {
    if (fits) return said;
    return Error{expected_value(object, op)};
  };
  switch (shape_of(object, op.f.name())) {
    case Shape::same:
      if (said.is_nothing()) return op.value;
      return accept(said == op.value);
    case Shape::integer_or_none: return accept(said.is_nothing() || said.is_integer());
    case Shape::integer: return accept(said.is_integer());
    case Shape::integers: return accept(are_integers(said));
    case Shape::integer_or_text: return accept(said.is_integer() || said.is_text());
    case Shape::names: return accept(are_names(said));
    case Shape::changes: return accept(are_changes(said));
    case Shape::leader_or_none:
      return accept(said.is_nothing() || (are_integers(said) && said.items().size() == 2));
    case Shape::entry: return accept(said.is_pair() && Value(said.pair().second) == op.value);
    case Shape::log_entries: return accept(are_log_entries(said));
    case Shape::transaction: return accept(is_transaction(op.value, said));
    case Shape::store: return accept(fits_store(op, said));
    case Shape::literal: return said;
    case Shape::any: break;
  }
  return said.is_nothing() ? op.value : said;
}

Value value_of_none(std::string_view object, const Op& op) {
  const Shape shape = shape_of(object, op.f.name());
  if (object == "counter" && shape == Shape::integer) return 0;
  const bool is_list = shape == Shape::integers || shape == Shape::names || shape == Shape::changes;
  return is_list ? Value(Value::List{}) : Value();
}

bool is_pure_read(const Op& op) {
  static const Symbol kTxn = Symbol::of("txn");
  static const std::array kReadsOnly{
      f::kRead,           Symbol::of("discover"), Symbol::of("observe"),
      Symbol::of("get"),  Symbol::of("range"),    Symbol::of("past"),
      Symbol::of("dump"), Symbol::of("hash")};
  if (std::ranges::find(kReadsOnly, op.f) != kReadsOnly.end()) return true;
  if (op.f != kTxn) return false;
  return std::ranges::all_of(op.value.items(), [](const Value& step) {
    const std::vector<Value> parts = step.items();
    return !parts.empty() && parts[0] == kReads;
  });
}

}  // namespace faultline::folder
