// What is wrong with a few transactions as an SVG image that needs no other file, for light and
// dark screens and for paper: each transaction a box, and between them why it came before the next
// one. Pure functions.
#pragma once

#include <string>

#include "harness/core/evidence.hpp"
#include "harness/report/operation_table.hpp"

namespace faultline {

// Boxes are <g class="op" data-op="ROW">, the row being that of the operation in `table`.
std::string transaction_svg(const TransactionAnomaly& anomaly, const OperationTable& table);

// Returns the same as a part of report.html, where the browser wraps the texts to the window.
std::string transaction_html(const TransactionAnomaly& anomaly, const OperationTable& table);

}  // namespace faultline
