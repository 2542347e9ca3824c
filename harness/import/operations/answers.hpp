// Takes the result of an operation out of the object that a program has put around it: {"Ok":4},
// {"type":"timeout"}, {"found":true,"value":4}. Pure functions.
#pragma once

#include "harness/import/operations/habits.hpp"
#include "harness/import/operations/parts.hpp"

namespace faultline::formats {

struct Answer {
  Value value = {};
  std::optional<Outcome> trouble = {};  // is set if the result says that there is no value
  Symbol tag = {};                      // the name of the variant, or the error
  bool is_unclear = false;              // the tag may mean anything
  std::string_view doubtful_flag = {};  // may mean that nobody knows
  std::vector<const Edn*> unused = {};  // the names of the other members; each precedes its value
};

// Asked holds the facts about an operation that are needed to read its result.
struct Asked {
  Symbol f;
  unsigned traits = 0;
  const Schema& schema;
  const Habits& habits;
  bool has_documents = false;  // Objects are written, so a "status" may be a part of a result.
};

Answer answer_in(const Edn& result, const Asked& asked);

// Returns whether the result of a cas is a value, and says nothing about its outcome. Without a
// flag that says so, 0 and 1 may count the swaps.
bool is_state_of_swap(const Edn& result, const Parts& parts, unsigned traits);

// Returns whether programs write this error when there is none: "", "OK", or Go's <nil>.
bool is_no_error(const Value& error);

}  // namespace faultline::formats
