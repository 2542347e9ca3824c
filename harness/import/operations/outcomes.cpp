#include "harness/import/operations/outcomes.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "harness/core/tools/lost_answer.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// The words for each outcome include the codes of gRPC, of stores, and of the Raft labs of
// universities.
constexpr std::pair<Outcome, std::string_view> kOutcomeWords[] = {
    {Outcome::ok,
     "ok true success successful succeeded okay done complete completed committed applied stored "
     "acquired granted 2xx found hit created updated written deleted swapped"},
    {Outcome::fail,
     "fail rejected refused conflict mismatch 4xx failedprecondition invalidargument alreadyexists "
     "permissiondenied unauthenticated unimplemented preconditionfailed"},
    {Outcome::info,
     "info timeout timedout unknown indeterminate ambiguous uncertain pending crashed 5xx "
     "errmaybe"},
    {Outcome::no, "false busy denied notacquired wouldblock"},
    {Outcome::failed, "failed failure unsuccessful"},
    {Outcome::broken,
     "error err errored exception aborted rolledback cancelled canceled internal resourceexhausted "
     "dataloss"},
    {Outcome::absent, "notfound errnokey nosuchkey keynotfound empty"}};

// Makes a table for lookups, in which each of the words has the meaning of its entry.
template <class Meant, std::size_t kCount>
auto by_word(const std::pair<Meant, std::string_view> (&entries)[kCount]) {
  std::map<std::string, Meant> table;
  for (const auto& [meant, words] : entries) {
    for (const std::string& word : words_in(words)) table.emplace(word, meant);
  }
  return table;
}

// What a longer word tells of trouble: ETIMEDOUT, java.net.ConnectException.
std::optional<Outcome> trouble_in(std::string_view letters) {
  if (letters.starts_with("no")) return std::nullopt;  // NOERROR
  if (tells_of_lost_answer(letters)) return Outcome::info;
  if (contains_any(letters, {"error", "exception", "refused"})) return Outcome::broken;
  return std::nullopt;
}

// Of a program: 28 is a timeout of curl, 124 one of timeout, and signals killed those above 128.
Outcome outcome_of_exit(std::int64_t code) {
  if (code == 0) return Outcome::ok;
  return code == 28 || code == 124 || code > 128 || code < 0 ? Outcome::info : Outcome::broken;
}

Outcome outcome_of_code(std::int64_t code) {
  if (code == 0) return Outcome::zero;
  if (code >= 200 && code < 300) return Outcome::ok;
  if (is_status_without_answer(code)) return Outcome::info;
  if (code == 404) return Outcome::absent;
  return code >= 400 && code < 500 ? Outcome::fail : Outcome::other;
}

const auto kOutcomes = by_word(kOutcomeWords);

// These flags say something only if they are false. A number is something else, such as an index.
constexpr std::pair<Outcome, std::string_view> kFlagWords[] = {
    {Outcome::broken, "ack done acked acknowledged committed completed finished"},
    {Outcome::no, "applied accepted swapped"}};
const auto kFlags = by_word(kFlagWords);

constexpr std::pair<unsigned, std::string_view> kFunctions[] = {
    {kOnlyReturns, "read get peek finalread load smembers"},
    {kOnlyReturns | kChanges,
     "dequeue deq pop drain poll take recv receive consume popfront popback lpop rpop generate"},
    {kReturnsMore, "contains sismember"},
    {kReturnsMore | kChanges, "echo txn add"},
    {kReturnsMore | kChanges | kMayRefuse, "remove"},
    {kReturnsMore | kChanges | kMayRefuse | kGrants, "tryacquire trylock"},
    {kReturnsToken | kChanges | kMayRefuse | kGrants, "acquire lock"},
    {kChanges | kMayRefuse, "enqueue enq offer release unlock"},
    {kChanges | kMayRefuse | kSwaps, "cas compareandset compareandswap"},
    {kChanges | kMayRefuse | kDeletes, "delete del"}};

}  // namespace

