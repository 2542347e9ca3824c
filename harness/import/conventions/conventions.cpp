#include "harness/import/conventions/conventions.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/core/returned.hpp"
#include "harness/import/conventions/function_names.hpp"
#include "harness/import/conventions/independent_keys.hpp"
#include "harness/import/conventions/jepsen_values.hpp"
#include "harness/import/conventions/number_texts.hpp"
#include "harness/import/conventions/results.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/order/event_order.hpp"

namespace faultline {
namespace {

// The facts that one pass over all operations gives. There are millions, and each pass costs as
// much as reading a tenth of their text.
struct Contents {
  bool has_keys = false;
  bool has_keyless = false;
  bool has_number_texts = false;
  std::vector<Symbol> functions;

  bool has(Symbol function) const { return std::ranges::count(functions, function) > 0; }
  bool has_any(std::initializer_list<std::string_view> names) const {
    return std::ranges::any_of(names, [&](std::string_view name) { return has(Symbol::of(name)); });
  }
};

Contents contents_of(const History& ops) {
  Contents found;
  std::vector<bool> seen;  // functions, by the id of their name
  for (const Op& op : ops) {
    if (op.is_nemesis()) continue;
    if (op.f.id() >= seen.size()) seen.resize(op.f.id() + 1U);
    if (!seen[op.f.id()]) {
      seen[op.f.id()] = true;
      found.functions.push_back(op.f);
    }
    (op.key.is_nothing() ? found.has_keyless : found.has_keys) = true;
    found.has_number_texts =
        found.has_number_texts || has_number_text(op.key) || has_number_text(op.value);
  }
  return found;
}

// Tests of concurrent sets call their elements keys: {"op":"add","key":5,"result":true}. Returns
// whether the history is like that.
bool take_keys_for_elements(History& ops) {
  const auto is_flag = [](const Value& value) { return value == "true" || value == "false"; };
  const auto fits = [&](const Op& op) {
    if (op.is_nemesis() || op.type != OpType::invoke) return true;
    if (op.f == f::kRead) return op.key.is_nothing();
    return is_one_of(op.f.name(), {"add", "remove", "contains"}) &&
           (op.value.is_nothing() || is_flag(op.value));
  };
  if (!std::ranges::all_of(ops, fits)) return false;
  for (Op& op : ops) {
    if (op.is_nemesis() || op.f == f::kRead) continue;
    const Value element = std::exchange(op.key, Value());
    if (op.type == OpType::invoke || op.value.is_nothing()) op.value = element;
  }
  return true;
}

// A register cannot be deleted, so a history that deletes is of a store. If nothing can name its
// only key, this gives it one.
void name_only_key(Contents& found, RecordedHistory& history) {
  const auto is = [](Symbol f, unsigned traits) {
    return (formats::traits_of(f.name()) & traits) != 0;
  };
  const auto deletes = [&](Symbol f) { return is(f, formats::kDeletes); };
  const auto may_name_key = [&](const Op& op) {
    return op.type == OpType::invoke && !op.is_nemesis() && !op.value.is_nothing() &&
           is(op.f, formats::kDeletes | formats::kOnlyReturns);
  };
  if (found.has_keys || std::ranges::none_of(found.functions, deletes) ||
      std::ranges::count(history.possible_roles, Role::key, &PossibleRole::role) > 0 ||
      std::ranges::any_of(history.ops, may_name_key))
    return;
  for (Op& op : history.ops) {
    if (!op.is_nemesis()) op.key = "unnamed";
  }
  std::swap(found.has_keys, found.has_keyless);
  history.nil_read_unconstrained = false;
  history.notes.emplace_back("no operation has a key, so all are of the same one");
}

// Makes each append to a list, and each read of one, a transaction of one step.
void take_lists_for_transactions(History& ops) {
  const auto reads = [](const Op& op) { return is_one_of(op.f.name(), {"read", "get"}); };
  const auto reads_list = [&](const Op& op) {
    return reads(op) && op.type == OpType::ok && (op.value.is_list() || op.value.is_pair());
  };
  const auto fits = [&](const Op& op) {
    if (op.is_nemesis()) return true;
    return op.f == kAppend ? !op.value.is_list() && !op.value.is_pair()
                           : reads(op) && std::ranges::none_of(op.value.items(), &Value::is_list);
  };
  if (std::ranges::none_of(ops, reads_list) || !std::ranges::all_of(ops, fits)) return;
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    if (ops[at].f == kAppend && !ops[from].value.is_nothing()) ops[at].value = ops[from].value;
  });
  for (Op& op : ops) {
    if (op.is_nemesis()) continue;
    const Value key = op.key.is_nothing() ? "list" : std::exchange(op.key, Value());
    op.value = Value::List(1, Value(Value::List{reads(op) ? "r" : "append", key, op.value}));
    op.f = Symbol::of("txn");
  }
}

