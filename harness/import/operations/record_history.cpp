#include "harness/import/operations/record_history.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "harness/import/conventions/conventions.hpp"
#include "harness/import/operations/requests.hpp"
#include "harness/import/operations/sealed_records.hpp"
#include "harness/import/schema/event_words.hpp"
#include "harness/import/schema/guessed_schema.hpp"
#include "harness/import/schema/two_clocks.hpp"

namespace faultline::formats {
namespace {

// EDN is taken to be Jepsen's, in whose ops nothing needs to be guessed, unless it has whole
// operations or another name for the function.
bool is_by_jepsen(const Records& records, const Schema& given) {
  if (!records.is_edn) return false;
  const Schema guessed = guessed_schema(records.members(), given);
  if (guessed.is_of_operations()) return has_invocations(records.members(), given);
  return !guessed.has(Role::f) || guessed.first(Role::f) == name_of(Role::f) ||
         !guessed.has(Role::type);
}

bool is_kv_function(std::string_view f) {
  return f == "get" || f == "put" || f == "append";
}

// Porcupine's key-value logs are EDN, but do not follow Jepsen's rules.
bool begins_like_porcupines(const History& ops) {
  return !ops.empty() && is_kv_function(ops[0].f.name()) && !ops[0].key.is_nothing();
}

// Its values are texts. Others record other values under keys, or delete them.
bool is_porcupines(const Op& op) {
  if (op.is_nemesis()) return true;
  if (!is_kv_function(op.f.name()) || op.key.is_nothing()) return false;
  const bool unanswered = op.f.name() == "get" && op.type != OpType::ok;
  return op.value.is_text() || (unanswered && op.value.is_nothing());
}

// If the events of a process do not alternate, a field without a role may be the id that pairs
// them.
Result<RecordedHistory> read_paired(const Records& records, const Schema& schema, bool is_jepsens) {
  Result<RecordedHistory> history = read_events(records, schema, is_jepsens);
  if (!history || history->retries.empty() || are_events_paired(history->ops)) return history;
  for (const auto& [name, lines] : history->retries) {
    Result<RecordedHistory> by_id = read_events(records, schema.with(name, Role::id), is_jepsens);
    if (by_id && are_events_paired(by_id->ops)) return by_id;
  }
  return history;
}

// An unknown word may also mean a failure, such as "nack". But a failure returns no data.
bool returns_data(const History& ops) {
  std::map<Process, Value> arguments;
  for (const Op& op : ops) {
    if (op.type == OpType::invoke) arguments[op.process] = op.value;
    if (op.type == OpType::ok && !op.value.is_nothing() && op.value != arguments[op.process])
      return true;
  }
  return false;
}

// `schema` gets the types that were guessed.
Result<RecordedHistory> read_ops(const Records& records, Schema& schema, const Schema& given,
                                 bool is_jepsens) {
  if (!is_jepsens && schema.is_of_operations()) return read_operations(records, schema);
  if (const auto typed = with_guessed_types(records.members(), schema)) {
    Result<RecordedHistory> history = read_paired(records, *typed, is_jepsens);
    if (history && are_events_paired(history->ops) && returns_data(history->ops)) {
      schema = *typed;
      return history;
    }
  }
  if (is_jepsens || schema.has(Role::type)) return read_paired(records, schema, is_jepsens);
  const std::optional<Fault>& fault = records.first_fault();
  if (fault) return records.source().error(fault->offset, fault->what);
  return records.source().error(
      records.first_offset(),
      "this is not an operation: " + missing_members(records.members(), given));
}

Result<RecordedHistory> read_sealed(const Records& records, Schema& schema, const Schema& given,
                                    bool is_jepsens) {
  const SealedRecords sealed(records, schema, given);
  schema = sealed.schema();
  return sealed.unseal(read_ops(sealed.records(), schema, given, is_jepsens));
}

Result<RecordedHistory> read_whole(const Records& records, const Schema& given,
                                   const ReadOptions& options, const LogPayload* log) {
  const bool is_jepsens = is_by_jepsen(records, given);
  Schema schema = is_jepsens ? given : guessed_schema(records.members(), given);
  const bool are_operations = !is_jepsens && schema.is_of_operations();
  Result<RecordedHistory> history = given.operations
                                        ? read_sealed(records, schema, given, is_jepsens)
                                        : read_ops(records, schema, given, is_jepsens);
  if (!history) return history;
  history->schema.types = schema.types;
  Dialect dialect = are_operations ? Dialect::others : Dialect::unclear;
  if (is_jepsens) {
    dialect = begins_like_porcupines(history->ops) ? Dialect::others : Dialect::jepsen;
    const bool is_kv =
        dialect == Dialect::others && std::ranges::all_of(history->ops, is_porcupines);
    if (is_kv) history->format = "porcupine-kv";
  }
  const Result<void> applied = apply_conventions(records.source(), dialect, options, log, *history);
  if (!applied) return applied.error();
  return history;
}

// The last value of a file may make no sense because it has lost its end.
Result<RecordedHistory> read_by(const Records& records, const Schema& given,
                                const ReadOptions& options, const LogPayload* log) {
  Result<RecordedHistory> history = read_whole(records, given, options, log);
  if (history || !records.may_be_cut()) return history;
  Result<RecordedHistory> torn = read_whole(records.with_torn_end(), given, options, log);
  return torn && !torn->ops.empty() ? std::move(torn) : std::move(history);
}

Result<RecordedHistory> read_by(const Records& records, const OneClock& clock,
                                const ReadOptions& options, const LogPayload* log) {
  Result<RecordedHistory> history = read_by(records, clock.schema, options, log);
  if (!history) return history;
  history->has_two_clocks = true;
  history->notes.push_back(clock.note);
  return history;
}

}  // namespace

RecordsAre what_they_are(const Records& records, const Schema& given) {
  const auto steady = with_one_clock(records.members(), given, ClockWanted::steady);
  const Schema schema = guessed_schema(records.members(), steady ? steady->schema : given);
  // The reader says best what is wrong with a first operation that is broken.
  if (schema.is_of_operations() || (records.first_fault() && schema.has(Role::f))) {
    return RecordsAre::operations;
  }
  const bool has_types = schema.has(Role::type) || with_guessed_types(records.members(), schema);
  return has_types ? RecordsAre::events : RecordsAre::others;
}

Result<RecordedHistory> history_of(const Records& records, const ReadOptions& options,
                                   const LogPayload* log) {
  // Nobody sets the time of day by so much while clients are at work.
  constexpr Duration kOfMachines = 60 * kSecond;
  const auto clock = [&](ClockWanted wanted) {
    return with_one_clock(records.members(), options.given, wanted);
  };
  const std::optional<OneClock> steady = clock(ClockWanted::steady);
  if (!steady || is_by_jepsen(records, options.given)) {
    return read_by(records, options.given, options, log);
  }
  Result<RecordedHistory> of_day =
      read_by(records, clock(ClockWanted::of_day).value(), options, log);
  Result<RecordedHistory> history = read_by(records, *steady, options, log);
  if (!of_day) return history;
  if (!history) return of_day;
  const std::optional<Duration> apart = steady_clocks_apart(*history, *of_day);
  history->has_one_steady_clock = apart == 0;
  if (apart.value_or(0) < kOfMachines) return history;
  of_day->has_two_clocks = false;
  return of_day;
}

}  // namespace faultline::formats
