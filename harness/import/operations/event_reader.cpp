#include "harness/import/operations/record_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/core/invocation_flags.hpp"
#include "harness/import/conventions/jepsen_values.hpp"
#include "harness/import/formats/edn_encode.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/endings.hpp"
#include "harness/import/operations/process_names.hpp"
#include "harness/import/operations/requests.hpp"
#include "harness/import/order/index_order.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/times/op_time.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/jsonl/symbol_cache.hpp"

namespace faultline::formats {
namespace {

bool may_hold_ops(const Edn& value) {
  return value.is_map() || std::ranges::any_of(value.items, may_hold_ops);
}

// Returns whether the record is a mark of the test, such as the beginning of a phase. A mark says
// neither who did something nor what.
bool is_mark_among_events(const Parts& parts, const Edn& map) {
  constexpr unsigned kOfOps = bit(Role::process) | bit(Role::f) | bit(Role::value) | bit(Role::key);
  if ((parts.named & kOfOps) != 0) return false;
  const std::string word = parts[Role::type] == nullptr ? "" : word_of(*parts[Role::type]);
  if (op_type(word)) return op_type(word) == OpType::info;
  if (event_word(letters_of(word)) != EventWord::none) return false;
  if ((parts.named & (bit(Role::result) | bit(Role::error) | bit(Role::index))) != 0) return false;
  // It must say something in words, in fields that have names. With a word such as "invoke" it is
  // an operation whose fields have other names.
  bool has_text = false;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const Edn& value = map.items[i + 1];
    if (map.items[i].name().empty() || may_hold_ops(value)) return false;
    if (is_one_of(letters_of(value.name()), {"invoke", "call", "return", "ok", "fail"}))
      return false;
    has_text = has_text || !value.name().empty();
  }
  return has_text && (parts.has_unknown || (parts.names(Role::type) && parts.names(Role::time)));
}

constexpr const char* kNameTypes = "; --type invoke=WORD,return=WORD,fail=WORD names others";
const Symbol kFinalReadFunction = Symbol::of("final-read");
const std::pair<std::string_view, Symbol> kFlagFields[] = {
    {"final?", kFinalRead},
    {"final", kFinalRead},
    {"seek-to-beginning?", kFromBeginning},
};

class EventReader {
 public:
  EventReader(const Records& records, const Schema& schema, bool is_by_jepsen, TimeUnits units)
      : records_(records),
        schema_(schema),
        is_by_jepsen_(is_by_jepsen),
        pass_(records),
        finder_(schema, {Role::f, Role::process, Role::key, Role::value, Role::expected,
                         Role::replacement, Role::result, Role::type, Role::outcome, Role::error,
                         Role::time, Role::index, Role::id}),
        times_(units) {
    history_.expect_op_a_line(records.source().text());
  }

  Result<void> read_all() {
    while ((record_ = pass_.next()) != nullptr) {
      // The lists of several clients are one history only if times say how.
      if (record_->follows_list && (!order_.has_times() || order_.has_untimed())) {
        fail(record_->tree, "expected nothing after the list of ops, unless each op has a :time");
      } else if (record_->is_torn) {
        drop_torn_line(record_->line, history_);
      } else {
        add(record_->tree.untagged());
      }
      if (error_) return *error_;
    }
    if (!pass_.fault()) return {};
    return records_.source().error(pass_.fault()->offset, pass_.fault()->what);
  }

  Result<TimeUnits> fitting_units() const { return times_.fitting_units(); }

  Result<RecordedHistory> history() && {
    const Source& source = records_.source();
    if (marks_.count > 0 && history_.ops.empty()) {
      return Error{
          fmt::format("{}:{}: expected ops, but nothing here has a process, a function or a "
                      "value; --field f=NAME,type=NAME names its fields",
                      source.name(), marks_.first)};
    }
    marks_.note_in(history_, SkippedLines::kMarks);
    Result<void> done = endings_.settle(source, history_.ops, history_);
    if (done) done = put_in_order(source, indices_, order_, history_);
    if (!done) return done.error();
    note_fields();
    processes_.finish(history_);
    times_.finish(history_);
    history_.format = records_.is_edn ? "edn" : "json";
    history_.nil_read_unconstrained =
        !nil_is_absent_ && (is_by_jepsen_ || has_names_of_jepsen()) && !is_of_keys(history_.ops);
    if (const auto finished = pass_.finish(history_); !finished) return finished.error();
    return std::move(history_);
  }

