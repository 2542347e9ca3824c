#include "harness/core/tools/closest_name.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

namespace faultline {
namespace {

// Levenshtein's: letters put in, left out or changed.
std::size_t distance_between(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (std::size_t i = 0; i < a.size(); ++i) {
    std::size_t diagonal = row[0]++;
    for (std::size_t j = 0; j < b.size(); ++j) {
      const std::size_t changed = diagonal + (a[i] == b[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({changed, diagonal + 1, row[j] + 1});
    }
  }
  return row.back();
}

}  // namespace

std::string closest_name(std::string_view name, std::span<const std::string> names) {
  std::size_t least = 1 + name.size() / 4;  // farther is another word
  std::string closest;
  for (const std::string& other : names) {
    const std::size_t distance = distance_between(name, other);
    if (distance > least || (distance == least && !closest.empty())) continue;
    least = distance;
    closest = other;
  }
  return closest;
}

}  // namespace faultline
