// TrialRows: the results of a trial's steps so far. A trial may take minutes, so each row is shown
// as soon as it is final. One thread.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "harness/environments/linux/finding.hpp"

namespace faultline::doctor {

using ShowRow = std::function<void(const local::Finding&)>;

class TrialRows {
 public:
  explicit TrialRows(ShowRow show) : show_(std::move(show)) {}

  void add(local::Finding row) {
    all.push_back(std::move(row));
    show_new();
  }
  void add(const std::vector<local::Finding>& rows) {
    for (const local::Finding& row : rows) add(row);
  }
  // Shows the rows that were put into `all` directly.
  void show_new() {
    for (; shown_ < all.size(); ++shown_) show_(all[shown_]);
  }

  std::vector<local::Finding> all;

 private:
  const ShowRow show_;
  std::size_t shown_ = 0;
};

}  // namespace faultline::doctor