 private:
  bool fail(const Edn& where, std::string_view what) {
    error_ = records_.error(*record_, where, what);
    return false;
  }

  bool add(const Edn& map) {
    if (!map.is_map()) {
      const char* const example =
          records_.is_edn ? "a map such as {:process 0, :type :invoke, :f :read, :value nil}"
                          : R"(such as {"process":0,"type":"invoke","f":"read","value":null})";
      return fail(map, fmt::format("expected an op, {}{}", example, found(&map)));
    }
    Parts parts = finder_.parts_of(map);
    if (parts.repeated != nullptr) {
      return fail(*parts.repeated, fmt::format("expected one {} in an op, found a second",
                                               parts.repeated->quoted()));
    }
    if (parts.has_statements && !take_statements(map)) return false;
    Op op;
    op.process = 0;
    if (is_mark_among_events(parts, map)) {
      marks_.see(record_->line);
    } else if (!take_parts(parts, map, op) || !take_type(parts, map, op) ||
               !take_time(parts, map, op)) {
      return false;
    } else {
      if (!op.is_nemesis()) see_fields(parts, op);
      history_.ops.push_back(op);
      history_.lines.push_back(record_->line);
      if (op.f == kFinalReadFunction) flag_invocation(op.process, kFinalRead);
      if (parts.has_unknown) take_flags(map, op.process);
    }
    return true;
  }

  void take_flags(const Edn& map, Process process) {
    for (const auto& [name, flag] : kFlagFields) {
      const Edn* const value = find_keyword(map, name);
      if (value == nullptr || value->kind != Edn::Kind::boolean) continue;
      if (schema_.role_of(name) != Role::unknown) continue;
      names_of_flags_.insert(name);
      if (value->source == "true") flag_invocation(process, flag);
    }
  }

  void flag_invocation(Process process, Symbol flag) {
    const auto is_its = [&](const Op& op) { return op.process == process; };
    const auto end = history_.ops.rend();
    auto last = std::find_if(history_.ops.rbegin(), end, is_its);
    if (last->type != OpType::invoke) last = std::find_if(last + 1, end, is_its);
    if (last != end && last->type == OpType::invoke) last->error = flag;
  }

  Endings::Operation this_operation() const {
    return {static_cast<std::uint32_t>(history_.ops.size()), record_->line};
  }

  void see_fields(Parts& parts, const Op& op) {
    const unsigned traits = op.f.empty() ? unsigned{kOnlyReturns} : traits_.of(op.f);
    const bool is_call = op.type == OpType::invoke;
    if (is_call) finder_.add_unused_arguments(parts, op.f, traits);
    finder_.unused().end(is_call ? UnusedFields::kCall : UnusedFields::kEnd, parts, op, traits,
                         record_->line);
    has_indexed_reads_ |= parts.names(Role::index) && (traits & (kOnlyReturns | kReturnsMore)) != 0;
    if (records_.is_table) parts.named |= bit(Role::value);
    endings_.see_fields(parts, traits, this_operation(), op);
  }

  // Takes what an op that EdnEncoder wrote says about all of them.
  bool take_statements(const Edn& map) {
    const auto says = [&](std::string_view name, std::string_view word) {
      const Edn* const value = find_keyword(map, name);
      return value != nullptr && value->keyword() == word;
    };
    nil_is_absent_ |= says(kNilReadKey, kNilReadAbsent);
    history_.keys_are_in_values |= says(kKeysKey, kKeysInValues);
    history_.order_is_told |= says(kOrderKey, kOrderOfIndex);
    const Edn* const clients = find_keyword(map, kClientsKey);
    return clients == nullptr || history_.take_clients(clients->value()) ||
           fail(*clients, R"(expected "unknown" or [[process client] ...] here)");
  }

  bool take_parts(const Parts& parts, const Edn& map, Op& op) {
    op.f = symbols_.of(finder_.function_of(parts));
    if (parts[Role::process] != nullptr && !take_process(parts, op)) return false;
    if (op.f.empty() && parts[Role::f] != nullptr) {
      return fail(*parts[Role::f],
                  "expected an :f, a keyword such as :read" + found(parts[Role::f]));
    }
    if (parts.names(Role::index)) {
      const Edn* const index = parts[Role::index];
      const std::optional<std::int64_t> number = index == nullptr ? 0 : index->integer();
      if (!number) return fail(*index, "expected an :index, an integer" + found(index));
      indices_.push_back(*number);
    }
    op.key = finder_.key_of(parts, map);
    if (parts[Role::value] != nullptr) op.value = parts[Role::value]->value();
    const Edn* const error = parts[Role::error];
    if (error != nullptr && error->source != "false") op.error = error_symbol(*error);
    return true;
  }

