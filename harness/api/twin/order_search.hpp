// Searches an OrderTree for an order in which the twin gives the answers of the run, depth first as
// Wing and Gong do.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/api/twin/likeness.hpp"
#include "harness/api/twin/order_tree.hpp"

namespace faultline::api {

// All calls up to a place have got the answers of the run.
struct Explained {
  Place* place = nullptr;
  Bindings bindings = {};
};

struct WrongAnswer {
  Place* place = nullptr;
  std::size_t call = 0;
  FieldDifference difference = {};  // Its first value is that of the run.
};

struct SearchResult {
  std::optional<Explained> found = {};
  // If nothing was found, these say where the orders have ended.
  std::vector<Place*> dead_ends = {};
  WrongAnswer closest = {};  // This one ended the order that got furthest.
  std::string doubt = {};    // It says why some order could not be tried.
};

// These are positions in Episodes::calls.
struct CallRange {
  std::size_t first = 0;
  std::size_t end = 0;
  std::size_t end_of_choice = SIZE_MAX;  // The writes from here on have only their likeliest order.
};

// Orders the calls of the range, which follow `start`. Throws what the tree throws.
SearchResult search_order(OrderTree& tree, const std::vector<RecordedCall>& calls,
                          const Likeness& likeness, Explained start, CallRange range);

}  // namespace faultline::api
