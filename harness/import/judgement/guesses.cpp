#include "harness/import/judgement/guesses.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/guesses_of_times.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/judgement/rereader.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/source.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostNames = 8;  // that are tried

using ValueSet = boost::unordered_flat_set<Value>;

void add_parts(const Value& value, ValueSet& all) {
  if (value.is_nothing()) return;
  all.insert(value);
  if (!value.is_list() && !value.is_pair()) return;
  for (const Value& part : value.items()) add_parts(part, all);
}

// Compares the values that were written with those that were read.
struct ReadValues {
  ValueSet written;
  ValueSet never_written;  // but read
  std::size_t known = 0;   // reads of something that was written
};

ReadValues compare_reads(const History& history) {
  ReadValues found;
  for (const Op& op : history) {
    if (!op.is_nemesis() && op.type == OpType::invoke && leaves_values(op.f)) {
      add_parts(op.value, found.written);
    }
  }
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::ok || !returns_values(op.f)) continue;
    if (op.value.is_nothing()) continue;
    ValueSet parts;
    if (op.f == f::kRead && op.value.items().size() > 1) add_parts(op.value, parts);  // a set
    parts.insert(op.value);
    const auto is_written = [&](const Value& part) { return found.written.contains(part); };
    if (std::ranges::any_of(parts, is_written)) {
      ++found.known;
    } else {
      found.never_written.insert(op.value);
    }
  }
  return found;
}

// Returns an answer if all values that were written are lists, and no answer is one. Example: the
// file has the arguments of a function, [x 5], as the written value, and 5 as the answer.
std::optional<Value> answer_to_lists(const History& history) {
  std::optional<Value> answer;
  bool is_given = false;
  for (const Op& op : history) {
    const bool is_put = op.type == OpType::invoke && leaves_values(op.f) && op.f != f::kCas;
    const bool is_answer = op.type == OpType::ok && returns_values(op.f) && !op.value.is_nothing();
    if (op.is_nemesis() || (!is_put && !is_answer)) continue;
    if ((op.value.is_list() || op.value.is_pair()) != is_put) return std::nullopt;
    is_given = is_given || is_put;
    if (is_answer) answer = op.value;
  }
  return is_given ? answer : std::nullopt;
}

// Checks whether reads and writes use two notations for the same value, such as b'5' and 5. A
// system may return one value that nobody wrote, but not in every read.
void check_notation(const History& history, RecordedJudgement& judgement) {
  const ReadValues values = compare_reads(history);
  const bool is_strange =
      values.never_written.size() >= 3 && !values.written.empty() && values.known == 0;
  const std::optional<Value> answer =
      is_strange ? std::optional(std::ranges::min(values.never_written)) : answer_to_lists(history);
  if (!answer) return;
  judgement.doubt_reading(fmt::format(
      "no read returned anything that was written, such as {}: is a client's file missing, or is "
      "one thing written in two ways? Record what was put in and what came back alike ({})",
      answer->to_string(), judgement.report.reason));
}

// Makes the verdict unknown if one of the `readings`, in which values mean something else, gives
// the verdict `another`.
void check_meaning_of_values(const std::string& file, const RecordedHistory& history,
                             const HowToJudge& how, const std::vector<MakeReading>& readings,
                             Verdict another, RecordedJudgement& judgement) {
  for (const MakeReading make : readings) {
    std::optional<OtherReading> reading = make(history, judgement.model);
    if (!reading) continue;
    HowToJudge how_then = how;
    if (reading->model) how_then.model = reading->model;
    if (verdict_on(file, reading->history, how_then) != another) continue;
    const bool is_excuse = another == Verdict::valid;
    judgement.doubt_reading(fmt::format(
        "{}, {}: {}{}", reading->if_so, is_excuse ? "all is valid" : "something is wrong",
        reading->then, is_excuse ? fmt::format(" ({})", judgement.report.reason) : ""));
    return;
  }
}

