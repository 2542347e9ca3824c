#include "targets/engine/api/operation_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "harness/core/tools/utf8.hpp"

namespace faultline::folder {
namespace {

// Returns the fields that a value may have, in any of its alternatives.
std::set<std::string> fields_of_value(const api::Api& api, api::ShapeId value) {
  std::set<std::string> names;
  std::set<api::ShapeId> seen{value};
  for (std::vector<api::ShapeId> open{value}; !open.empty();) {
    const api::Shape& shape = api.shapes[open.back()];
    open.pop_back();
    for (const api::Shape::Member& member : shape.members) names.insert(member.name);
    for (const api::ShapeId part : shape.parts) {
      if (shape.kind == api::Shape::Kind::choice && seen.insert(part).second) open.push_back(part);
    }
  }
  return names;
}

}  // namespace

// Pools may name each other in any order, so all get their places first.
OperationList::OperationList(api::Api& api, const std::optional<Place>& pools) : api_(api) {
  if (!pools) return;
  const auto all = Fields(*pools, R"(an object such as {"queue": {"any": ["a", "b"]}})").all();
  for (const auto& [name, value] : all) pools_[name] = api_.add({});
  for (const auto& [name, value] : all) {
    api::Shape shape = shape_of(value);
    api_.shapes[pools_[name]] = std::move(shape);
  }
}

api::ShapeId OperationList::read_value(const Place& place) {
  api::Shape shape = shape_of(place);
  const bool is_pool = shape.kind == api::Shape::Kind::choice && shape.parts.size() == 1;
  return is_pool ? shape.parts.front() : api_.add(std::move(shape));
}

std::vector<api::ShapeId> OperationList::read_values(const Place& list) {
  std::vector<api::ShapeId> all;
  for (const Place& item : list.items("a list of values")) all.push_back(read_value(item));
  return all;
}

api::Shape OperationList::choice_of(const Place& list) {
  const Json& items = list.value();
  if (!items.is_array() || items.empty() ||
      std::any_of(items.begin(), items.end(), std::mem_fn(&Json::is_structured)))
    return {.kind = api::Shape::Kind::choice, .parts = read_values(list)};
  return {api::Shape::Kind::constant, items.get<std::vector<Json>>()};
}

// Returns nullopt if the object has none of the words that say how to draw a value.
std::optional<api::Shape> OperationList::shape_of_word(Fields& fields) {
  using enum api::Shape::Kind;
  constexpr std::int64_t kMaxNumber = std::int64_t{1} << 53;
  constexpr std::int64_t kMaxItems = 100;
  if (const auto choices = fields.find("any")) return choice_of(*choices);
  if (fields.find("unique")) return api::Shape{unique};
  if (const auto parts = fields.find("join"))
    return api::Shape{.kind = joined, .parts = read_values(*parts)};
  if (const auto part = fields.find("base64"))
    return api::Shape{.kind = joined, .format = "byte", .parts = {read_value(*part)}};
  if (const auto from = fields.find("from")) {
    const auto to = fields.need("to", "the largest number");
    const std::int64_t min = from->whole(-kMaxNumber, kMaxNumber).value_or(0);
    return api::Shape{integer, {}, min, to ? to->whole(min, kMaxNumber) : min, "range"};
  }
  if (const auto pool = fields.find("pool")) {
    const std::string name = pool->text("the name of a pool").value_or("");
    const auto found = pools_.find(name);
    if (found != pools_.end()) return api::Shape{.kind = choice, .parts = {found->second}};
    pool->refuse("'pools' has no entry of that name");
    return api::Shape();
  }
  if (const auto field = fields.find("answer")) {
    const std::string name = field->text(R"(a field such as "push /id")").value_or("");
    const auto other = fields.need("else", "the value to take if no answer has had that field");
    return api::Shape{.kind = answer, .format = name, .parts = {other ? read_value(*other) : 0}};
  }
  const auto item = fields.find("list");
  if (!item) return std::nullopt;
  const auto count = [&](const char* name, std::int64_t least, std::int64_t usual) {
    const auto found = fields.find(name);
    return found ? found->whole(least, kMaxItems).value_or(usual) : usual;
  };
  const std::int64_t min = count("min", 0, 0);
  const std::int64_t max = count("max", min, std::max<std::int64_t>(min, 3));
  return api::Shape{list, {}, min, max, "range", {read_value(*item)}};
}

api::Shape OperationList::shape_of(const Place& place) {
  constexpr int kMaxDepth = 40;
  const Json& json = place.value();
  if (std::ranges::count(place.path(), '/') > kMaxDepth) {
    place.refuse("the values are nested too deeply");
    return {};
  }
  if (json.is_array() && !json.empty())
    return {.kind = api::Shape::Kind::tuple, .parts = read_values(place)};
  if (!json.is_object()) return {api::Shape::Kind::constant, std::vector<Json>(1, json)};
  Fields fields(place, "");
  if (std::optional<api::Shape> shape = shape_of_word(fields)) {
    fields.refuse_unknown();
    return std::move(*shape);
  }
  api::Shape record{api::Shape::Kind::record};
  for (const auto& [key, value] : fields.all()) {
    const bool has_mark = key.ends_with('?') || key.ends_with('!');
    record.members.push_back(
        {key.substr(0, key.size() - (has_mark ? 1 : 0)), read_value(value), !key.ends_with('?')});
  }
  return record;
}

api::HttpRoute OperationList::read_route(const Place& place, api::ShapeId arguments) const {
  using In = api::HttpRoute::Parameter::In;
  const std::string line = place.text("a method and a path").value_or("GET /");
  const std::size_t end = line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  if (end == 0 || end == std::string::npos || line.substr(end, 2) != " /") {
    place.refuse(R"(expected a method and a path, such as "PUT /queues/{queue}")");
    return {"GET", "/"};
  }
  api::HttpRoute route{line.substr(0, end), line.substr(end + 1), {}, ""};
  const std::set<std::string> names = fields_of_value(api_, arguments);
  for (const std::string& name : names) {
    const bool is_in_path = line.find("{" + name + "}") != std::string::npos;
    if (name != "body")
      route.parameters.push_back({name, name, is_in_path ? In::path : In::query, "", is_in_path});
  }
  for (std::size_t at = 0; (at = line.find('{', at)) != std::string::npos; ++at) {
    const std::string name = line.substr(at + 1, line.find('}', at) - at - 1);
    if (!names.contains(name))
      place.refuse(fmt::format("'value' has no field '{}'", printable(name)));
  }
  return route;
}

void OperationList::read_operations(const Place& place) {
  if (place.value().size() > api::kMaxCalls)
    return place.refuse(fmt::format("an API has at most {} calls", api::kMaxCalls));
  std::set<std::string> names;
  for (const Place& item : place.items(R"(a list such as [{"f": "push", "value": 1}])")) {
    Fields fields(item, R"({"f": "push", "value": ...})");
    api::Call call;
    if (const auto f = fields.need("f", "the name of the call")) {
      call.name = f->text("a name").value_or("");
      const auto is_allowed = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
      };
      if (!std::ranges::all_of(call.name, is_allowed))
        f->refuse("a name has only letters, digits, '_', '-' and '.'");
      if (!names.insert(call.name).second) f->refuse("another operation has this name");
    }
    const auto value = fields.find("value");
    call.arguments = value ? read_value(*value) : api_.add({api::Shape::Kind::record});
    if (const auto weight = fields.find("weight"))
      call.weight = static_cast<std::uint32_t>(weight->whole(1, 10'000).value_or(1));
    if (const auto http = fields.find("http")) call.route = read_route(*http, call.arguments);
    const auto reads = fields.find("reads");
    call.is_read = reads ? reads->flag().value_or(false) : call.route.method == "GET";
    fields.refuse_unknown();
    api_.calls.push_back(std::move(call));
  }
}

}  // namespace faultline::folder
