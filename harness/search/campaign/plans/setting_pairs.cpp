#include "harness/search/campaign/plans/setting_pairs.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

namespace faultline {
namespace {

// These are the positions of a choice and of its setting.
using ChoiceAt = std::pair<std::size_t, std::size_t>;
// A choice is paired with itself, too, which covers a target that has only one setting.
using ChoicePairs = std::set<std::pair<ChoiceAt, ChoiceAt>>;

// Begins with a pair that is open, and gives each other setting the choice that closes most pairs.
std::set<ChoiceAt> next_row(const std::vector<SettingChoices>& settings, const ChoicePairs& open) {
  std::set<ChoiceAt> row{open.begin()->first, open.begin()->second};
  for (std::size_t setting = 0; setting < settings.size(); ++setting) {
    if (std::ranges::count(row, setting, &ChoiceAt::second) > 0) continue;
    std::vector<std::ptrdiff_t> gains;
    for (ChoiceAt one{0, setting}; one.first < settings[setting].size(); ++one.first) {
      gains.push_back(std::ranges::count_if(
          row, [&](const ChoiceAt& other) { return open.contains(std::minmax(one, other)); }));
    }
    row.emplace(std::ranges::max_element(gains) - gains.begin(), setting);
  }
  return row;
}

}  // namespace

std::vector<SettingChoices> rows_with_all_pairs(const std::vector<SettingChoices>& settings) {
  std::vector<ChoiceAt> choices;
  std::set<ChoiceAt> row;
  std::set<ChoiceAt> opposite;  // It changes every setting, so that each is varied early.
  for (std::size_t setting = 0; setting < settings.size(); ++setting) {
    for (std::size_t i = 0; i < settings[setting].size(); ++i) choices.emplace_back(i, setting);
    row.emplace(0, setting);
    opposite.emplace(std::min<std::size_t>(1, settings[setting].size() - 1), setting);
  }
  ChoicePairs open;
  for (const ChoiceAt& one : choices) {
    for (const ChoiceAt& other : choices) {
      if (one == other || (one < other && one.second != other.second)) open.emplace(one, other);
    }
  }
  std::vector<SettingChoices> rows;
  for (;; row = rows.size() == 1 ? opposite : next_row(settings, open)) {
    SettingChoices& texts = rows.emplace_back(settings.size());
    for (const ChoiceAt& one : row) {
      texts[one.second] = settings[one.second][one.first];
      for (const ChoiceAt& other : row) open.erase({one, other});
    }
    if (open.empty()) return rows;
  }
}

}  // namespace faultline
