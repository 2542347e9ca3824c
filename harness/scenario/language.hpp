// The words of scenarios: the table of verbs, the roles, and numbers that the seed decides. Pure
// functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/rng.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::scenario {

struct VerbForm {
  enum class Kind : std::uint8_t {
    group,      // It has steps of its own.
    control,    // `name`, `await` and `expect`
    operation,  // Clients carry it out.
    fault,      // The nemesis tries it once.
    action,     // An operator tries it until it works.
    heal
  };
  std::string_view name;
  Kind kind = Kind::operation;
  // The first field takes a value that follows the verb directly. A "!" marks required fields.
  std::string_view fields;
  std::string_view nemesis = {};
  Symbol function = {};            // of that nemesis
  std::string_view change = {};    // of the members
  std::optional<Harm> heals = {};  // It ends only the faults that have left a node so.

  std::string main_field() const;
  std::vector<std::string> field_names() const;
};

std::span<const VerbForm> verbs();
// A word that is not in the table is a function of the workload. Its VerbForm has no name.
const VerbForm& verb_of(const Step& step);

// `await` has exactly one of these fields.
inline constexpr std::string_view kConditions =
    "time leader new-leader ready caught-up snapshot log writes message";
// These fields choose among the messages of a kind.
inline constexpr std::string_view kMessageFields = "term index answer";
inline constexpr std::string_view kRoles = "leader follower followers any all others latest";
// The sequel of a trap has these, too.
inline constexpr std::string_view kRolesOfSequel = "struck ahead";
// These are not reserved, since older files may use them as names.
inline constexpr std::string_view kRolesByFaults = "up earliest needed";

// Splits at blanks and commas.
std::vector<std::string> words_of(std::string_view text);
bool is_among(std::string_view word, std::string_view words);
// Returns the kind of fault that a step `nemesis` lets the seed draw, or an empty text.
std::string drawn_kind_of(const Step& step);
// Words are separated by blanks, "=" and ">" here, as in the values of faults.
std::string with_words_replaced(const std::string& text,
                                const std::function<std::string(const std::string&)>& replace);
// Returns whether the field's value names nodes.
bool names_nodes(const Step& step, const Field& field);
// Returns whether the step names one of these roles.
bool mentions(const Step& step, std::string_view roles);
// Returns whether a step is `compare: twin`.
bool has_twin(const Scenario& scenario);
// Returns whether the file asks for the workload `api`.
bool is_of_api(const Scenario& file);
// Returns false if the step has `wait: off`.
bool waits_for_outcome(const Step& step);
// Returns "did you mean 'x'?", or else a list of the words.
std::string suggestion(std::string_view word, const std::vector<std::string>& words);

struct Range {
  std::int64_t min = 0;
  std::int64_t max = 0;

  std::int64_t draw(Rng& rng) const { return rng.between(min, max); }
};
inline constexpr std::int64_t kMaxCount = 100'000;

// Reads "3" or "2..5". These return nullopt if the value is anything else, or too large.
std::optional<Range> count_in(const Value& value);
// Reads the same without that limit.
std::optional<Range> numbers_in(const Value& value);
// Reads "300ms", "1m30s" or "1s..2s", up to an hour.
std::optional<Range> time_in(const Value& value);
// Reads "elections <= 2", and returns the numbers that meet it.
std::optional<Range> elections_in(const Value& value);

}  // namespace faultline::scenario
