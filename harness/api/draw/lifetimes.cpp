#include "harness/api/draw/lifetimes.hpp"

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <set>
#include <span>
#include <utility>

#include "harness/api/names.hpp"
#include "harness/core/tools/lower_ascii.hpp"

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

constexpr std::int64_t kLongestRun = 3'600;  // seconds

// Returns whether a text such as "48h", "P2D" or "7200s" certainly stands for an hour or more.
bool is_long_duration(const Json& example) {
  const std::string text = example.is_string() ? example.get<std::string>() : "";
  const std::size_t digits = std::min(text.find_first_not_of("PT"), text.size());
  std::int64_t number = 0;
  const auto [stop, error] =
      std::from_chars(text.data() + digits, text.data() + text.size(), number);
  const std::string unit = lower_ascii(stop);
  if (error != std::errc() || unit.empty() || unit.starts_with("ms")) return false;
  const std::int64_t least = unit[0] == 's' ? kLongestRun : unit[0] == 'm' ? 60 : 1;
  return number >= least && std::string_view("smhdwy").find(unit[0]) != std::string_view::npos;
}

std::vector<Json> texts_for(const std::string& name, const Shape& shape) {
  if (shape.format == "date") return {"2100-01-01"};
  std::vector<Json> dates{"2100-01-01T00:00:00Z", "2030-01-01T00:00:00Z"};
  if (shape.format == "date-time" || has_word(name, {"at", "date"})) return dates;
  std::vector<Json> all;
  std::ranges::copy_if(shape.values, std::back_inserter(all), is_long_duration);
  if (shape.format == "duration") all.emplace_back("P1D");
  all.insert(all.end(), {"86400s", "1h", dates[0]});
  return all;
}

// A lifetime such as `valid_days` outlasts a run with any value, and so does an `expiry_year`.
std::vector<Json> coarse_numbers_for(const std::string& name, const Shape& shape) {
  constexpr std::int64_t kFarYear = 2'099;
  const std::int64_t usual =
      has_word(name, {"year"}) && shape.min.value_or(kFarYear) > 1 ? kFarYear : 2;
  return {std::max(std::min(usual, shape.max.value_or(usual)), shape.min.value_or(1))};
}

// Only the first value is known to outlast a run whatever its unit is.
std::vector<Json> numbers_for(const std::string& name, const Shape& shape, Duration& settle) {
  constexpr std::int64_t kLongTime = 10'000'000;  // It is hours even in milliseconds.
  constexpr std::int64_t kYear2100 = 4'102'444'800;
  if (has_word(name, {"hour", "day", "week", "month", "year"}))
    return coarse_numbers_for(name, shape);
  const std::int64_t in_second = has_word(name, {"ms", "milli", "millisecond"})   ? 1'000
                                 : has_word(name, {"us", "micro", "microsecond"}) ? 1'000'000
                                 : has_word(name, {"ns", "nano", "nanosecond"})   ? kSecond
                                                                                  : 1;
  const bool is_in_minutes = has_word(name, {"minute", "min"});
  const std::int64_t enough = is_in_minutes ? kLongestRun / 60 : kLongestRun * in_second;
  const std::int64_t wanted = has_word(name, {"at", "timestamp"})
                                  ? kYear2100 * in_second
                                  : std::max(kLongTime, 24 * kLongestRun * in_second);
  const std::int64_t longest = std::min(wanted, shape.max.value_or(wanted));
  if (longest < enough) {
    const std::int64_t shortest = std::min(std::max(shape.min.value_or(0), in_second), longest);
    const std::int64_t seconds = std::max(shortest, 0L) * (is_in_minutes ? 60 : 1) / in_second;
    settle = std::max(settle, (seconds + 2) * kSecond);
    return {shortest};
  }
  std::vector<Json> all(1, std::max(longest, shape.min.value_or(0)));
  std::vector<Json> others = shape.values;
  others.emplace_back(enough);
  std::ranges::copy_if(others, std::back_inserter(all), [&](const Json& one) {
    return one >= std::max(shape.min.value_or(1), enough / 6) && one < longest;
  });
  return all;
}

