// Finds the values of earlier calls that an argument may take. Pure functions.
//
// Each value gets a guess of its odds: high if the description links the two, or if their names or
// forms agree, as in RESTler (Atlidakis and others, ICSE 2019); lower if they only share a schema
// or a collection in the path. The service's answers then correct the guess, by the field that the
// value came from and by the last write that has had it. If a call has only been refused, any value
// that the service has made up is tried.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/api/draw/memory.hpp"
#include "harness/api/names.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api {

// The place in the arguments that is being drawn.
struct Slot {
  std::string field;  // "put /body/items/*/id"
  std::string name = {};
  std::string parent = {};
  int depth = 0;
  bool is_in_text = false;
  const Json* example = nullptr;  // the part of an example that is followed here

  std::string path() const { return field.substr(field.find(' ') + 1); }
  Slot member(const std::string& key) const {
    const bool has_it = example != nullptr && example->is_object() && example->contains(key);
    return {field + pointer_step(key),           key, name, depth + 1, is_in_text,
            has_it ? &example->at(key) : nullptr};
  }
  Slot item(std::size_t i) const {
    const bool has_it = example != nullptr && example->is_array() && i < example->size();
    return {field + "/*", name, parent, depth + 1, is_in_text, has_it ? &example->at(i) : nullptr};
  }
  Slot deeper() const { return {field, name, parent, depth + 1, is_in_text, example}; }
};

struct Candidates {
  std::map<std::size_t, std::vector<const KnownValue*>> by_age;
  // They should seldom be taken: our own values have done better, or the last would be deleted.
  bool are_spared = false;
};

// Returns the values with the best odds, and by chance some with worse ones.
Candidates candidates_for(const Call& call, const Shape& shape, const Slot& slot,
                          const Memory& memory, Rng rng);

}  // namespace faultline::api