std::optional<Outcome> trouble_named(std::string_view flag) {
  std::string word = letters_of(flag);
  word.erase(0, word.starts_with("is") ? 2 : word.starts_with("has") ? 3 : 0);
  const auto known = kOutcomes.find(word);
  if (known == kOutcomes.end() || word == "internal") return std::nullopt;
  if (known->second == Outcome::failed || known->second == Outcome::broken) return Outcome::broken;
  return known->second == Outcome::info ? std::optional(Outcome::info) : std::nullopt;
}

bool is_flag_of_trouble(std::string_view member) {
  return kFlags.contains(letters_of(member)) || trouble_named(member);
}

bool is_outcome_name(std::string_view member) {
  return is_one_of(letters_of(member),
                   {"ok", "isok", "success", "succeeded", "status", "outcome", "state",
                    "successful", "statuscode", "httpstatus", "httpcode", "code", "rc", "exitcode",
                    "retcode", "returncode", "grpccode", "grpcstatus"}) ||
         says_it_of_some(member) || is_flag_of_trouble(member);
}

std::string_view name_as_outcome(const Field& field) {
  if (field.role != Role::outcome && field.role != Role::unknown) return {};
  if (is_outcome_name(own_name(field.name))) return own_name(field.name);
  return field.role == Role::outcome ? name_of(field.role) : std::string_view();
}

bool asks_yes_or_no(std::string_view member) {
  const std::string letters = letters_of(member);
  return letters == "ok" || letters.starts_with("succe") || letters.starts_with("is");
}

bool says_it_of_some(std::string_view member) {
  return (functions_of_flag(member) & ~unsigned{kSwaps}) != 0;
}

unsigned functions_of_flag(std::string_view flag) {
  const std::string word = letters_of(own_name(flag));
  if (word == "found" || word == "exists") return kOnlyReturns | kReturnsMore | kDeletes;
  if (is_one_of(word, {"granted", "acquired", "locked"})) return kGrants;
  return word == "swapped" ? unsigned{kSwaps} : 0;
}

bool says_found(std::string_view flag) {
  return (functions_of_flag(flag) & kOnlyReturns) != 0;
}

bool is_reply_to(Symbol f, std::string_view word) {
  const std::string letters = letters_of(word);
  const std::string name = letters_of(f.name());
  return !name.empty() && letters.starts_with(name) &&
         is_one_of(letters.substr(name.size()), {"", "ok", "result", "response", "reply"});
}

Outcome outcome_of_tag(const Value& tag, Symbol f) {
  const std::string letters = tag.is_text() ? letters_of(tag.text()) : "";
  if (tag.is_text() && tells_of_absence(letters)) return Outcome::absent;
  const bool is_good = is_one_of(letters, {"some", "value", "right", "fulfilled"}) ||
                       (letters.ends_with("ok") && !contains_any(letters, {"nok", "notok"}));
  return is_good || tag == 0 || is_reply_to(f, letters) ? Outcome::ok : outcome_in(tag);
}

Outcome outcome_in(const Value& said, std::string_view member) {
  const std::string name = letters_of(member);
  if (const auto flag = kFlags.find(name); flag != kFlags.end()) {
    return said == "false" ? flag->second : Outcome::ok;
  }
  if (const auto trouble = name.empty() ? std::nullopt : trouble_named(name))
    return said == "true" || (said == 1 && name == "timedout") ? *trouble : Outcome::ok;
  if (said.is_integer()) {
    if (is_one_of(name, {"rc", "exitcode", "retcode", "returncode"}))
      return outcome_of_exit(said.integer());
    if (name.starts_with("http") && said.integer() == 0) return Outcome::info;
    if (!asks_yes_or_no(name) && !says_it_of_some(name)) return outcome_of_code(said.integer());
    return said.integer() == 0 ? Outcome::no : Outcome::ok;
  }
  if (!said.is_text()) return Outcome::other;
  const std::string letters = letters_of(said.text());
  if (const auto known = kOutcomes.find(letters); known != kOutcomes.end()) return known->second;
  return trouble_in(letters).value_or(error_told_in(said.text()).value_or(Outcome::other));
}

