// StatedOperations: those of a workload that a user states in a file, with how their values
// are drawn. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/symbol.hpp"
#include "harness/core/value.hpp"

namespace faultline {

// How a value is drawn: `kind` says which of the other members counts.
struct DrawnValue {
  enum class Kind { constant, range, choice, unique, list, object };
  Kind kind = Kind::constant;
  Value constant = {};
  std::int64_t from = 0;  // of a range, both ends included
  std::int64_t to = 0;
  std::vector<DrawnValue> parts = {};  // of a choice, a list or an object
  // Makes an object of its members' values. It is given, since this folder knows no JSON.
  std::function<Value(const Value::List&)> as_object = {};

  // `next_unique` counts the numbers that were given out: no two of a run are the same.
  Value draw(Rng& rng, std::int64_t& next_unique) const;
};

struct StatedOperations {
  struct Operation {
    Symbol f;
    std::uint32_t weight = 1;  // how often it is chosen, relative to the others
    DrawnValue value = {};
  };
  std::vector<Operation> operations;
  std::vector<Symbol>
      last;  // what a client asks for when all is healed, in this order, until it is ok

  // Each function once, in the order of the table.
  std::vector<Symbol> functions() const;
};

}  // namespace faultline