  bool take_process(const Parts& parts, Op& op) {
    const Edn& value = *parts[Role::process];
    const std::optional<std::int64_t> number = value.integer();
    if (const auto id = number ? process_id(*number) : std::nullopt) {
      op.process = *id;
      processes_.see(*id);
      return true;
    }
    std::string name = value.kind == Edn::Kind::symbol ? std::string() : word_of(value);
    if (number == -1) name = !op.f.empty() && is_of_nemesis(parts, op.f.name()) ? "nemesis" : "-1";
    if (name.empty()) {
      return fail(value,
                  "expected a :process, an integer from 0 to 2147483647, a name or :nemesis" +
                      found(&value));
    }
    op.process = name == "nemesis" ? kNemesis : processes_.of(name);
    return true;
  }

  bool take_type(Parts& parts, const Edn& map, Op& op) {
    const Edn* const word = parts[Role::type];
    std::optional<OpType> type = word == nullptr ? std::nullopt : type_in(*word);
    const bool is_jepsens_word = type.has_value();
    if (!type) {
      const std::string other = word == nullptr ? "" : word_of(*word);
      const EventWord event = event_word(letters_of(other));
      if (event == EventWord::none && outcome_in(Value(other)) == Outcome::other) {
        return word == nullptr
                   ? fail(map, "expected a :type (:invoke, :ok, :fail or :info) in this op")
                   : fail(*word, "expected the :type :invoke, :ok, :fail or :info" + found(word) +
                                     kNameTypes);
      }
      type = event == EventWord::call ? OpType::invoke : OpType::ok;
      nil_is_absent_ |= event != EventWord::none;                   // Jepsen has no such words
      if (event == EventWord::end) parts.set(Role::type, nullptr);  // it only says that it returned
    }
    op.type = *type;
    if (op.type == OpType::invoke && op.f == f::kCas) finder_.take_swap(map, op.value);
    if (has_ids_ && !op.is_nemesis() && !calls_.pair(parts, op, processes_, history_))
      return fail(map,
                  "expected an id that pairs one call with its return" + found(parts[Role::id]));
    const bool answers =
        parts.names(Role::result) && (op.f != f::kRead || parts[Role::result] != nullptr);
    const bool is_plain = is_jepsens_word && !parts.has_unknown && !answers &&
                          parts.outcome_field == nullptr && !endings_.has_flags() &&
                          record_->unclear.empty();
    const bool may_tell = op.type == OpType::ok || (op.type == OpType::fail && op.f == f::kCas);
    return !may_tell || is_plain || take_end(parts, map, op);
  }

  bool take_end(Parts& parts, const Edn& map, Op& op) {
    const Endings::Operation operation = this_operation();
    if (op.f.empty() && !op.is_nemesis()) op.f = call_of(op.process, history_.ops).f;
    const unsigned traits = op.f.empty() ? unsigned{kOnlyReturns} : traits_.of(op.f);
    if ((traits & kOnlyReturns) != 0) take_result_of_read(parts, map, op);
    if (!record_->unclear.empty()) endings_.doubt(operation, record_->unclear);
    // Without a type, the value with which a change returns may say how it ended.
    const bool is_word = op.value.is_list() || (op.value.is_text() && op.value != "false" &&
                                                outcome_in(op.value) != Outcome::ok);
    if (is_word && parts[Role::type] == nullptr && (traits & kOnlyReturns) == 0 &&
        !is_one_of(op.f.name(), {"txn", "send", "echo"}) &&
        op.value != call_of(op.process, history_.ops).value)
      endings_.doubt(operation, op.value.to_string());
    // The tests of Jepsen give their ops all kinds of other fields, so its :ok stands.
    const bool is_certain =
        is_by_jepsen_ && parts[Role::type] != nullptr && type_in(*parts[Role::type]) == OpType::ok;
    if (is_certain && parts[Role::result] == nullptr && (traits & kSwaps) == 0) return true;
    return endings_.decide(parts, traits, operation, op) || is_certain ||
           fail(map, "expected " + endings_.expected());
  }

