// Chooses the combinations of settings with which a sweep plays its scenarios. Pure functions.
#pragma once

#include <string>
#include <vector>

namespace faultline {

using SettingChoices = std::vector<std::string>;  // such as {"pre-vote=on", "pre-vote=off"}

// Returns few rows, each with one choice of each setting, such that any two choices of different
// settings are together in some row. The first row has the first choices, which are the defaults.
// Earlier choices come in earlier rows. Each setting must have a choice.
std::vector<SettingChoices> rows_with_all_pairs(const std::vector<SettingChoices>& settings);

}  // namespace faultline
