// judge: does a history of transactions keep what an isolation level promises? With the level that
// still holds, what is wrong in words, and evidence. Any thread.
#pragma once

#include <memory>
#include <string_view>

#include "checkers/linearizability/decide.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/core/checker.hpp"
#include "harness/core/transactions.hpp"

namespace faultline::transactions {

// "list-append", "rw-register": also the models' names in evidence.
std::string_view name_of(Transactions::Object object);

// Invalid: an anomaly shows that the level was not kept, or no schedule of the transactions does.
// Valid: nothing speaks against it, and if reads do not tell the order of all writes, a schedule
// was found. Unknown: there was nothing to judge by, or a limit was reached; the reason says what.
// Facts: object, transactions, level, holds (the strongest levels that were found to hold),
// ruled_out (the weakest), undecided, anomalies (each with how many there are), failing_op. Text:
// the worst anomaly that the level forbids, and in detail the others. Findings have no times.
// With the `ops` that `history` was encoded from, the text has the anomaly's times and faults, too.
Report judge(const Transactions& history, const Level& level, const Limits& limits = {},
             const Watch& watch = {}, const History* ops = nullptr);

// The same of ops (encode.hpp).
std::unique_ptr<Checker> make_transactions(const Level& level);

}  // namespace faultline::transactions