// Returns whether the member `name`, which was read as the key, can name the object of each
// operation. It must have several values. If no client used more than one of them, the member may
// as well name the node that the client asked, unless its name says otherwise.
bool tells_objects(const History& history, std::string_view name) {
  boost::unordered_flat_map<Process, Value> first;
  ValueSet keys;
  std::size_t ops = 0;
  bool is_shared = is_one_of(name, {"queue", "lock", "counter", "set", "register", "object"});
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    ++ops;
    keys.insert(op.key);
    is_shared = is_shared || first.emplace(op.process, op.key).first->second != op.key;
  }
  return is_shared && keys.size() > 1 && 3 * keys.size() <= ops;
}

// So few reads may all have happened before the first write.
constexpr int kFewReads = 3;

// Returns whether something was changed, but no read returned anything, of `least_reads` or more.
bool lacks_answers(const History& history, int least_reads = 1) {
  int reads = 0;
  bool is_changed = false;
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    is_changed = is_changed || leaves_values(op.f) || op.f.name() == "increment";
    if (!returns_values(op.f)) continue;
    if (!op.value.is_nothing()) return false;
    ++reads;
  }
  return is_changed && reads >= least_reads;
}

// Returns whether only numbers were written, and only texts that nobody wrote were read.
bool reads_texts_for_numbers(const History& history) {
  const ReadValues values = compare_reads(history);
  return values.known == 0 && !values.written.empty() && !values.never_written.empty() &&
         std::ranges::none_of(values.written, &Value::is_text) &&
         std::ranges::all_of(values.never_written, &Value::is_text);
}

// `stated` has the field `name` among its results.
void ask_for_result(const std::string& name, const Schema& stated, RecordedJudgement& judgement) {
  judgement.doubt_reading(fmt::format(
      "no read has a value; if \"{}\" is what they returned, say {}; if not, {}", printable(name),
      typed_options(stated), typed_options({.fields = {{name, Role::ignored}}})));
}

// No read has a value. Checks whether a member with an unknown name has the results instead, and
// would change the verdict.
void check_names_of_results(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  if (!lacks_answers(history.ops)) return;
  const Rereader reader(file, history, how);
  for (const std::string& name : reader.candidates(Role::result, kMostNames)) {
    const auto beginning = reader.beginning(name, Role::result);
    if (!beginning || lacks_answers(beginning->ops)) continue;
    Result<RecordedHistory> again = reader.whole(name, Role::result);
    if (!again || lacks_answers(again->ops)) continue;
    const Verdict verdict = verdict_on(file, *again, how);
    if (verdict == judgement.report.verdict || verdict == Verdict::unknown) continue;
    const ReadValues values = compare_reads(again->ops);
    // A field that is no result, such as a number of attempts, seldom has only values that were
    // written; among many reads it need not.
    const bool is_sure = values.never_written.empty() || lacks_answers(history.ops, kFewReads);
    if (!is_sure || (verdict == Verdict::invalid && values.known == 0)) continue;
    ask_for_result(name, reader.stated(name, Role::result), judgement);
    return;
  }
}

// No read has a value, and reads alone have a field that is not known. Any verdict would be one on
// reads that returned nothing, so there is none.
void check_fields_of_reads(const std::string& file, const RecordedHistory& history,
                           const HowToJudge& how, RecordedJudgement& judgement) {
  const auto has_answer = [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::ok && !op.value.is_nothing() &&
           (formats::traits_of(op.f.name()) & formats::kOnlyReturns) != 0;
  };
  const std::vector<std::string>& names = history.possible_results;
  if (names.empty() || how.given.has(Role::result)) return;
  if (std::ranges::any_of(history.ops, has_answer)) return;
  const Rereader reader(file, history, how);
  for (const std::string& name : std::span(names).first(std::min(names.size(), kMostNames))) {
    // A text such as "n3" is no answer that could mend a history of numbers.
    if (judgement.report.verdict == Verdict::invalid) {
      const auto beginning = reader.beginning(name, Role::result);
      if (beginning && reads_texts_for_numbers(beginning->ops)) continue;
    }
    return ask_for_result(name, reader.stated(name, Role::result), judgement);
  }
}

