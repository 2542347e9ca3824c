#include "harness/api/draw/lifetimes.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

bool has_word(std::string_view name, std::initializer_list<std::string_view> wanted) {
  const std::vector<std::string> words = words_in(name);
  return std::ranges::find_first_of(words, wanted) != words.end();
}

bool is_lifetime(std::string_view name) {
  return has_word(name, {"ttl", "expire", "expiry", "expiration", "lifetime"}) ||
         (has_word(name, {"lease", "visibility", "session"}) &&
          has_word(name, {"duration", "timeout", "second", "sec", "ms"}));
}

// Returns null if the shape cannot hold a lifetime.
Json lifetime_for(const std::string& name, Shape shape, Duration& settle) {
  constexpr std::int64_t kLongTime = 10'000'000;  // It is hours even in milliseconds.
  constexpr std::int64_t kYear2100 = 4'102'444'800;
  constexpr std::int64_t kLongestRun = 3'600;
  if (shape.kind == Shape::Kind::text) {
    if (shape.format == "date-time") return "2100-01-01T00:00:00Z";
    if (shape.format == "date") return "2100-01-01";
    if (shape.format == "duration") return "P1D";
    if (!shape.format.ends_with("int64"))
      return has_word(name, {"at", "date"}) ? "2100-01-01T00:00:00Z" : "86400s";
    return json_text(lifetime_for(name, {Shape::Kind::integer}, settle));
  }
  if (shape.kind == Shape::Kind::constant && !shape.values.empty() &&
      std::ranges::all_of(shape.values, &Json::is_number_integer)) {
    shape.min = std::min_element(shape.values.begin(), shape.values.end())->get<std::int64_t>();
    shape.max = std::max_element(shape.values.begin(), shape.values.end())->get<std::int64_t>();
  } else if (shape.kind != Shape::Kind::integer) {
    return nullptr;
  }
  const std::int64_t in_second = has_word(name, {"ms", "milli", "millisecond"})   ? 1'000
                                 : has_word(name, {"us", "micro", "microsecond"}) ? 1'000'000
                                 : has_word(name, {"ns", "nano", "nanosecond"})   ? kSecond
                                                                                  : 1;
  const std::int64_t wanted = has_word(name, {"at", "timestamp"})
                                  ? kYear2100 * in_second
                                  : std::max(kLongTime, 24 * kLongestRun * in_second);
  const std::int64_t longest = std::min(wanted, shape.max.value_or(wanted));
  if (longest >= kLongestRun * in_second) return std::max(longest, shape.min.value_or(0));
  const std::int64_t shortest = std::min(std::max(shape.min.value_or(0), in_second), longest);
  settle = std::max(settle, (std::max<std::int64_t>(shortest, 0) / in_second + 2) * kSecond);
  return shortest;
}

// Returns the shape, or the first of its alternatives that is not null.
const Shape& without_null(const Api& api, const Shape& shape) {
  if (shape.kind != Shape::Kind::choice) return shape;
  const auto part = std::ranges::find_if(shape.parts, [&](ShapeId id) {
    const Shape& one = api.shapes[id];
    return one.kind != Shape::Kind::constant || !std::ranges::all_of(one.values, &Json::is_null);
  });
  return part == shape.parts.end() ? shape : api.shapes[*part];
}

// An argument of a read, such as "expires_after", is a filter.
std::set<ShapeId> arguments_only_of_reads(const Api& api) {
  std::set<ShapeId> shapes;
  for (const Call& call : api.calls) shapes.insert(call.arguments);
  for (const Call& call : api.calls) {
    if (!call.is_read) shapes.erase(call.arguments);
  }
  return shapes;
}

}  // namespace

void fix_lifetimes(TestedApi& api) {
  std::vector<Shape> added;
  const std::set<ShapeId> filters = arguments_only_of_reads(api);
  for (ShapeId id = 0; id < api.shapes.size(); ++id) {
    if (filters.contains(id)) continue;
    bool has_one = false;
    for (Shape::Member& member : api.shapes[id].members) {
      if (!is_lifetime(member.name)) continue;
      Json value =
          lifetime_for(member.name, without_null(api, api.shapes[member.shape]), api.settle);
      if (value.is_null()) continue;
      member.shape = api.shapes.size() + added.size();
      // Nobody knows how short the default is. But a second lifetime may exclude the first.
      member.is_required |= member.group == 0 && !std::exchange(has_one, true);
      added.push_back({Shape::Kind::constant});
      added.back().values.push_back(std::move(value));
      api.knows_lifetimes = true;
    }
  }
  std::ranges::move(added, std::back_inserter(api.shapes));
}

bool shows_lifetime(const Json& answer) {
  bool is_shown = false;
  for_each_leaf(answer, [&](const Leaf& leaf, const Json& value) {
    is_shown |= is_lifetime(leaf.name) && !value.is_boolean() &&
                bare_text(value).find_first_of("123456789") != std::string::npos;
  });
  return is_shown;
}

}  // namespace faultline::api
