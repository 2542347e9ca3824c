#include "harness/api/draw/unused_arguments.hpp"

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/draw/pool_values.hpp"
#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

// Replaces the names among the arguments, and returns whether there was one.
bool rename_to_unused(const TestedApi& api, const Call& call, const Shape& record, Json& object,
                      const std::string& path) {
  constexpr int kUnusedId = 987'654'321;
  bool has_name = false;
  for (const Shape::Member& member : record.members) {
    if (!object.contains(member.name)) continue;
    const std::string inner = path + pointer_step(member.name);
    const FixedArgument* const fixed = fixed_argument(api, call.name + " " + inner);
    const Shape& declared = api.shapes[fixed != nullptr ? *fixed->shape : member.shape];
    const Shape& shape = api.shapes[member.shape];
    Json& value = object[member.name];
    if (member.name == "body") {
      has_name |= rename_to_unused(api, call, shape, value, inner);
    } else if (declared.kind == Shape::Kind::constant && declared.values.size() == 1) {
      continue;
    } else if (!shape.matches.empty() && shape.matches.size() <= kPoolSize) {
      return false;  // Its pattern leaves no name that is never drawn.
    } else if (value.is_string()) {
      const bool is_number = shape.format.find("int") != std::string::npos;
      const std::string name = pool_text(shape, is_number ? kUnusedId : kUnusedNumber);
      value = call.forms.contains(inner) ? in_form(call.forms.at(inner), name) : name;
      has_name = true;
    } else if (value.is_number() && call.route.path.find("{" + member.name) != std::string::npos) {
      value = kUnusedId;
      has_name = true;
    }
  }
  return has_name;
}

}  // namespace

std::optional<Json> unused_arguments(const TestedApi& api, const Call& call) {
  Rng rng(0);
  std::optional<Json> arguments =
      resolved(draw_arguments(api, call, Memory(), rng, Optionals::none), {});
  if (!rename_to_unused(api, call, api.shapes[call.arguments], arguments.value(), ""))
    arguments.reset();
  return arguments;
}

}  // namespace faultline::api
