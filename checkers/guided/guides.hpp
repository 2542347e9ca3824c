// These are the functions Model::guide and Model::loosen of the built-in models. Each file has the
// arguments for its rules. Any thread may call them.
#pragma once

#include "checkers/model.hpp"

namespace faultline::guided {

using TimedCalls = std::vector<TimedCall>;
using Loosened = std::optional<std::vector<Call>>;

// These return whether the model has such a function that can be trusted. A copy of a built-in
// model with another `step` or `prepare` still has the functions of the original, which would judge
// it by the original's rules.
bool can_guide(const Model& model);
bool can_loosen(const Model& model);

std::unique_ptr<Guide> guide_registers(const ObjectHistory& object, const Model& model);
Loosened loosen_registers(const Value& initial, const TimedCalls& ops);

std::unique_ptr<Guide> guide_lossy_register(const ObjectHistory& object, const Model& model);
Loosened loosen_lossy_register(const Value& initial, const TimedCalls& ops);

// The argument of a loosened read lists the elements of which it says nothing.
std::unique_ptr<Guide> guide_set(const ObjectHistory& object, const Model& model);
Loosened loosen_set(const Value& initial, const TimedCalls& ops);

std::unique_ptr<Guide> guide_text(const ObjectHistory& object, const Model& model);
Loosened loosen_text(const Value& initial, const TimedCalls& ops);

std::unique_ptr<Guide> guide_deliveries(const ObjectHistory& object, const Model& model);
Loosened loosen_deliveries(const Value& initial, const TimedCalls& ops);

// A loosened call has this function if operations that are left out may have changed the state
// right before it.
inline const Symbol kAfterOthers = Symbol::of("after-others");

// The argument of kAfterOthers is [least most amount]. The others added between `least` and `most`,
// the total was then the call's result, and the call added `amount`.
std::unique_ptr<Guide> guide_counter(const ObjectHistory& object, const Model& model);
Loosened loosen_counter(const Value& initial, const TimedCalls& ops);

// The argument of kAfterOthers is the [version value] that the call found, where nil stands for any
// value, and its result is the state after it. The others may have raised a lower version to that.
std::unique_ptr<Guide> guide_versions(const ObjectHistory& object, const Model& model);
Loosened loosen_versions(const Value& initial, const TimedCalls& ops);

// These are for locks and semaphores, whose `step` passes kAfterOthers to the last function.
std::unique_ptr<Guide> guide_tokens(const ObjectHistory& object, const Model& model);
Loosened loosen_owned_lock(const Value& initial, const TimedCalls& ops);
Loosened loosen_permits(const Value& initial, const TimedCalls& ops);
std::optional<Value> step_after_releases(Value state, const Call& call, decltype(Model::step) step);

// Returns a call that is legal in every state, and changes none.
inline Call unanswered(Symbol read = f::kRead) {
  return {read, {}, {}, Outcome::unknown};
}

}  // namespace faultline::guided
