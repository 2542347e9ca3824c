// Describes an answer that no order of the calls explains. Pure function.
#pragma once

#include "harness/api/twin/order_search.hpp"
#include "harness/core/twin_outcome.hpp"

namespace faultline::api {

// The twins have begun with the call `first`. It sets the fields of `outcome` that are about a
// finding.
void describe_finding(const std::vector<RecordedCall>& calls, std::size_t first,
                      const WrongAnswer& wrong, int nodes_with_clients, TwinOutcome& outcome);

}  // namespace faultline::api