  // The value of a completion is what came back. Only if it has none, its result is.
  void take_result_of_read(Parts& parts, const Edn& map, const Op& op) {
    for (const std::string_view name : kResultsOfEvents) {
      if (parts.names(Role::result) || !may_stand_for(Role::result, name)) continue;
      if (const Edn* const result = find_keyword(map, name)) {
        parts.named |= bit(Role::result);
        if (!result->is_nil()) parts.set(Role::result, &result->untagged());
        names_of_results_.insert(name);
      }
    }
    if (const Edn* const result = parts[Role::result];
        result != nullptr && !op.value.is_nothing()) {
      const Value said = result->value();
      if (said != op.value && outcome_in(said) != Outcome::ok)
        finder_.add_unused("result.beside-value", *result);
      parts.set(Role::result, nullptr);
    }
    // Jepsen has it in the value.
    nil_is_absent_ |= parts.names(Role::result) && op.value.is_nothing() && !op.is_nemesis();
  }

  // The time and the result have other usual names, which count unless the schema names another.
  bool may_stand_for(Role role, std::string_view name) const {
    return (!schema_.has(role) || schema_.first(role) == name_of(role)) &&
           schema_.role_of(name) == Role::unknown;
  }

  bool take_time(const Parts& parts, const Edn& map, Op& op) {
    std::optional<std::string_view> name;
    if (const Edn* const time = parts[Role::time]) {
      if (!times_.take(*time, op.time)) {
        return fail(*time, "expected a :time, nanoseconds as an integer" + found(time));
      }
      name = name_of(Role::time);
    }
    for (const std::string_view other : kTimesOfEvents) {
      const Edn* const time = name || !parts.has_unknown ? nullptr : find_keyword(map, other);
      if (time == nullptr || !may_stand_for(Role::time, other)) continue;
      if (times_.take(time->untagged(), op.time)) name = other;  // it may hold something else
      break;
    }
    // Only a time under the same name as the first one counts: others may be of another clock.
    if (!name_of_time_) name_of_time_ = name;
    order_.see(op, name && name == name_of_time_);
    return true;
  }

  // Loggers add their own times to Jepsen's ops, and tests all kinds of other fields.
  bool has_names_of_jepsen() const {
    return std::ranges::all_of(finder_.fields().all(), [](const Field& field) {
      const bool is_added = field.role == Role::unknown || field.role == Role::ignored ||
                            field.role == Role::expected || field.role == Role::replacement ||
                            std::ranges::count(kTimesOfEvents, field.name) > 0;
      return is_added || field.name == name_of(field.role);
    });
  }

  void note_fields() {
    for (Field field : finder_.fields().all()) {
      if (names_of_flags_.contains(field.name)) continue;
      if (field.role == Role::unknown && field.name == name_of_time_) field.role = Role::time;
      if (names_of_results_.contains(field.name)) field.role = Role::result;
      history_.schema.fields.push_back(std::move(field));
    }
    finder_.unused().finish(history_);
    // An index that only changes have does not order them, and may be a condition.
    if (indices_.empty() || has_indexed_reads_ || indices_.size() == history_.ops.size()) return;
    std::ranges::find(history_.schema.fields, Role::index, &Field::role)->role = Role::unknown;
  }

  const Records& records_;
  const Schema& schema_;
  const bool is_by_jepsen_;
  Records::Pass pass_;
  const Record* record_ = nullptr;
  PartFinder finder_;
  Endings endings_{schema_, finder_, records_};
  RecordedHistory history_;
  std::vector<std::int64_t> indices_;
  EventOrder order_;
  OpTimes times_;
  ProcessNames processes_;
  const bool has_ids_ = schema_.has(Role::id);
  OpenCalls calls_;
  SymbolCache symbols_;
  TraitsCache traits_;
  SkippedLines marks_;
  std::optional<std::string_view> name_of_time_;  // in the first op that has one
  std::set<std::string_view> names_of_results_;   // of kResultsOfEvents, as far as they were used
  std::set<std::string_view> names_of_flags_;     // of kFlagFields, in the same way
  bool has_indexed_reads_ = false;
  bool nil_is_absent_ = false;
  std::optional<Error> error_;
};

}  // namespace

Result<RecordedHistory> read_events(const Records& records, const Schema& schema,
                                    bool is_by_jepsen) {
  for (TimeUnits units = stated_units(schema);;) {
    EventReader reader(records, schema, is_by_jepsen, units);
    if (const Result<void> read = reader.read_all(); !read) return read.error();
    const Result<TimeUnits> fitting = reader.fitting_units();
    if (!fitting) return Error{records.source().name() + ": " + fitting.error().message};
    if (*fitting == units) return std::move(reader).history();
    units = *fitting;
  }
}

}  // namespace faultline::formats
