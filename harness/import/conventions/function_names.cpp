#include "harness/import/conventions/function_names.hpp"

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

// Without what stands between words or behind them, as in compareAndSet, cas! and try_lock.
std::string plain_letters(std::string_view name) {
  std::string letters = formats::letters_of(name);
  std::erase(letters, '!');
  return letters;
}

// Each function of the models has its other names, between blanks.
constexpr std::pair<std::string_view, std::string_view> kFunctionNames[] = {
    {"acquire", " lock "},
    {"release", " unlock "},
    {"try-acquire", " trylock tryacquire "},
    {"cas", " cas compareandset compareandswap "},
    {"increment",
     " inc incr incrby fetchadd fetchandadd addandget getandadd incrementandget getandincrement "},
    {"decrement", " dec decr decrby fetchsub fetchandsub decrementandget getanddecrement "},
    {"read", " finalread load smembers "},
    {"write", " store "},
    {"delete", " del "},
    {"add", " sadd "},
    {"remove", " srem "},
    {"contains", " sismember "},
    {"enqueue", " enq "},
    {"dequeue", " deq "}};

// What puts an item in and what takes one out, where a file has both: a `put` alone may be
// anything.
struct Ends {
  std::string_view put;
  std::string_view take;
  bool is_stack = false;
};

constexpr Ends kPutsAndTakes[] = {{"offer", "poll"},
                                  {"put", "take"},
                                  {"send", "recv"},
                                  {"send", "receive"},
                                  {"publish", "consume"},
                                  {"produce", "consume"},
                                  {"pushback", "popfront"},
                                  {"pushfront", "popback"},
                                  {"lpush", "rpop"},
                                  {"rpush", "lpop"},
                                  {"pushback", "popback", true},
                                  {"pushfront", "popfront", true},
                                  {"lpush", "lpop", true},
                                  {"rpush", "rpop", true}};

// rlock, lockShared and acquire_read as acquire-read; empty if it is no name of a lock's that is
// read or written.
std::string function_of_read_write_lock(std::string_view letters) {
  for (const std::string way : {"read", "shared", "rd", "r", "write", "exclusive", "wr", "w"}) {
    for (const std::string verb : {"lock", "acquire", "unlock", "release"}) {
      if (!is_one_of(letters, {way + verb, verb + way, way + verb + "lock", verb + way + "lock"}))
        continue;
      const std::string function = is_one_of(verb, {"lock", "acquire"}) ? "acquire" : "release";
      return function + (way[0] == 'r' || way == "shared" ? "-read" : "-write");
    }
  }
  return {};
}

// Where a get or a put has what it is about: nowhere, if there is but one register, or in its key.
enum class Place : std::uint8_t { other, single, keyed };

Place place_of_value(const History& ops, const std::vector<Symbol>& functions, bool has_keys) {
  std::vector<Symbol> gets;
  std::vector<Symbol> puts;
  for (const Symbol function : functions) {
    const std::string letters = plain_letters(function.name());
    if (letters == "get") gets.push_back(function);
    if (letters == "put" || letters == "set") puts.push_back(function);
  }
  const auto has = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(functions,
                               [&](Symbol f) { return is_one_of(plain_letters(f.name()), names); });
  };
  // Registers cannot be deleted or appended to, so reads and writes beside these are of keys.
  const bool deletes = has({"write", "store"}) && has({"delete", "del", "remove", "erase"});
  if (gets.empty() && puts.empty() && !(has_keys && (deletes || has({"append"}))))
    return Place::other;
  if (has_keys) return Place::keyed;
  const auto may_name_key = [&](const Op& op) {
    if (op.is_nemesis() || op.type != OpType::invoke || op.value.is_nothing()) return false;
    return std::ranges::count(gets, op.f) > 0 ||
           ((op.value.is_list() || op.value.is_pair()) && std::ranges::count(puts, op.f) > 0);
  };
  return std::ranges::any_of(ops, may_name_key) ? Place::other : Place::single;
}

// Where things are added to what it is about, and nothing is put there, a get is of all of it: of a
// counter, or a set.
bool is_whole_read(const std::vector<Symbol>& functions) {
  const auto has = [&](std::initializer_list<std::string_view> begins) {
    const auto fits = [](Symbol f, auto begin) {
      return plain_letters(f.name()).starts_with(begin);
    };
    return std::ranges::find_first_of(functions, begins, fits) != functions.end();
  };
  return has({"inc", "dec", "add", "fetchadd", "fetchandadd", "sadd"}) &&
         !has({"put", "set", "write", "store", "cas", "take", "delete", "push", "append"});
}

// What else the functions of a history say of one of them.
struct FunctionsSeen {
  Place place = Place::other;
  bool reads_all = false;  // a get does
  const Ends* ends = nullptr;
  bool are_of_read_write_lock = false;
  bool releases_reads = false;  // by a name of its own
};

FunctionsSeen functions_seen(Place place, const std::vector<Symbol>& functions, bool has_keys) {
  FunctionsSeen found{.place = place, .reads_all = is_whole_read(functions)};
  std::vector<std::string> all;
  for (const Symbol function : functions) {
    all.push_back(plain_letters(function.name()));
    const std::string name = function_of_read_write_lock(all.back());
    found.are_of_read_write_lock = found.are_of_read_write_lock || name.ends_with("-read");
    found.releases_reads = found.releases_reads || name == "release-read";
  }
  // What is put into a map may be taken out of it, too.
  const auto has = [&](std::string_view name) {
    return std::ranges::count(all, name) > 0 && !(has_keys && name == "put");
  };
  const auto ends = std::ranges::find_if(
      kPutsAndTakes, [&](const Ends& of) { return has(of.put) && has(of.take); });
  if (ends != std::end(kPutsAndTakes)) found.ends = &*ends;
  return found;
}

