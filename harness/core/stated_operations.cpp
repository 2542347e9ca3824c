#include "harness/core/stated_operations.hpp"

#include <algorithm>
#include <utility>

namespace faultline {

Value DrawnValue::draw(Rng& rng, std::int64_t& next_unique) const {
  switch (kind) {
    case Kind::constant: break;
    case Kind::range: return rng.between(from, to);
    case Kind::choice: return rng.pick(parts).draw(rng, next_unique);
    case Kind::unique: return next_unique++;
    case Kind::list:
    case Kind::object: {
      Value::List items;
      for (const DrawnValue& part : parts) items.push_back(part.draw(rng, next_unique));
      return kind == Kind::object ? as_object(items) : Value(std::move(items));
    }
  }
  return constant;
}

std::vector<Symbol> StatedOperations::functions() const {
  std::vector<Symbol> all;
  const auto add = [&](Symbol f) {
    if (std::ranges::find(all, f) == all.end()) all.push_back(f);
  };
  for (const Operation& operation : operations) add(operation.f);
  std::ranges::for_each(last, add);
  return all;
}

}  // namespace faultline
