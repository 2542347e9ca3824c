// outcomes: how operations ended, in the words of those who record them: "ok":false,
// "status":"timeout", "result":null. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

enum class Outcome : std::uint8_t {
  ok,
  fail,
  info,
  no,      // it was refused, or something went wrong
  failed,  // something went wrong; a lock or a cas was refused
  broken,  // something went wrong
  absent,  // there was nothing
  zero,    // a code: it was done, or nobody answered, if the others are codes of HTTP
  other    // no word for it
};

// ok, success, status, ...
bool is_outcome_name(std::string_view member);
// Returns the name that says what the field's values mean, if it may tell how an operation ended;
// otherwise an empty text.
std::string_view name_as_outcome(const Field& field);
// Says something only if it went wrong: timed_out, aborted? If not, it may have failed all the
// same.
bool is_flag_of_trouble(std::string_view member);
// Returns what a flag says by being true, if its name is a word for trouble: "indeterminate".
std::optional<Outcome> trouble_named(std::string_view flag);
// ok, success, ...: its value is true or false.
bool asks_yes_or_no(std::string_view member);
// Says it only of some functions what it seems to: granted, found?
bool says_it_of_some(std::string_view member);
// Returns the traits of the functions that such a flag answers, or 0 if any function may have it.
unsigned functions_of_flag(std::string_view flag);
bool says_found(std::string_view flag);
// What such a member says. Numbers are codes, as of HTTP, unless the name asks yes or no.
Outcome outcome_in(const Value& said, std::string_view member = {});

// Returns whether the word names the answer to the function: "Put" or "PutOk" for a put.
bool is_reply_to(Symbol f, std::string_view word);
// Returns what the name of a result's variant says.
Outcome outcome_of_tag(const Value& tag, Symbol f = {});

// Returns whether the text says that a value was not found: "nil", "no such key". "getaddrinfo
// ENOTFOUND" and "no leader: not found" are about the server.
bool tells_of_absence(std::string_view text);
// Returns whether the text looks like an id or a value, and not like words: "a8f3", "v1".
bool is_token(std::string_view text);

// What is known of a function by its name: bits.
enum FunctionTraits : unsigned {
  kOnlyReturns = 1,   // its value is what it returned; it is called without one
  kReturnsMore = 2,   // what it returned is judged, besides its value
  kReturnsToken = 4,  // so is that, unless it is true or false
  kChanges = 8,
  kMayRefuse = 16,  // if it says no, it did nothing
  kSwaps = 32,      // a cas, which has to say whether it did
  kGrants = 64,     // it asks for a lock
  kDeletes = 128
};
unsigned traits_of(std::string_view f);

// Does the same for a reader that meets the same few functions a million times. One thread.
class TraitsCache {
 public:
  unsigned of(Symbol f) {
    if (f.id() >= traits_.size()) traits_.resize(f.id() + 1U);
    unsigned& traits = traits_[f.id()];
    if (traits == 0) traits = traits_of(f.name());
    return traits;
  }

 private:
  std::vector<unsigned> traits_;  // by the id of the name
};

// Returns whether the model judges this result of the function beside its argument: the true of a
// contains, but not the new total of an add.
bool is_judged(Symbol f, unsigned traits, const Value& result);

// Does a text tell of an error, such as "ERR timeout", that is none of the words for outcomes?
std::optional<Outcome> error_told_in(std::string_view text);

// The type of an operation of which this is said; nothing: it may be one or the other.
std::optional<OpType> type_of(Outcome outcome, unsigned traits);

// The type of an operation that returned this error, if nothing else tells it: a time-out says
// enough. Nothing: it may be one or the other.
std::optional<OpType> type_of_error(const Value& error, unsigned traits);

}  // namespace faultline::formats
