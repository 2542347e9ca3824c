// Draws the arguments of a call from small pools of values, and from earlier calls. Pure functions.
#pragma once

#include "harness/api/draw/memory.hpp"
#include "harness/api/tested_api.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api {

enum class Optionals : std::uint8_t { none, some };
// With `large`, a third of the texts in fields such as `value` or `data` have some kilobytes.
enum class Payloads : std::uint8_t { small, large };

// The result may have references (call_op.hpp). `number` is that of the call in its run.
Json draw_arguments(const TestedApi& api, const Call& call, const Memory& memory, Rng& rng,
                    Optionals optionals, std::int64_t number = 0,
                    Payloads payloads = Payloads::small);

// Returns whether drawn arguments always have this field, such as "put /body/ttl", if they have the
// one above it.
bool is_always_sent(const TestedApi& api, const std::string& field);

}  // namespace faultline::api
