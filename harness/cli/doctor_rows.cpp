#include "harness/cli/doctor_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/standard_output.hpp"
#include "harness/doctor/protocol_findings.hpp"

namespace faultline::cli {
namespace {

void print_row(const local::Finding& row, std::size_t width) {
  width = std::max(width, row.name.size());
  fmt::print("  {:<{}} {:<3}  {}\n", row.name, width, row.works ? "yes" : "no", row.detail);
  if (!row.works) fmt::print("  {:<{}}      -> {}\n", "", width, row.remedy);
}

}  // namespace

void print_rows(const std::string& title, const std::vector<local::Finding>& rows) {
  std::size_t width = 12;
  for (const local::Finding& row : rows) width = std::max(width, row.name.size());
  fmt::print("\n{}\n", title);
  for (const local::Finding& row : rows) print_row(row, width);
}

void RowPrinter::print(const local::Finding& row) {
  constexpr std::size_t kWidth = std::string_view("register cas on nothing").size();
  if (title_.empty() || row.name == doctor::kMappingStep) return;
  if (printed_.empty()) fmt::print("\n{}\n", title_);
  print_row(printed_.emplace_back(row), kWidth);
  flush_output();
}

void RowPrinter::print_rest(const std::vector<local::Finding>& rows) {
  for (const local::Finding& row : rows) {
    const auto is_same = [&row](const local::Finding& old) {
      return old.name == row.name && old.detail == row.detail;
    };
    if (std::ranges::none_of(printed_, is_same)) print(row);
  }
}

}  // namespace faultline::cli