std::string known_name(const std::string& name, const FunctionsSeen& seen) {
  const Place place = seen.place;
  const std::string letters = plain_letters(name);
  if (seen.ends != nullptr && letters == seen.ends->put) {
    return seen.ends->is_stack ? "push" : "enqueue";
  }
  if (seen.ends != nullptr && letters == seen.ends->take) {
    return seen.ends->is_stack ? "pop" : "dequeue";
  }
  if (std::string of_lock = function_of_read_write_lock(letters); !of_lock.empty()) return of_lock;
  if (seen.are_of_read_write_lock) {
    if (letters == "lock" || letters == "acquire") return "acquire-write";
    if (letters == "unlock" || letters == "release") {
      return seen.releases_reads ? "release-write" : "release";
    }
  }
  if (seen.reads_all && (letters == "get" || letters == "value")) return "read";
  const bool removes = letters == "remove" || letters == "erase";
  if (place == Place::keyed && !seen.reads_all && removes) return "delete";
  if (place == Place::keyed && letters == "set") return "put";
  if (place == Place::single && letters == "get") return "read";
  if (place == Place::single && (letters == "put" || letters == "set")) return "write";
  if (place == Place::keyed && !seen.reads_all && is_one_of(letters, {"read", "load"}))
    return "get";
  if (place == Place::keyed && is_one_of(letters, {"write", "store"})) return "put";
  for (const auto& [known, others] : kFunctionNames) {
    if (others.find(' ' + letters + ' ') != std::string_view::npos) return std::string(known);
  }
  const std::size_t begin = std::min(name.find_first_not_of(' '), name.size());
  std::string small = name.substr(begin, name.find_last_not_of(' ') + 1 - begin);
  boost::algorithm::to_lower(small);
  return small;
}

std::string_view way_in(const Value& value) {
  return value.is_text() ? way_of_lock(plain_letters(value.text())) : std::string_view();
}

}  // namespace

bool is_known_function(std::string_view name) {
  const std::string letters = plain_letters(name);
  const auto is_called = [&](const auto& names) {
    return names.first == letters || names.second.find(' ' + letters + ' ') != std::string::npos;
  };
  return formats::traits_of(letters) != formats::kChanges ||
         is_one_of(letters, {"put", "set", "append", "erase", "push", "transfer", "broadcast"}) ||
         std::ranges::any_of(kFunctionNames, is_called) ||
         std::ranges::count(kPutsAndTakes, letters, &Ends::put) > 0 ||
         (contains_any(letters, {"lock", "acquire", "release"}) &&
          !function_of_read_write_lock(letters).empty());
}

void take_given_names(History& ops, const Schema& given) {
  if (given.functions.empty()) return;
  for (Op& op : ops) {
    if (!op.is_nemesis()) op.f = Symbol::of(given.function(op.f.name()));
  }
}

void name_completions(History& ops) {
  boost::unordered_flat_map<Process, Symbol> open;
  for (Op& op : ops) {
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      open[op.process] = op.f;
    } else if (const auto invoked = open.find(op.process); op.f.empty() && invoked != open.end()) {
      op.f = invoked->second;
    }
  }
}

void take_ways_of_locks(RecordedHistory& history) {
  const Symbol acquire = Symbol::of("acquire");
  const Symbol release = Symbol::of("release");
  bool is_read = false;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    const std::string_view way = way_in(op.value);
    const bool takes = op.f == acquire || op.f.name() == "try-acquire";
    const bool fits =
        takes ? !way.empty() : op.f == release && (op.value.is_nothing() || !way.empty());
    if (!fits) return;
    is_read = is_read || way == "read";
  }
  boost::unordered_flat_map<Process, Symbol> open;
  for (Op& op : history.ops) {
    if (op.is_nemesis()) continue;
    const std::string_view way = way_in(op.value);
    if (op.type == OpType::invoke) {
      if (is_read && !way.empty()) op.f = Symbol::of(op.f.name() + '-' + std::string(way));
      open[op.process] = op.f;
    } else if (const auto invoked = open.find(op.process); invoked != open.end()) {
      op.f = invoked->second;
    }
    if (!way.empty()) op.value = Value();  // or it would be the owner
  }
  history.notes.emplace_back(
      "the values of acquire and release say whether it was to read or to write");
}

void take_known_names(RecordedHistory& history, std::vector<Symbol>& functions, bool has_keys) {
  const Place place = place_of_value(history.ops, functions, has_keys);
  const auto is_put = [](Symbol function) { return plain_letters(function.name()) == "put"; };
  const FunctionsSeen all = functions_seen(place, functions, has_keys);
  history.has_puts_without_key =
      place == Place::single && all.ends == nullptr && std::ranges::any_of(functions, is_put);
  boost::unordered_flat_map<std::uint16_t, Symbol> others;
  std::vector<FunctionName>& names = history.schema.functions;
  const std::vector<FunctionName> given = names;
  for (Symbol& function : functions) {
    const std::string known = known_name(function.name(), all);
    const bool is_given = std::ranges::count(given, function.name(), &FunctionName::known) > 0;
    if (known == function.name() || is_given) continue;
    if (known == "get") history.nil_read_unconstrained = false;
    names.push_back({known, function.name()});
    const std::uint16_t id = std::exchange(function, Symbol::of(known)).id();
    others.emplace(id, function);
  }
  if (others.empty()) return;
  for (Op& op : history.ops) {
    const auto other = others.find(op.f.id());
    if (!op.is_nemesis() && other != others.end()) op.f = other->second;
  }
}

}  // namespace faultline
