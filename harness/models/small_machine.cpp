#include "harness/models/small_machine.hpp"

#include <algorithm>

namespace faultline {
namespace {

// The states that follow one call, in the order of the states.
using Followers = std::vector<std::optional<Value>>;

// The effect must agree with the followers in these states. It may say anything about others, since
// no linearization reaches them.
std::optional<ValueEffect> effect_of(const Call& call, const Value::List& states,
                                     const Followers& followers, bool is_pure) {
  ValueEffect effect;
  Value::List legal;
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (!followers[i]) {
      effect.excludes = states[i];
      continue;
    }
    legal.push_back(states[i]);
    if (is_pure) continue;
    if (effect.makes && effect.makes != followers[i]) return std::nullopt;
    effect.makes = followers[i];
  }
  if (legal.empty()) {
    // If a read returned what is no state, the counterexample can say that nothing made it.
    if (call.argument.is_nothing() && std::ranges::count(states, call.result) == 0)
      return ValueEffect{.needs = call.result, .excludes = {}, .makes = {}};
    effect.needs = effect.excludes = states.front();
  } else if (legal.size() == 1 && states.size() > 1) {
    effect.needs = legal.front();
    effect.excludes.reset();
  } else if (legal.size() + 1 < states.size()) {
    return std::nullopt;
  }
  return effect;
}

}  // namespace

std::optional<SmallMachine> explore_machine(const Value& initial, const std::vector<Call>& calls,
                                            const StepFunction& step, std::size_t max_steps) {
  constexpr std::size_t kMaxStates = 64;
  Value::List states{initial};
  std::vector<Followers> followers(calls.size());
  for (std::size_t state = 0; state < states.size(); ++state) {
    for (std::size_t call = 0; call < calls.size(); ++call) {
      if (states.size() > kMaxStates || states.size() * calls.size() > max_steps)
        return std::nullopt;
      const std::optional<Value> next = step(states[state], calls[call]);
      if (next && std::ranges::count(states, *next) == 0) states.push_back(*next);
      followers[call].push_back(next);
    }
  }
  SmallMachine machine;
  bool has_effects = true;
  for (std::size_t call = 0; call < calls.size(); ++call) {
    const auto stays = [](const auto& next, const Value& state) { return !next || *next == state; };
    SmallMachine::Behaviour& behaviour = machine.calls[calls[call]];
    behaviour.is_pure = std::ranges::equal(followers[call], states, stays);
    behaviour.effect = effect_of(calls[call], states, followers[call], behaviour.is_pure);
    has_effects = has_effects && behaviour.effect;
  }
  for (auto& [call, behaviour] : machine.calls) {
    if (!has_effects) behaviour.effect.reset();
  }
  return machine;
}

std::optional<Value> apply_effect(const ValueEffect& effect, const Value& state) {
  if ((effect.needs && *effect.needs != state) || effect.excludes == state) return std::nullopt;
  return effect.makes.value_or(state);
}

}  // namespace faultline
