// Reads histories of transactions as they are written by Jepsen and Elle, in EDN or JSON, an op a
// map, straight into numbers: millions of them, whose lists as ops would take gigabytes. What is
// written in any other way is left to history_reader.hpp. Any thread.
#pragma once

#include <optional>
#include <string_view>

#include "harness/core/transactions.hpp"
#include "harness/store/source.hpp"

namespace faultline {

struct ReadTransactions {
  Transactions history;
  std::string_view format;  // as RecordedHistory::format
};

// Returns nullopt, which is not an error, if the history is of another kind or less plain.
std::optional<ReadTransactions> read_transactions(const Source& source);

// Returns whether the first op has a time or an index. Else it has to be found out whether the
// lines are in the order in which things happened, for which ops are needed.
bool tells_order(std::string_view text);

}  // namespace faultline
