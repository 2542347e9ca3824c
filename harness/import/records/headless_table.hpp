// headless_table: tables of operations that lack the line with the names of their columns. Pure
// function.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

struct HeadlessTable {
  std::vector<std::string> columns;  // empty if it cannot be told which is what
};

// Nothing: it is no such table.
std::optional<HeadlessTable> headless_table(std::string_view text);

}  // namespace faultline
