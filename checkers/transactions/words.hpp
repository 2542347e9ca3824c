// What anomalies are in words: which transactions, and for each step what proves it. Pure
// functions.
#pragma once

#include <string>

#include "checkers/labels.hpp"
#include "checkers/transactions/analysis.hpp"
#include "checkers/transactions/anomalies.hpp"
#include "harness/core/evidence.hpp"
#include "harness/core/transactions.hpp"

namespace faultline::transactions {

// With names as in the file, and long lists by their ends.
std::string describe(const Transactions& history, const Transactions::Transaction& transaction);

TransactionAnomaly explain(const Transactions& history, const Analysis& analysis,
                           const Anomaly& anomaly);

// Returns a drawing of when the anomaly's transactions ran, with their nodes and the faults of that
// time. It is empty if the history has no times.
std::string draw_in_time(const History& ops, const TransactionAnomaly& anomaly,
                         const Labels& labels);

// What there is to know of one that is no cycle, and what each kind of cycle is.
std::string meaning_of(Fault fault);

}  // namespace faultline::transactions
