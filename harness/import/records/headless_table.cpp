#include "harness/import/records/headless_table.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/records/table_cells.hpp"
#include "harness/import/times/time_literal.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

using Row = std::vector<std::string>;

std::vector<Row> first_rows(std::string_view text, char separator) {
  constexpr std::size_t kMost = 200;
  std::vector<Row> rows;
  formats::Rows all(text.substr(0, text.rfind('\n') + 1), separator);
  for (formats::Cells cells; rows.size() < kMost && all.next(cells);) {
    if (cells.size() > 1 || !cells[0].empty()) rows.emplace_back(cells.begin(), cells.end());
  }
  return rows;
}

template <class Is>
bool is_column(const std::vector<Row>& rows, std::size_t column, const Is& is) {
  return std::ranges::all_of(rows, [&](const Row& row) { return is(row[column]); });
}

bool names_function(std::string_view cell) {
  constexpr std::string_view kFunctions[] = {
      "read",    "write",   "cas",      "get",       "put",       "set",     "add",  "remove",
      "enqueue", "dequeue", "push",     "pop",       "acquire",   "release", "lock", "unlock",
      "delete",  "append",  "contains", "increment", "decrement", "inc",     "dec"};
  // Logs of Jepsen have :read.
  return !cell.starts_with(':') && std::ranges::count(kFunctions, formats::letters_of(cell)) > 0;
}

bool is_type(std::string_view cell) {
  return formats::outcome_in(Value(cell)) != formats::Outcome::other;
}

std::optional<formats::ToldTime> time_of_cell(std::string_view cell) {
  StampReader stamps;
  return formats::told_time({formats::Edn::Kind::text, cell, {}}, stamps);
}

// Each return is not before its call, and they are no few small numbers, as values may be.
bool are_times(const std::vector<Row>& rows, std::size_t call) {
  constexpr std::int64_t kSmall = 1000;
  bool varies = false;
  for (const Row& row : rows) {
    const auto begin = time_of_cell(row[call]);
    const auto end = time_of_cell(row[call + 1]);
    if (!begin || (!end && !row[call + 1].empty())) return false;
    if (end && (end->units < begin->units || end->units < kSmall)) return false;
    varies = varies || row[call] != rows.front()[call];
  }
  return varies;
}

// Only as most write it: process, function, key, value, call, return, type, of which the key and
// the type may be missing.
std::vector<std::string> columns_of(const std::vector<Row>& rows) {
  const std::size_t columns = rows.front().size();
  constexpr std::size_t kFunction = 1;
  const bool has_type = is_column(rows, columns - 1, is_type);
  const std::size_t call = columns - (has_type ? 3 : 2);
  if (call != kFunction + 2 && call != kFunction + 3) return {};
  if (!are_times(rows, call)) return {};
  const bool has_key = call == kFunction + 3;
  const auto is_name = [](std::string_view cell) {
    return !cell.empty() && !time_of_cell(cell) && cell != "null" && cell != "nil";
  };
  if (has_key && !is_column(rows, kFunction + 1, is_name)) return {};
  std::vector<std::string> names{"process", "f", "value", "call", "return"};
  if (has_key) names.insert(names.begin() + kFunction + 1, "key");
  if (has_type) names.emplace_back("type");
  return names;
}

}  // namespace

std::optional<HeadlessTable> headless_table(std::string_view text) {
  constexpr std::size_t kFewest = 4;
  constexpr std::size_t kLookAt = 1 << 16;
  for (const char separator : {',', ';', '\t'}) {
    const std::vector<Row> rows = first_rows(text.substr(0, kLookAt), separator);
    if (rows.size() < 2 || rows.front().size() < kFewest) continue;
    const auto is_alike = [&](const Row& row) { return row.size() == rows.front().size(); };
    if (!std::ranges::all_of(rows, is_alike)) continue;
    for (std::size_t column = 0; column < rows.front().size(); ++column) {
      if (!is_column(rows, column, names_function)) continue;
      return column == 1 ? HeadlessTable{columns_of(rows)} : HeadlessTable{};
    }
  }
  return std::nullopt;
}

}  // namespace faultline