// A counter that was not found has counted nothing.
void take_absent_counters(const Contents& found, RecordedHistory& history) {
  const auto is_read = [](const Op& op) { return op.f == f::kRead && op.type == OpType::ok; };
  const auto is_total = [&](const Op& op) {
    return is_read(op) ? op.value.is_integer()
                       : returned::in(op.value, returned::kAfter) != nullptr ||
                             returned::in(op.value, returned::kBefore) != nullptr;
  };
  if (history.schema.nil_reads != NilReads::absent ||
      !found.has_any({"add", "increment", "decrement"}) ||
      std::ranges::none_of(history.ops, is_total))
    return;
  for (Op& op : history.ops) {
    if (is_read(op) && op.value.is_nothing()) op.value = 0;
  }
  history.notes.emplace_back("a read that did not find the counter counts as a read of 0");
}

void settle_nil_reads(Dialect dialect, const Schema& given, RecordedHistory& history) {
  if (given.nil_reads) history.nil_read_unconstrained = given.nil_reads == NilReads::ignored;
  if (dialect == Dialect::faultline && !history.nil_read_unconstrained) return;
  const Symbol get = Symbol::of("get");
  const auto is_nil_read = [&](const Op& op) {
    return op.type == OpType::ok && op.value.is_nothing() && (op.f == f::kRead || op.f == get);
  };
  if (std::ranges::none_of(history.ops, is_nil_read)) return;
  history.schema.nil_reads = history.nil_read_unconstrained ? NilReads::ignored : NilReads::absent;
  history.may_be_jepsens =
      history.nil_read_unconstrained && dialect == Dialect::unclear && !given.nil_reads;
}

// Only the user's options apply to such operations, and Jepsen's rule for reads of nil.
Result<void> take_literally(const Source& source, Dialect dialect, const ReadOptions& options,
                            RecordedHistory& history) {
  const Schema& given = options.given;
  history.schema.operations = given.operations;
  history.schema.unclear_ends = given.unclear_ends;
  if (given.keys ? given.keys == Keys::in_values
                 : options.independent || history.keys_are_in_values) {
    history.schema.keys = Keys::in_values;
    if (const auto lifted = lift_keys(source.name(), history); !lifted) return lifted.error();
  } else if (!given.keys && dialect != Dialect::faultline && has_independent_keys(history.ops)) {
    return Error{source.name() +
                 ": if its values are [key value] of independent keys, use --independent; if not, "
                 "--keys in-fields"};
  }
  if (given.keys) history.schema.keys = given.keys;
  settle_nil_reads(dialect, given, history);
  bool has_nil_reads = false;
  for (Op& op : history.ops) {
    if (!history.nil_read_unconstrained || op.type != OpType::ok || op.f != f::kRead) continue;
    has_nil_reads = has_nil_reads || op.value.is_nothing();
    if (op.value.is_nothing()) op.type = OpType::info;
  }
  if (has_nil_reads && !given.nil_reads) {
    history.notes.emplace_back(
        "reads of nil count as info, as in Jepsen; if they found nothing, use --nil-reads absent");
  }
  return dialect == Dialect::faultline ? Result<void>() : require_known_order(source, history);
}

}  // namespace

