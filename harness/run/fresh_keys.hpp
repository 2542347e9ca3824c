// Keys that nobody has used: for clusters that were there before the run, and keep what earlier
// runs have written.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/core/client.hpp"

namespace faultline {

// By the time of day: later runs have larger ones, whatever keys this one uses.
std::int64_t first_fresh_key();

// Returns the key of the operation, or the keys within its transaction.
std::vector<Value> keys_named_by(const Op& op);

// Returns the operation with `by` added to each of those keys.
Op with_shifted_keys(Op op, std::int64_t by);

// A client that is asked for key 1 asks for `first` + 1; in the history it is key 1. Also the keys
// within transactions. What has no key, such as the accounts of a bank, is as it was left.
std::unique_ptr<Client> with_fresh_keys(std::unique_ptr<Client> client, std::int64_t first);

}  // namespace faultline