// A counter is judged by its reads alone, so a valid verdict says nothing if no read has a value.
void check_unread_counter(const History& history, RecordedJudgement& judgement) {
  const auto tells = [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::ok && returns_values(op.f) &&
           !op.value.is_nothing();
  };
  if (judgement.report.verdict != Verdict::valid || judgement.model != "counter" ||
      std::ranges::any_of(history, tells)) {
    return;
  }
  cast_doubt({DoubtKind::too_little_tested, "no read has a value, so nothing was judged"},
             judgement.report);
}

// Checks whether a member with an unknown name says how much was added to a counter. Without it,
// each addition counts as one.
void check_names_of_amounts(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  if (judgement.model != "counter") return;
  const auto is_amount = [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::invoke && op.f.name().ends_with("crement") &&
           op.value.is_integer() && op.value != Value(1);
  };
  const Rereader reader(file, history, how);
  for (const std::string& name : reader.candidates(Role::value, kMostNames)) {
    const auto beginning = reader.beginning(name, Role::value);
    if (!beginning || std::ranges::none_of(beginning->ops, is_amount)) continue;
    Result<RecordedHistory> again = reader.whole(name, Role::value);
    if (!again || verdict_on(file, *again, how) != Verdict::valid) continue;
    judgement.doubt_reading(fmt::format(
        "if \"{}\" is how much was added, all is valid: say {} then ({})", printable(name),
        typed_options(reader.stated(name, Role::value)), judgement.report.reason));
    return;
  }
}

bool names_transactions(std::string_view member) {
  return is_one_of(formats::letters_of(member), {"txn", "txnid", "tx", "txid", "trx", "trxid",
                                                 "xid", "transaction", "transactionid"});
}

// Returns whether the operations look like the statements of transactions, with the transaction's
// id read as their key: several share an id, and all of them are of one client.
bool are_parts(const RecordedHistory& history) {
  boost::unordered_flat_map<Value, Process> clients;
  bool is_shared = false;
  bool has_reads = false;
  bool has_writes = false;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    has_reads = has_reads || returns_values(op.f);
    has_writes = has_writes || leaves_values(op.f);
    if (op.key.is_nothing()) continue;
    const auto further = history.clients.find(op.process);
    const Process client = further == history.clients.end() ? op.process : further->second;
    const auto [known, is_new] = clients.emplace(op.key, client);
    if (history.clients_are_told && known->second != client) return false;
    is_shared = is_shared || !is_new;
  }
  return is_shared && clients.size() > 1 && has_reads && has_writes;
}

// Checks whether each operation is a single statement of a transaction. The verdict on single
// objects then says nothing about the transactions. Returns whether that is so.
bool check_for_statements(const std::string& file, const RecordedHistory& history, HowToJudge how,
                          RecordedJudgement& judgement) {
  std::erase_if(how.given.fields, [](const Field& field) { return field.role == Role::key; });
  const Rereader reader(file, history, how);
  for (const std::string& name : reader.candidates(Role::key, SIZE_MAX)) {
    if (!names_transactions(name)) continue;
    const auto beginning = reader.beginning(name, Role::key);
    if (!beginning || !are_parts(*beginning)) continue;
    judgement.doubt_reading(fmt::format(
        "operations with the same \"{}\" are parts of a transaction: record it as one operation, a "
        "txn whose value lists what it read and wrote; if each stands for itself, say --model {}",
        printable(name), judgement.model));
    return true;
  }
  return false;
}

// Reads the file with the member `name` as the object of each operation, in place of its key.
std::optional<RecordedHistory> with_objects(const Rereader& reader, const std::string& name,
                                            bool has_key) {
  if (!has_key) {
    const auto beginning = reader.beginning(name, Role::key);
    if (!beginning || !tells_objects(beginning->ops, name)) return std::nullopt;
  }
  Result<RecordedHistory> again = reader.whole(name, Role::key);
  if (!again || !tells_objects(again->ops, name)) return std::nullopt;
  return std::move(*again);
}

