// Scenario: a test as ordered steps, which name nodes by their roles and wait for the cluster.
// docs/reference/scenario-files.md explains the steps, and language.hpp has their table. Plain
// values.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/value.hpp"
#include "harness/scenario/verb.hpp"

namespace faultline::scenario {

// A place in the file. Both numbers count from 1.
struct Position {
  std::size_t line = 0;
  std::size_t column = 0;
};

struct Field {
  std::string name;
  Value value = {};
  Position position = {};
};

struct Step {
  Verb verb;
  std::vector<Field> fields = {};  // `kill: leader` has the one field "nodes".
  std::vector<Step> steps = {};
  Position position = {};

  const Field* find(std::string_view field) const;  // Returns null if there is none.
  bool has(std::string_view field) const { return find(field) != nullptr; }
  // Returns `standard` if the field is missing or has no value.
  Value get(std::string_view field, const Value& standard = {}) const;
};

struct Scenario {
  std::string about = {};
  std::vector<std::string> needs = {};  // The target must promise to survive these.
  int runs = 1;                         // A test tries so many seeds.
  std::vector<Field> options = {};      // of `test`, without their dashes; each is a list of texts
  std::vector<Step> steps = {};
  Position position_of_needs = {};
  bool is_lenient = false;  // A step that cannot be carried out is skipped.
  std::vector<std::string> situations = {};  // The steps are meant to reach these.

  // A plan holds a scenario in this form.
  Scenario without_options() const {
    return {.about = about,
            .needs = needs,
            .steps = steps,
            .is_lenient = is_lenient,
            .situations = situations};
  }
};

// Returns all steps, also the nested ones, in the order of the file.
std::vector<const Step*> all_steps(const std::vector<Step>& steps);

// Returns a text or a number as it was written, and the items of a list with blanks between them.
std::string plain_text(const Value& value);
// Returns the step without its nested steps, as in "read: {via: old}".
std::string to_string(const Step& step);
// Returns a file from which the reader makes the same scenario.
std::string to_yaml(const Scenario& scenario);
// Returns "LINE:COLUMN: what".
Error mistake_at(Position position, std::string_view what);

}  // namespace faultline::scenario