std::optional<Outcome> error_told_in(std::string_view text) {
  const bool is_error = text.starts_with("ERR ") || text.starts_with("Error: ") ||
                        text.starts_with("error: ") || text.starts_with("(error) ");
  if (!is_error) return std::nullopt;
  return tells_of_lost_answer(text) ? Outcome::info : Outcome::broken;
}

bool tells_of_absence(std::string_view text) {
  const std::string letters = letters_of(text);
  if (contains_any(letters, {"notfound", "nosuchkey", "notexist", "keyerror", "nokey", "missing"}))
    return !contains_any(letters, {"host", "addr", "node", "leader", "server", "service"});
  return is_one_of(letters, {"none", "null", "nil", "(nil)", "undefined", "empty", "absent", "miss",
                             "enoent", "nonode"});
}

bool is_token(std::string_view text) {
  return text.find_first_of("0123456789") < text.size() && text.find(' ') == std::string_view::npos;
}

unsigned traits_of(std::string_view f) {
  std::string letters = letters_of(f);
  std::erase(letters, '!');
  static const auto kKnown = by_word(kFunctions);
  return kKnown.contains(letters) ? kKnown.at(letters) : unsigned{kChanges};
}

bool is_judged(Symbol f, unsigned traits, const Value& result) {
  const bool is_total = f == f::kAdd && result.is_integer();
  const Outcome said = result.is_text() && result != "false" ? outcome_in(result) : Outcome::ok;
  const bool is_trouble = said != Outcome::ok && said != Outcome::other;
  const bool is_word = is_trouble || (f.name() == "txn" && !result.is_list());
  // The send of a log returns its steps, [["send", key, [offset, message]]].
  const Value::List step =
      f.name() == "send" && !result.items().empty() ? result.items()[0].items() : Value::List();
  if (!step.empty() && step[0] == Value("send")) return true;
  return (traits & kReturnsMore) != 0 && !is_total && !is_word;
}

std::optional<OpType> type_of(Outcome outcome, unsigned traits) {
  const bool did_nothing = (traits & kChanges) == 0;
  switch (outcome) {
    case Outcome::ok:
    case Outcome::zero: return OpType::ok;
    case Outcome::fail: return OpType::fail;
    case Outcome::info: return OpType::info;
    case Outcome::no:
      return did_nothing || (traits & kMayRefuse) != 0 ? std::optional(OpType::fail) : std::nullopt;
    case Outcome::absent:
      if ((traits & kOnlyReturns) != 0) return OpType::ok;
      return (traits & kMayRefuse) != 0 ? std::optional(OpType::fail) : std::nullopt;
    case Outcome::failed:
      if (did_nothing || (traits & (kSwaps | kGrants)) != 0) return OpType::fail;
      return (traits & kMayRefuse) != 0 ? std::optional(OpType::info) : std::nullopt;
    case Outcome::broken: return did_nothing ? std::optional(OpType::fail) : std::nullopt;
    case Outcome::other: return std::nullopt;
  }
  return std::nullopt;
}

// Of other errors of a read not all mean that it saw nothing: "redis: nil".
std::optional<OpType> type_of_error(const Value& error, unsigned traits) {
  if (!error.is_text()) return std::nullopt;
  if (outcome_in(error) == Outcome::info || may_have_happened(error.text())) return OpType::info;
  const bool is_told = outcome_in(error) == Outcome::fail && letters_of(error.text()) != "fail";
  if (is_told) return OpType::fail;
  if (outcome_in(error) == Outcome::absent) return type_of(Outcome::absent, traits);
  const bool was_refused = letters_of(error.text()).find("refused") != std::string::npos;
  const bool did_nothing = (traits & kChanges) == 0;
  return was_refused && did_nothing ? std::optional(OpType::fail) : std::nullopt;
}

}  // namespace faultline::formats
