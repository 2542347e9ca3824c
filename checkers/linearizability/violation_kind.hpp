// Names the kind of a violation of linearizability (checkers/kinds.hpp). The kinds are coarse, so
// that one bug mostly has one kind, in a long history and in a shrunk one. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/linearizability/decide.hpp"
#include "harness/core/evidence.hpp"

namespace faultline {

// `decision` must say that `object` is invalid. `core` is its core, if one was found.
//
// A register has no lost-write: once the next write has come, nothing tells a write that was lost
// from one that a single read missed. Both are a stale-read.
std::string_view violation_kind(const ObjectHistory& object, const Model& model,
                                const Decision& decision, const std::optional<Core>& core);

}  // namespace faultline