// Makes each pair of an object of `one` and an object of `other` an object of its own, in `other`.
// Returns false if the histories do not have the same operations.
bool divide_objects(const History& one, History& other) {
  if (one.size() != other.size()) return false;
  for (std::size_t i = 0; i < one.size(); ++i) {
    if (!one[i].is_nemesis()) other[i].key = Value(Value::List{one[i].key, other[i].key});
  }
  return true;
}

// Checks whether other members than "key", alone or together, name the object of each operation, so
// that the history is valid.
void check_names_of_objects(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  const auto has_key = [](const Op& op) { return !op.is_nemesis() && !op.key.is_nothing(); };
  const auto is_explained = [&](RecordedHistory& again, const std::vector<std::string>& names) {
    if (verdict_on(file, again, how) != Verdict::valid) return false;
    Schema keys;
    for (const std::string& name : names) keys = keys.with(name, Role::key);
    judgement.doubt_reading(
        fmt::format("if \"{}\" {} the object, each is valid: say {} then; if there is one object, "
                    "say --model {} ({})",
                    printable(fmt::to_string(fmt::join(names, "\" and \""))),
                    names.size() == 1 ? "names" : "together name", typed_options(keys),
                    judgement.model, judgement.report.reason));
    return true;
  };
  // Members that can name the object, but do not make the history valid alone.
  std::vector<std::pair<std::string, History>> parts;
  const bool is_keyed = std::ranges::any_of(history.ops, has_key);
  const Rereader reader(file, history, how);
  for (const std::string& name : reader.candidates(Role::key, kMostNames)) {
    if (is_one_of(name, {"node", "host", "server", "replica", "address"})) continue;
    std::optional<RecordedHistory> again = with_objects(reader, name, is_keyed);
    if (!again) continue;
    if (is_keyed && parts.empty()) {
      parts.emplace_back(history.schema.has(Role::key) ? history.schema.first(Role::key) : "key",
                         history.ops);
    }
    History ops = again->ops;
    if (!is_keyed && is_explained(*again, {name})) return;
    for (const auto& [part, part_ops] : parts) {
      again->ops = ops;
      if (divide_objects(part_ops, again->ops) && is_explained(*again, {part, name})) return;
    }
    parts.emplace_back(name, std::move(ops));
  }
}

}  // namespace

void check_guesses(const std::string& file, const RecordedHistory& history, HowToJudge how,
                   RecordedJudgement& judgement) {
  if (judgement.report.verdict == Verdict::invalid) {
    check_meaning_of_values(file, history, how, excuses_of_any_model(), Verdict::valid, judgement);
  }
  check_guesses_of_times(file, history, how, judgement);
  if (how.level) check_fields_of_reads(file, history, how, judgement);
  if (how.level || judges_transactions(file, history, how)) return;
  if (!how.model && check_for_statements(file, history, how, judgement)) return;
  how.limits.time /= kMostNames;  // all together have what the file had
  const Verdict verdict = judgement.report.verdict;
  check_names_of_results(file, history, how, judgement);
  if (judgement.report.verdict == verdict) check_fields_of_reads(file, history, how, judgement);
  check_unread_counter(history.ops, judgement);
  if (judgement.report.verdict == Verdict::valid) {
    check_meaning_of_values(file, history, how, suspicions(), Verdict::invalid, judgement);
  }
  if (judgement.report.verdict != Verdict::invalid || how.model) return;
  check_names_of_objects(file, history, how, judgement);
  if (judgement.report.verdict == Verdict::invalid) {
    check_names_of_amounts(file, history, how, judgement);
  }
  const bool sums = judgement.model == "counter" || judgement.model == "kv-append";
  if (judgement.report.verdict == Verdict::invalid && !sums) {
    check_notation(history.ops, judgement);
  }
  if (judgement.report.verdict == Verdict::invalid) {
    check_meaning_of_values(file, history, how, excuses(), Verdict::valid, judgement);
  }
}

}  // namespace faultline
