// Prints the rows of `faultline doctor`. For the main thread.
#pragma once

#include <string>
#include <vector>

#include "harness/environments/linux/finding.hpp"

namespace faultline::cli {

void print_rows(const std::string& title, const std::vector<local::Finding>& rows);

// Prints the rows of a trial while it goes on, also into a pipe.
class RowPrinter {
 public:
  // With an empty title it prints nothing.
  explicit RowPrinter(std::string title) : title_(std::move(title)) {}

  void print(const local::Finding& row);
  // Prints those of all rows so far that have not been printed as they are now.
  void print_rest(const std::vector<local::Finding>& rows);

 private:
  const std::string title_;
  std::vector<local::Finding> printed_;
};

}  // namespace faultline::cli