// Returns nothing if the shape cannot hold a lifetime.
std::vector<Json> lifetimes_for(const std::string& name, Shape shape, Duration& settle) {
  if (shape.kind == Shape::Kind::integer) return numbers_for(name, shape, settle);
  if (shape.kind == Shape::Kind::text && !shape.format.ends_with("int64"))
    return texts_for(name, shape);
  if (shape.kind == Shape::Kind::text) {
    std::vector<Json> all = numbers_for(name, {Shape::Kind::integer}, settle);
    for (Json& one : all) one = json_text(one);
    return all;
  }
  if (shape.kind != Shape::Kind::constant || shape.values.empty() ||
      !std::ranges::all_of(shape.values, &Json::is_number_integer))
    return {};
  shape.min = std::min_element(shape.values.begin(), shape.values.end())->get<std::int64_t>();
  shape.max = std::max_element(shape.values.begin(), shape.values.end())->get<std::int64_t>();
  const Json wanted = numbers_for(name, shape, settle).front();
  return {std::ranges::count(shape.values, wanted) > 0 ? wanted : Json(*shape.max)};
}

bool may_expire_within(const Api& api, ShapeId id, const Json& value, int depth) {
  constexpr int kMaxDepth = 20;
  const Shape& shape = api.shapes[id];
  if (depth > kMaxDepth || !value.is_structured()) return false;
  for (const Shape::Member& member : shape.members) {
    if (!value.is_object()) break;
    const Shape& own = api.shapes[member.shape];
    const Json sent = value.value(member.name, Json());
    if (!own.is_special(kLifetime)) {
      if (may_expire_within(api, member.shape, sent, depth + 1)) return true;
    } else if (std::ranges::count(std::span(own.values).subspan(1), sent) > 0) {
      if (sent.is_null() ? member.is_required : !is_long_duration(sent)) return true;
    }
  }
  return std::ranges::any_of(shape.parts, [&](ShapeId part) {
    if (shape.kind == Shape::Kind::choice) return may_expire_within(api, part, value, depth + 5);
    return std::any_of(value.begin(), value.end(), [&](const Json& item) {
      return may_expire_within(api, part, item, depth + 1);
    });
  });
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
      std::vector<Json> values =
          lifetimes_for(member.name, without_null(api, api.shapes[member.shape]), api.settle);
      if (values.empty()) continue;
      if (!member.is_required) values.emplace_back();
      member.shape = api.shapes.size() + added.size();
      // Nobody knows how short the default is. But a second lifetime may exclude the first.
      member.is_required |= member.group == 0 && !std::exchange(has_one, true);
      added.push_back({Shape::Kind::constant, std::move(values), {}, {}, kLifetime});
      api.knows_lifetimes = true;
    }
  }
  std::ranges::move(added, std::back_inserter(api.shapes));
}

// A call may be refused for other reasons. So once it has succeeded, the better values get more
// tries.
Json next_lifetime(const Shape& shape, const std::string& field, const Acceptance& acceptance) {
  const Tries of_call = acceptance.of(field.substr(0, field.find(' ') + 1));
  const std::int64_t patience = of_call.accepted > 0 ? 6 : 2;
  for (const Json& value : shape.values) {
    const Tries tries = acceptance.of(field, Acceptance::of_value(value));
    if (!value.is_null() && (tries.accepted > 0 || tries.sent < patience)) return value;
  }
  if (of_call.accepted > 0 && shape.values.back().is_null()) return nullptr;
  return shape.values[static_cast<std::size_t>(of_call.sent) % shape.values.size()];
}

bool may_expire(const TestedApi& api, const Call& call, const Json& arguments) {
  return api.knows_lifetimes && may_expire_within(api, call.arguments, arguments, 0);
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
