#include "harness/api/draw/allowed_values.hpp"

#include <algorithm>
#include <charconv>

#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

constexpr int kMaxNestedChoices = 3;

bool allows_within(const TestedApi* fixes, const Api& api, ShapeId id, const std::string& field,
                   std::string_view rest, const Json& value, int choices) {
  using enum Shape::Kind;
  const Shape& shape = api.shapes[id];
  if (shape.kind == choice) {
    return choices < kMaxNestedChoices && std::ranges::any_of(shape.parts, [&](ShapeId part) {
             return allows_within(fixes, api, part, field, rest, value, choices + 1);
           });
  }
  if (shape.kind == any || shape.kind == answer) return true;
  if (rest.empty()) {
    if (shape.kind == integer && shape.format != "range" && bare_text(value).starts_with("${"))
      return true;
    return (shape.kind == integer || shape.kind == constant || shape.kind == text) &&
           can_hold(shape, value);
  }
  const std::string step(rest.substr(0, rest.find('/', 1)));
  const auto allows_part = [&](ShapeId part) {
    return allows_within(fixes, api, part, field + step, rest.substr(step.size()), value, 0);
  };
  if (const FixedArgument* const fixed = fixed_argument(*fixes, field + step))
    return fixed->shape && allows_part(*fixed->shape);
  for (const Shape::Member& member : shape.members) {
    if (pointer_step(member.name) == step) return allows_part(member.shape);
  }
  return shape.kind != joined && std::ranges::any_of(shape.parts, allows_part);
}

}  // namespace

const FixedArgument* fixed_argument(const TestedApi& api, const std::string& field) {
  const auto found = std::ranges::find_if(
      api.fixed, [&](const FixedArgument& one) { return names_field(one.pattern, field); });
  return found == api.fixed.end() ? nullptr : &*found;
}

bool can_hold(const Shape& shape, const Json& value) {
  if (shape.kind == Shape::Kind::constant) return std::ranges::count(shape.values, value) > 0;
  if (shape.kind == Shape::Kind::text) return value.is_string();
  if (shape.kind != Shape::Kind::integer) return true;
  if (shape.format == "range" && !value.is_number_integer()) return false;
  if (!value.is_string())
    return (!shape.min || value >= *shape.min) && (!shape.max || value <= *shape.max);
  // Protocol Buffers write large numbers as texts.
  const auto& text = value.get_ref<const std::string&>();
  double number = 0;
  const char* const end = text.data() + text.size();
  return text.find_first_not_of("-0123456789") == std::string::npos &&
         std::from_chars(text.data(), end, number).ptr == end && can_hold(shape, number);
}

bool allows(const Api& api, ShapeId shape, const Json& value) {
  return allows_within(nullptr, api, shape, "", "", value, 0);
}

bool allows_at(const TestedApi& api, const Call& call, const std::string& path, const Json& value) {
  return allows_within(&api, api, call.arguments, call.name + " ", path, value, 0);
}

bool has_form(std::string_view text, std::string_view form) {
  return fits_pattern(form, text) &&
         (form.find("**") != std::string_view::npos ||
          std::ranges::count(form, '/') == std::ranges::count(text, '/'));
}

}  // namespace faultline::api