Result<void> apply_conventions(const Source& source, Dialect dialect, const ReadOptions& options,
                               const LogPayload* log, RecordedHistory& history) {
  if (log != nullptr) {
    if (const auto taken = log->give_times(source, history); !taken) return taken.error();
  }
  history.schema.functions = options.given.functions;
  if (history.schema.fields.empty()) take_given_names(history.ops, options.given);
  if (options.given.operations) return take_literally(source, dialect, options, history);
  Contents found = dialect == Dialect::faultline ? Contents{} : contents_of(history.ops);
  if (std::erase(found.functions, Symbol()) > 0) name_completions(history.ops);
  for (const FunctionName& name : options.given.functions) {  // a short history may lack some
    if (dialect == Dialect::faultline || found.has_any({name.known})) continue;
    history.notes.push_back(typed_options({.functions = {name}}) + ": no operation has this name");
  }
  const std::optional<Keys> keys = options.given.keys;
  const bool is_told =
      keys ? keys == Keys::in_values : options.independent || history.keys_are_in_values;
  history.schema.keys = keys;
  if (!is_told) name_only_key(found, history);
  take_known_names(history, found.functions, found.has_keys || is_told);
  if (is_told || (!keys && has_independent_keys(history.ops))) {
    history.schema.keys = Keys::in_values;
    const Result<void> lifted = lift_keys(source.name(), history);
    if (!lifted) return lifted.error();
    if (!is_told && found.has_any({"delete"})) take_known_names(history, found.functions, true);
    if (!is_told) {
      history.notes.emplace_back(
          "values are [key value], as reads of [key nil] or a cas of [key [old new]] show: "
          "keys are independent");
    }
  }
  if (found.has_number_texts || found.has(kAppend)) take_numbers_for_the_same(history);
  if (found.has_keys && found.has(f::kAdd) && take_keys_for_elements(history.ops)) {
    history.notes.emplace_back("the keys were read as the elements of one set");
  }
  if (!is_told && found.has_keys && found.has_keyless) {
    const Result<void> named = name_objects(source.name(), history);
    if (!named) return named.error();
  }
  if (const auto known = require_known_order(source, history); !known) return known.error();
  if (found.has(f::kCas)) take_named_cas(history.ops);
  if (found.has_any({"cas", "acquire", "release", "enqueue"}))
    fail_refused(history, options.given.unclear_ends);
  if (found.has_any({"acquire"})) take_ways_of_locks(history);
  if (found.has_any({"contains"})) take_numbers_for_found(history.ops);
  if (history.results.are_there || options.given.returned ||
      found.has_any({"add", "increment", "decrement", "delete"})) {
    take_results(history, options.given.returned);
  }
  history.schema.returned = options.given.returned;
  history.schema.unclear_ends = options.given.unclear_ends;
  if (found.has_number_texts && found.has_any({"add", "increment", "decrement"})) {
    take_totals_for_numbers(history.ops);
  }
  const bool is_jepsens = dialect == Dialect::jepsen;
  const std::optional<WrittenValue> written = options.given.written_value;
  if (written ? written == WrittenValue::completed
              : (is_jepsens || dialect == Dialect::unclear) && !found.has_keys) {
    take_completed_values(history, is_jepsens || written);
  }
  if (written) history.schema.written_value = written;
  if (found.has(kAppend)) take_lists_for_transactions(history.ops);
  settle_nil_reads(dialect, options.given, history);
  take_absent_counters(found, history);
  // Only a guess can be doubted.
  const Role stated = options.given.role_of(history.unclear_time);
  if (stated == Role::call || stated == Role::end) history.unclear_time.clear();
  return {};
}

}  // namespace faultline
