// SmallMachine: what is known about the calls of a history once all their states have been listed.
// A plain value.
#pragma once

#include <boost/container_hash/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <optional>
#include <vector>

#include "checkers/model.hpp"

namespace faultline {

struct SmallMachine {
  struct Behaviour {
    bool is_pure = false;
    std::optional<ValueEffect> effect;  // Either all calls have one, or none has.
  };
  boost::unordered_flat_map<Call, Behaviour, boost::hash<Call>> calls;
};

using StepFunction = std::function<std::optional<Value>(const Value& state, const Call& call)>;

// Tries every call in every state that the calls can reach. Returns nullopt if that takes more than
// `max_steps`, or if there are more than a few dozen states.
std::optional<SmallMachine> explore_machine(const Value& initial, const std::vector<Call>& calls,
                                            const StepFunction& step, std::size_t max_steps);

// Does what the model's step does, in any state that the calls can reach.
std::optional<Value> apply_effect(const ValueEffect& effect, const Value& state);

}  // namespace faultline
