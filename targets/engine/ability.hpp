// Ability: what a target's clients can do on one kind of object (see Workload::object). A value.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/symbol.hpp"

namespace faultline {

struct Ability {
  std::string object;
  std::vector<Symbol> functions;
};

inline bool can(std::span<const Ability> abilities, std::string_view object, Symbol function) {
  return std::ranges::any_of(abilities, [&](const Ability& ability) {
    return ability.object == object && std::ranges::count(ability.functions, function) > 0;
  });
}

}  // namespace faultline
