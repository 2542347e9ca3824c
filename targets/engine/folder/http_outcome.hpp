// What an HTTP answer, or none, says about an op: ok, fail or info, by the rule in op.hpp and the
// description's lists of statuses. Nothing that may have happened is a fail. A pure function.
#pragma once

#include <optional>
#include <string_view>

#include "harness/core/op.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/folder/http_steps.hpp"
#include "targets/engine/http_connection.hpp"

namespace faultline::folder {

// The completion of `op`, which works on an `object` of that kind.
Op outcome(const Op& op, std::string_view object, const HttpCall& call, const HttpAnswer& answer);

// Puts the values that the first request takes from its answer into `taken`. Returns the error with
// which the operation fails if the answer is none that has them.
std::optional<Symbol> take_values(const FirstRequest& first, const HttpAnswer& answer,
                                  TakenValues& taken);

}  // namespace faultline::folder
