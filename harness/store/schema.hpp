// Schema: says once for a whole file which field has which role, what its times count, and which
// conventions its values follow. The user gives a part of it with options, the readers guess the
// rest, and `check` prints the whole as those options again. Plain values; any thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// The meanings that a field can have; docs/reference/recording.md describes them.
enum class Role : std::uint8_t {
  f,
  process,
  key,
  value,
  args,
  expected,
  replacement,  // "new"
  result,
  type,
  outcome,
  error,
  call,
  end,  // "return"
  duration,
  time,
  index,
  id,       // the call and the return of an operation have the same one
  ignored,  // it is known to say nothing
  unknown,  // it is not used, but may say something
};

// Returns the name of the role in options, which is also the usual name of its field.
std::string_view name_of(Role role);

struct Field {
  std::string name;
  Role role = Role::unknown;

  friend bool operator==(const Field&, const Field&) = default;
};

// Says whether a read of nil found nothing, or says nothing, as in Jepsen.
enum class NilReads : std::uint8_t { absent, ignored };

// Says which value a write wrote if it completed with another one than it was invoked with.
enum class WrittenValue : std::uint8_t { invoked, completed };

// Says whether the values of operations are [key value], or are taken as they are.
enum class Keys : std::uint8_t { in_values, in_fields };

// Says what the results of increments, writes and deletes tell: the state before or after them.
enum class Returned : std::uint8_t { before, after, ignored };

// Says what a word such as "ok":false means, which may be an answer or say that nobody knows.
enum class UnclearEnds : std::uint8_t { info, answer };

// Says that the values of operations are not for the usual models: they stay as they were recorded,
// for a user's model, or are of puts that name a version.
enum class Operations : std::uint8_t { literal, versioned };

// The name that a file has for a function of the models, or for a type of events.
struct FunctionName {
  std::string known;
  std::string name;

  friend bool operator==(const FunctionName&, const FunctionName&) = default;
};

struct Schema {
  // Several fields may have one role. Several keys name the object together.
  std::vector<Field> fields = {};
  // The names of the columns of a table that has no header.
  std::vector<std::string> columns = {};
  // The unit of all times that are numbers; or that of calls, and that of returns or durations.
  std::vector<Duration> time_units = {};
  std::optional<NilReads> nil_reads = {};
  std::optional<WrittenValue> written_value = {};
  std::optional<Keys> keys = {};
  std::vector<FunctionName> functions = {};
  std::optional<Returned> returned = {};
  std::optional<UnclearEnds> unclear_ends = {};
  // The file's words for the types invoke, return, ok, fail and info.
  std::vector<FunctionName> types = {};
  std::optional<Operations> operations = {};

  // Returns the role of a field. A field that is not listed has the role that it is named after,
  // such as "key", unless another field has that role: then it is ignored.
  Role role_of(std::string_view name) const;
  // Returns whether `name` is the role's own name, or that of a field with the role.
  bool is_name_of(Role role, std::string_view name) const;
  bool has(Role role) const { return !first(role).empty(); }
  // Returns the name of the first field with the role, or an empty text.
  std::string_view first(Role role) const;
  std::vector<std::string> names(Role role) const;
  // Returns the name under which the models know a function of the file.
  std::string_view function(std::string_view name) const;
  // Does the same for a word in the field with the role `type`.
  std::string_view type(std::string_view word) const;
  // Returns a copy in which the field has this role.
  Schema with(std::string_view name, Role role) const;

  // Returns whether a record is a whole operation with both of its times, and not one event.
  bool is_of_operations() const;
  // Returns whether every field has the name of its role, and every function its own.
  bool is_plain() const;

  friend bool operator==(const Schema&, const Schema&) = default;
};

// The options that state a schema, each with its value: {"--field", "f=op,key=account"}.
using SchemaOptions = std::vector<std::pair<std::string, std::string>>;

// The error names the option, and says what it takes.
Result<Schema> schema_of(const SchemaOptions& options);
// Returns options for which schema_of() gives the same schema, without its unknown fields.
SchemaOptions options_of(const Schema& schema);
// Returns these options as they are typed in a shell.
std::string typed_options(const Schema& schema);
// Returns the options, and behind them the fields that were not used; empty if there is neither.
std::string description_of(const Schema& schema);

// Returns a sentence on the first part of `given` that reading a file made no use of, as the schema
// `used` shows; empty if there is none.
std::string misfit_of(const Schema& given, const Schema& used);

// The fields that a reader has met, with the roles that it used them in. One thread.
class SeenFields {
 public:
  // The reader knows only the roles `usable`; other fields are unknown to it.
  SeenFields(const Schema& schema, std::vector<Role> usable)
      : schema_(schema), usable_(std::move(usable)) {}

  // Returns the field, whose role the reader may change. The reference stays valid.
  Field& see(std::string_view name) {
    // Most records have the same fields in the same order.
    if (next_ == order_.size()) next_ = 0;
    return next_ < order_.size() && order_[next_]->name == name ? *order_[next_++] : find(name);
  }

  const std::deque<Field>& all() const { return fields_; }

 private:
  Field& find(std::string_view name);

  const Schema& schema_;
  std::vector<Role> usable_;
  std::deque<Field> fields_;
  std::vector<Field*> order_;
  std::size_t next_ = 0;
  Field surplus_{"", Role::ignored};  // stands for all unknown fields beyond the first hundred
};

}  // namespace faultline
