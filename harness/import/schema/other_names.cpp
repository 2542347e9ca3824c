#include "harness/import/schema/other_names.hpp"

#include <algorithm>
#include <string>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {
namespace {

// The words in the names of unused fields that say more than their values can.
constexpr std::string_view kIncidental =
    " node host hostname server replica address addr endpoint via peer leader coordinator ip port"
    " zone region dc pod attempt attempts retry retries tries severity logger caller pid tid rtt"
    " trace span seq sequence term size bytes final? run test suite seed stamp latency conn"
    " elapsed connection thread worker client process goroutine correlation ";
constexpr std::string_view kConditions =
    " if unless only when cond condition expect expected match nx xx ex px ttl expire expires"
    " expiry expiration lease until delay priority stale overwrite consistency absent exclusive"
    " staleness snapshot of ";
constexpr std::string_view kOfLogs = " log raft commit committed applied read last ";
constexpr std::string_view kAdditions =
    " id name epoch count no num number mod new is ms us ns s  ";

}  // namespace

const std::vector<OtherNames>& other_names() {
  const auto named = [](Role role, std::string_view anywhere,
                        const std::vector<OtherName>& more = {}) {
    OtherNames all{role, {}};
    for (std::string& letters : words_in(anywhere)) all.others.push_back({std::move(letters)});
    all.others.insert(all.others.end(), more.begin(), more.end());
    return all;
  };
  static const std::vector<OtherNames> names = {
      named(Role::process,
            "process processid client clientid worker workerid thread threadid threadname "
            "goroutine session"),
      named(Role::key, "key k object register"),
      named(Role::value, "value val v arg argument input item element",
            {{"permits", Beside::locks, true},
             {"mode", Beside::locks},
             {"locktype", Beside::locks},
             {"amount", Beside::amounts, true},
             {"delta", Beside::amounts, true},
             {"by", Beside::amounts, true},
             {"n", Beside::amounts, true},
             {"step", Beside::amounts, true}}),
      named(Role::args, "args arguments"),  // in a list, each of them
      named(Role::type, "type"),
      named(Role::time, "time"),
      named(Role::index, "index"),
      named(Role::error,
            "error err exception exc errmsg errormsg errormessage errorcode errno errors failure "
            "traceback"),
      named(Role::result,
            "result output out response resp res ret returned answer reply returnvalue got",
            {{"data", Beside::reads},
             {"total", Beside::reads},
             {"elements", Beside::reads},
             {"items", Beside::reads},
             {"found", Beside::reads},
             {"token", Beside::locks, true}})};
  return names;
}

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> all) {
  return std::ranges::find(all, name) != all.end();
}

bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.find(part) < text.size(); });
}

bool is_one_of(Beside functions, std::string_view function) {
  constexpr std::string_view kOfAmounts[] = {"inc", "dec", "add", "sub", "fetchadd", "fetchandadd"};
  const std::string letters = formats::letters_of(function);
  const unsigned traits = formats::traits_of(function);
  switch (functions) {
    case Beside::all: return true;
    case Beside::reads: return (traits & formats::kOnlyReturns) != 0;
    case Beside::amounts:
      return std::ranges::any_of(
          kOfAmounts, [&](std::string_view begin) { return letters.starts_with(begin); });
    case Beside::locks:
      return letters.ends_with("acquire") || letters.ends_with("release") ||
             letters.ends_with("lock");
  }
  return false;
}

bool is_name_of_function(std::string_view name, const Schema& given) {
  if (given.has(Role::f)) return name == given.first(Role::f);
  return std::ranges::find(kNamesOfFunction, formats::letters_of(name)) <
         std::ranges::find(kNamesOfFunction, "action");
}

bool is_name_beside_function(std::string_view name, const Schema& given) {
  if (given.first(Role::process) == kClientFile) return !is_name_of_function(name, given);
  const auto field = std::ranges::find(given.fields, name, &Field::name);
  if (field != given.fields.end()) return field->role != Role::f && field->role != Role::ignored;
  return is_one_of(formats::letters_of(name),
                   {"process", "client", "clientid", "thread", "worker", "value", "start", "call"});
}

bool is_tag_name(std::string_view name) {
  return is_one_of(formats::letters_of(name), {"type", "kind", "tag", "t"});
}

bool is_error_name(std::string_view name) {
  return is_one_of(formats::letters_of(name), {"err", "error", "exception"});
}

Meaning meaning_of_name(std::string_view name, Symbol f) {
  const std::string_view own = own_name(name);
  std::vector<std::string> words = words_in(own);
  for (std::string& word : words) word.erase(word.find_last_not_of("0123456789") + 1);
  const auto among = [](std::string_view all) {
    return [=](const std::string& word) { return all.find(' ' + word + ' ') != std::string::npos; };
  };
  const bool is_of_lock = (formats::traits_of(f.name()) & formats::kGrants) != 0;
  if (std::ranges::any_of(words_in(name), among(kConditions))) return Meaning::condition;
  if (is_of_lock && std::ranges::any_of(words, among(" duration "))) return Meaning::id;
  const TimeName time = time_name(own);
  // A logger gives every line a level, but only reads have a level of consistency. An epoch or a
  // duration that only changes have may be a fence or an expiry.
  if (time.role == TimeRole::moment || formats::letters_of(own).ends_with("level") ||
      (!words.empty() && among(" epoch duration ")(words.front())))
    return Meaning::moment;
  if (time.role == TimeRole::duration || (time.role != TimeRole::none && !time.clock.empty()) ||
      is_one_of(formats::letters_of(own), {"opid", "reqid", "requestid", "msgid", "inreplyto"}))
    return Meaning::incidental;
  std::erase_if(words, among(kAdditions));
  if (is_one_of(formats::letters_of(own), {"id", "uuid", "offset"})) return Meaning::id;
  const auto are = [&](std::string_view all) {
    return !words.empty() && std::ranges::all_of(words, among(all));
  };
  const auto ends_in = [&](std::string_view all) {
    return !words.empty() && among(all)(words.back());
  };
  // A bank is judged by its totals, so it does not matter what was moved.
  if (are(kIncidental) || (is_of_lock && name == "result.token") ||
      (f == f::kTransfer && are(" from to src dst source dest account amount ")))
    return Meaning::incidental;
  if (are(" version ver revision rev etag generation zxid index ")) return Meaning::version;
  if (ends_in(kIncidental) || (words.size() > 1 && ends_in(" by ")) ||
      (ends_in(" index ") && (among(kIncidental)(words[0]) || among(kOfLogs)(words[0]))))
    return Meaning::place;
  if (!words.empty() && unit_named(words_in(own).back())) return Meaning::span;
  const bool is_remark =
      are(" msg message note comment event phase reason why detail details debug ");
  return is_remark ? Meaning::remark : Meaning::other;
}

bool names_transactions(std::string_view name) {
  return is_one_of(formats::letters_of(name), {"txn", "txnid", "tx", "txid", "trx", "trxid", "xid",
                                               "transaction", "transactionid"});
}

std::string_view way_of_lock(std::string_view letters) {
  if (letters == "read" || letters == "shared" || letters == "reader") return "read";
  if (letters == "write" || letters == "exclusive" || letters == "writer") return "write";
  return {};
}

}  // namespace faultline
