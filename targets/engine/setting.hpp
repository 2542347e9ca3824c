// Setting: a choice that a target offers to whoever starts it, such as the size of a quorum: a name
// and the few values it may have. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline {

struct Setting {
  std::string_view name;                 // as in --set name=value
  std::string_view doc;                  // one line
  std::vector<std::string_view> values;  // the first is the default
  // No choice changes what the target promises, so that a swarm may draw one.
  bool drawn = false;
  // Any whole number from the first to the second may be given, too. `values` has some of them.
  std::optional<std::pair<std::int64_t, std::int64_t>> range = {};
  // Without this, a scenario that does not name the setting has its default. So a drawn setting can
  // be added without changing the stored tests.
  bool in_scenarios = true;

  bool allows(std::string_view value) const;
};

// The settings of a target: what was given, and defaults for the rest.
class Settings {
 public:
  // `given`: "name=value" each. Error: names what `target` does not have, or the values there are.
  static Result<Settings> parse(std::string_view target, std::span<const Setting> known,
                                std::span<const std::string> given);

  // Of a setting of the table, else asserts.
  const std::string& text(std::string_view name) const;
  bool on(std::string_view name) const { return text(name) == "on"; }
  int number(std::string_view name) const;

 private:
  std::map<std::string, std::string, std::less<>> values_;
};

}  // namespace faultline
