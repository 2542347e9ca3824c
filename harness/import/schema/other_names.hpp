// other_names: what people call the parts of an op, besides the names known here. Pure functions;
// any thread.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/store/schema.hpp"

namespace faultline {

// The functions with which alone a name means that: {"f":"read","n":17} may be the 17th operation.
enum class Beside : std::uint8_t { all, reads, amounts, locks };

struct OtherName {
  std::string letters;  // small ones, without '_' and '-'
  Beside beside = Beside::all;
  bool is_number = false;
};

struct OtherNames {
  Role role;
  std::vector<OtherName> others;  // the best first
};

// The first entry is that of the process, and the last one that of the result.
const std::vector<OtherNames>& other_names();

// The names of the function, the best first. The last ones have other uses, too.
inline constexpr std::string_view kNamesOfFunction[] = {
    "f",       "op",     "operation", "function",      "func",          "method", "optype",
    "opname",  "opkind", "opcode",    "operationtype", "operationname", "fn",     "action",
    "command", "cmd",    "verb",      "type",          "kind"};

// The names that the time and the result of an event may have in EDN, too; the best first.
inline constexpr std::string_view kTimesOfEvents[] = {"time_ns", "time-ns",    "timestamp",
                                                      "ts",      "@timestamp", "at"};
inline constexpr std::string_view kResultsOfEvents[] = {
    "ret", "returned", "output", "out", "response", "returns", "got", "reply", "answer"};

// The name of the field that says from which file of a folder a record is.
inline constexpr std::string_view kClientFile = "client-file";

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> all);
bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts);
// Is this function one of those?
bool is_one_of(Beside functions, std::string_view function);

// An op is recognized in a notation that others have uses for, too, by a name of its function, and
// by one of who did it, when, or with what. Names that the user gave count as well.
bool is_name_of_function(std::string_view name, const Schema& given);
bool is_name_beside_function(std::string_view name, const Schema& given);

// Returns the last part of a name with dots.
inline std::string_view own_name(std::string_view path) {
  return path.substr(path.rfind('.') + 1);
}
// Returns whether a member with this name says which variant of an enum its object is.
bool is_tag_name(std::string_view name);
bool is_error_name(std::string_view name);

// What the name of a field without a role says about it.
enum class Meaning : std::uint8_t {
  other,
  incidental,  // where or at which attempt something happened: node, retry_count, latency_ms
  place,       // only its last word is incidental or a position: current_term, commit_index
  span,        // it has a unit of time: poll-ms; that of a change may be an expiry
  moment,      // logged_at; if only writes have it, the store may order them by it
  id,          // of a record, unless it repeats
  remark,      // a text for people
  version,     // that the store reported, unless its values show that it is a condition
  condition,   // or an expiry; it counts even if it is the same in all records
};
// `f` is the function of an operation that has the field.
Meaning meaning_of_name(std::string_view name, Symbol f = {});
bool names_transactions(std::string_view name);

// "read" or "write" for the way in which a lock was taken, in small letters; empty if it is none.
std::string_view way_of_lock(std::string_view letters);

}  // namespace faultline
