// Growth: the guess that a model's state is a text or a list that some functions add to, that
// others replace, and that reads return. A search can then head for what the next read has seen. A
// wrong guess may hide the right order, so only an order that it finds counts.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <vector>

#include "harness/models/own_model.hpp"

namespace faultline {

class Growth {
 public:
  // Tries one call of each function in two states. Returns nullopt if none makes the state grow.
  static std::optional<Growth> guess(OwnModel& model, const Value& initial,
                                     const std::vector<Call>& calls);

  // These three are those of a Model.
  bool is_pure(const Call& call) const { return seen_.contains(call); }
  std::optional<ValueEffect> value_effect(const Call& call) const;
  std::optional<std::size_t> distance(const Value& state, const Call& read) const;

 private:
  using ByCall = boost::unordered_flat_map<Call, Value, boost::hash<Call>>;
  ByCall seen_;  // The reads have seen this text or list, or else nothing.
  ByCall made_;  // These calls replace any state by this one.
};

}  // namespace faultline
