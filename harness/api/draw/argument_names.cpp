#include "harness/api/draw/argument_names.hpp"

#include <set>
#include <utility>
#include <vector>

#include "harness/api/names.hpp"

namespace faultline::api {

std::string argument_name(std::string_view field) {
  const std::size_t space = field.find(' ');
  std::string parent;
  std::string name(field.substr(0, space));
  for (std::size_t begin = space + 2; begin <= field.size();) {
    const std::string_view key = field.substr(begin, field.find('/', begin) - begin);
    const bool is_body = begin == space + 2 && key == "body";
    if (key != "*" && !is_body) parent = std::exchange(name, key);
    begin += key.size() + 1;
  }
  return parent + "/" + name;
}

bool has_optional_argument(const Api& api, const std::string& name) {
  std::vector<std::pair<ShapeId, std::string>> open;  // Each has the field that leads to it.
  for (const Call& call : api.calls) {
    if (!call.is_read) open.emplace_back(call.arguments, call.name + " ");
  }
  std::set<std::pair<ShapeId, std::string>> seen;  // Shapes may form cycles.
  while (!open.empty()) {
    const auto [id, field] = std::move(open.back());
    open.pop_back();
    if (!seen.emplace(id, argument_name(field)).second) continue;
    for (const Shape::Member& member : api.shapes[id].members) {
      const std::string inner = field + pointer_step(member.name);
      if (!member.is_required && member.group == 0 && argument_name(inner) == name) return true;
      open.emplace_back(member.shape, inner);
    }
    for (const ShapeId part : api.shapes[id].parts) open.emplace_back(part, field);
  }
  return false;
}

bool is_avoided_argument(const TestedApi& api, const std::string& field) {
  return !api.avoided_arguments.empty() && api.avoided_arguments.contains(argument_name(field));
}

}  // namespace faultline::api
