// Parts: the fields of one record by their roles, found in one look at it. Operations and events
// have the same. One thread; the parts are valid as long as the record is.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/import/formats/edn.hpp"
#include "harness/import/operations/habits.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/operations/unused_fields.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

constexpr unsigned bit(Role role) {
  return 1U << static_cast<unsigned>(role);
}

struct Parts {
  // Returns the value of the field with this role, or null if that is missing or nil.
  const Edn* operator[](Role role) const { return values[static_cast<std::size_t>(role)]; }
  void set(Role role, const Edn* value) { values[static_cast<std::size_t>(role)] = value; }
  // Returns whether the record has such a field, even if it is nil.
  bool names(Role role) const { return (named & bit(role)) != 0; }

  std::array<const Edn*, static_cast<std::size_t>(Role::unknown)> values{};
  const Edn* record = nullptr;
  unsigned named = 0;             // a bit for each role
  bool has_unknown = false;       // a field without a role
  bool has_statements = false;    // fields in which EdnEncoder says something about all ops
  const Edn* repeated = nullptr;  // the name of a second field with the same role
  // The field that says in another word than a type how it ended; of several, the worst.
  Field* outcome_field = nullptr;
  const Edn* said = nullptr;
  Outcome outcome = Outcome::ok;
  std::string_view null_outcome;  // the name of a field such as "ok" that is null
  std::string_view doubtful_flag;  // it may tell of a failure, but was not taken so
  bool has_flags = false;          // take_flags() has some to look at
  bool is_flagged = false;         // one of them tells whether the operation succeeded
  bool has_flag_of_swap = false;   // one of them tells for certain whether a cas swapped
  bool is_given = false;          // the value is an argument, and not what came back
  bool is_absent = false;         // a read found nothing, whatever its value is
};

class PartFinder {
 public:
  // Fields with other roles than the `usable` ones are unknown. The schema must outlive it.
  PartFinder(const Schema& schema, std::vector<Role> usable);

  Parts parts_of(const Edn& map);
  // Counts a part of a field as an unused field, under a name such as "result.stale".
  void add_unused(const std::string& name, const Edn& value);
  // Does so for the members of the arguments that are neither the key nor the value.
  void add_unused_arguments(const Parts& parts, Symbol f, unsigned traits);
  // Takes the key and the value of an operation from its arguments: ["x", 4] or {"key":"x"}.
  void take_arguments(Parts& parts);
  // Takes the outcome from the flags of the last record, as far as they concern its function.
  void take_flags(const Habits& habits, Symbol f, unsigned traits, Parts& parts);
  // Returns the key, which is a list if several fields name the object.
  Value key_of(const Parts& parts, const Edn& map) const;
  // Makes {"old":1,"new":2} the value of a cas, unless it has one with two parts.
  void take_swap(const Edn& map, Value& value);
  // Returns the function under the name that the models know, or an empty text. A number or a
  // boolean names one only if the schema says which.
  std::string_view function_of(const Parts& parts);

  // Returns whether the outcome of any record was a code of HTTP.
  bool has_http_codes() const { return has_http_codes_; }
  // Returns a field and its word, if the field tells the outcome of some records and has a word in
  // others that is not known. Otherwise returns an empty text.
  std::string unclear_word() const;
  UnusedFields& unused() { return unused_; }
  const SeenFields& fields() const { return fields_; }

 private:
  // OutcomeName holds the outcomes that the name of a field implies.
  struct OutcomeName {
    std::string_view name;  // see name_as_outcome()
    Outcome if_true = Outcome::ok;
    Outcome if_false = Outcome::ok;
    unsigned functions = 0;  // the traits of the only ones that it concerns, or 0
    bool is_weak = false;    // see is_flag_of_trouble()
  };
  struct Flag {
    Field* field;
    const Edn* value;
    const OutcomeName* meaning;
  };

  const OutcomeName& outcome_name(const Field& field);
  void add_unused(const Field& field, const Edn& value);
  void see_other(Field& field, const Edn& value, Parts& parts);
  bool take_key_and_value(const Edn& arguments, Parts& parts) const;

  const Schema& schema_;
  std::vector<std::string> keys_;  // the names of such fields
  std::map<std::string_view, Edn> types_;  // by the file's word; see Schema::types
  SeenFields fields_;
  UnusedFields unused_;
  std::vector<Flag> flags_;  // of the last record
  std::map<const Field*, OutcomeName> outcome_names_;
  std::map<std::string, std::string, std::less<>> unclear_;  // of a state or code, the first word
  std::string function_;  // the last one that did not stand in the text as it is
  bool has_http_codes_ = false;
};

// Returns an argument, which some put into an object, {"value":4}, also within a list.
Value argument_in(const Edn& value, const Schema& schema);
// Returns whether this is what programs write where they have nothing to say: "", 0, false, [].
bool is_blank(const Edn* value);
// Returns whether a read returned something that is not blank, perhaps within an object.
bool shows_value(const Edn* result);
// Returns whether the record is such a read, or a contains with its result.
bool shows_answer(const Parts& parts, unsigned traits);
// Returns whether a member says so, as "ok":true does. A "timed_out":true beside it may only mean
// that an earlier attempt did.
bool claims_success(const Edn& map);
// Returns whether the record is one of the nemesis. Process -1 may also be a client, so it counts
// only in an info event, or with the name of a fault.
bool is_of_nemesis(const Parts& parts, std::string_view f);
// Returns a field as it is written: "success":false.
std::string as_field(std::string_view name, const Edn& value);
// Returns what stands there instead of what was expected, or an empty text if nothing does.
std::string found(const Edn* form);

// Returns the places of the best names for what a cas expects and for what it writes, such as "old"
// and "new". Returns nullopt if one of them is missing.
std::optional<std::pair<std::size_t, std::size_t>> parts_of_swap(
    const std::vector<std::string_view>& names);

}  // namespace faultline::formats
