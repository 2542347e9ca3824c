// What most often explains an impossible observation: it is not the object that is wrong, but what
// was recorded of it. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "checkers/linearizability/object_history.hpp"
#include "harness/core/counterexample_view.hpp"
#include "harness/core/evidence.hpp"

namespace faultline {

// Of an op of `object`, which was read from `history`: the value that it saw was that of an op
// recorded as failed, or nothing in the history had made it. Nothing if it was made by others, or
// if the model does not tell what its calls see and make.
std::optional<CounterexampleView::Cause> find_likely_cause(const History& history, const Value& key,
                                                           const ObjectHistory& object,
                                                           const Model& model, std::uint32_t op);

// A core keeps every update of an object that is read as a whole, such as a set or a counter, and
// so may be too long to be drawn. For such a core, this names the latest acknowledged update
// without which it would be linearizable. One of several equal updates is never named. Returns
// nullopt if none is found with little effort.
std::optional<CounterexampleView::Cause> find_lost_update(const History& history,
                                                          const ObjectHistory& object,
                                                          const Model& model, const Core& core);

// Returns the write whose value the op `read` saw, or the latest one if it may have been several.
// Only a write that was acknowledged before the event `end` counts. Returns nullopt if there is
// none, or if `read` is not a completed read of a single value.
std::optional<std::uint32_t> write_seen_by(const ObjectHistory& object, const Model& model,
                                           std::uint32_t read, std::uint32_t end);

// The value that a call returned, or expected: of a collection the item that it found.
std::optional<Value> value_seen(const Model& model, const Call& call);
// The value that it makes: of a collection the item that it adds.
std::optional<Value> value_made(const Model& model, const Call& call);

// Returns the op of the object that gave the last answer in a core, which must not be empty. A
// guided search may be stuck long before the wrong answer, so the core knows better.
std::uint32_t last_answer_in(const ObjectHistory& object, const Model& model, const Core& core);

// Says what is left of the answers in a small core that the model has loosened, since that may be
// hard to see in a long answer. Returns nullopt if all are as they were recorded.
std::optional<CounterexampleView::Cause> tell_loosened(const History& history,
                                                       const ObjectHistory& object,
                                                       const Model& model, const Core& core);

}  // namespace faultline
