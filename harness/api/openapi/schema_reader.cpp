#include "harness/api/openapi/schema_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <limits>

namespace faultline::api::openapi {
namespace {

using Kind = Shape::Kind;
using TypeNames = std::set<std::string>;

Shape constant_shape(Json value) {
  Shape shape{.kind = Kind::constant};
  shape.values.push_back(std::move(value));
  return shape;
}

// Returns the values that the schemas have for `keyword`.
Schemas values_of(const Schemas& schemas, const std::string& keyword) {
  Schemas values;
  for (const Element* schema : schemas) {
    if (const Element& value = field(*schema, keyword); !value.is_null()) values.push_back(&value);
  }
  return values;
}

bool any_is(const Schemas& elements, bool wanted) {
  return std::any_of(elements.begin(), elements.end(),
                     [&](const Element* element) { return *element == wanted; });
}

TypeNames listed_types(const Element& type) {
  static const TypeNames kKnown = {"array", "boolean", "file",   "integer",
                                   "null",  "number",  "object", "string"};
  if (type.size() > kKnown.size()) reject(type, "this list has too many types");
  TypeNames names;
  for (const Element& item : type) {  // A scalar is its own only item.
    const std::string name = item.is_null() ? "null" : scalar_text(item);
    if (!kKnown.contains(name)) {
      reject(item, fmt::format("the type must be one of {}", fmt::join(kKnown, ", ")));
    }
    names.insert(name == "number" ? "integer" : name);
  }
  return names;
}

// Returns the types that all schemas allow, or none for any type. Where the schemas contradict
// each other, the first one wins.
TypeNames common_types(const Schemas& schemas) {
  TypeNames types;
  for (const Element* type : values_of(schemas, "type")) {
    TypeNames own = listed_types(*type);
    if (!types.empty()) std::erase_if(own, [&](const auto& name) { return !types.contains(name); });
    if (!own.empty()) types = std::move(own);
  }
  static constexpr std::pair<const char*, const char*> kImplied[] = {
      {"properties", "object"}, {"additionalProperties", "object"},
      {"items", "array"},       {"minimum", "integer"},
      {"maximum", "integer"},   {"pattern", "string"},
      {"minLength", "string"},  {"maxLength", "string"}};
  for (const auto& [keyword, type] : kImplied) {
    if (types.empty() && !values_of(schemas, keyword).empty()) types.insert(type);
  }
  return types;
}

// Returns the tightest bound. `sign` is 1 for a lower bound, and -1 for an upper one.
std::optional<std::int64_t> integer_bound(const Schemas& schemas, int sign, const char* inclusive,
                                          const char* exclusive = nullptr) {
  using Limits = std::numeric_limits<std::int64_t>;
  std::optional<long double> tightest;
  const auto tighten = [&](const Element& number, bool is_exclusive) {
    if (!number.is_number()) return;
    const long double value = sign * number.get<long double>();
    const long double bound = is_exclusive ? std::floor(value) + 1 : std::ceil(value);
    tightest = std::max(bound, tightest.value_or(bound));
  };
  for (const Element* schema : schemas) {
    // The exclusive keyword is a flag up to OpenAPI 3.0, and a number since 3.1.
    tighten(field(*schema, inclusive), exclusive != nullptr && is_set(*schema, exclusive));
    if (exclusive != nullptr) tighten(field(*schema, exclusive), true);
  }
  if (!tightest) return std::nullopt;
  return static_cast<std::int64_t>(
      std::clamp<long double>(sign * *tightest, Limits::min(), Limits::max()));
}

void limit_number(const Schemas& schemas, Shape& shape) {
  shape.min = integer_bound(schemas, 1, "minimum", "exclusiveMinimum");
  shape.max = integer_bound(schemas, -1, "maximum", "exclusiveMaximum");
  if (!shape.min && shape.format.starts_with("uint")) shape.min = 0;
  for (const Element* step : values_of(schemas, "multipleOf")) {
    constexpr double kMaxStep = 1e9;
    if (step->is_number() && *step >= 1 && *step < kMaxStep && *step == step->get<std::int64_t>())
      shape.step = step->get<std::int64_t>();
  }
  if (!shape.min || !shape.max || *shape.min <= *shape.max) return;
  // A range such as 0.1 to 0.9 has no integer, so take its middle.
  double middle = 0;
  int count = 0;
  for (const char* keyword : {"minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum"}) {
    for (const Element* bound : values_of(schemas, keyword)) {
      if (bound->is_number()) middle += (bound->get<double>() - middle) / ++count;
    }
  }
  shape = constant_shape(middle);
}

void limit_length(const Schemas& schemas, const char* min, const char* max, Shape& shape) {
  shape.min = integer_bound(schemas, 1, min);
  shape.max = integer_bound(schemas, -1, max);
  if (shape.min) shape.min = std::max<std::int64_t>(*shape.min, 0);
  if (shape.max) shape.max = std::max(*shape.max, shape.min.value_or(0));
}

// A string with `enum: [1, true]` in YAML means "1" and "true".
void quote_scalars(std::vector<Json>& values) {
  for (Json& value : values) {
    if (value.is_number() || value.is_boolean()) value = value.dump();
  }
}

bool has_kind(const Json& value, Kind kind) {
  if (value.is_null() || kind == Kind::any) return !value.is_null();
  if (value.is_object()) return kind == Kind::record || kind == Kind::map;
  if (value.is_array()) return kind == Kind::list;
  if (value.is_string()) return kind == Kind::text;
  return kind == (value.is_boolean() ? Kind::boolean : Kind::integer);
}

}  // namespace

ShapeId SchemaReader::read(const Schemas& schemas) {
  const ShapeId result = enqueue(schemas);
  while (!unbuilt_.empty()) {
    const auto [id, next] = std::move(unbuilt_.back());
    unbuilt_.pop_back();
    Shape shape = build(next);
    api_.shapes[id] = std::move(shape);
  }
  return result;
}

Schemas SchemaReader::expanded(const Schemas& schemas) {
  Schemas out;
  std::map<const Element*, bool> is_done;
  for (const Element* schema : schemas) expand(*schema, 0, is_done, out);
  return out;
}

void SchemaReader::expand(const Element& schema, std::size_t depth,
                          std::map<const Element*, bool>& is_done, Schemas& out) {
  files_.charge(schema);
  if (schema.is_null() || schema.is_boolean()) return;
  if (!schema.is_object()) reject(schema, "a schema must be an object");
  if (depth > kMaxReferenceChain) reject(schema, "$ref and allOf are nested too deeply");
  const auto [entry, is_new] = is_done.emplace(&schema, false);
  if (entry->second) return;
  if (!is_new) reject(schema, "$ref or allOf forms a cycle: this schema is defined by itself");
  const bool is_reference = schema.contains("$ref");
  if (!is_reference || schema.size() > 1 + schema.count("description")) out.push_back(&schema);
  if (is_reference) {
    const Element& target = files_.target(field(schema, "$ref"));
    references_.emplace(&target, &field(schema, "$ref"));
    expand(target, depth + 1, is_done, out);
  }
  for (const Element& part : list_field(schema, "allOf")) expand(part, depth + 1, is_done, out);
  entry->second = true;
}

ShapeId SchemaReader::enqueue(const Schemas& schemas) {
  Schemas all = expanded(schemas);
  const auto [entry, is_new] = ids_.try_emplace(std::set(all.begin(), all.end()));
  if (is_new) {
    entry->second = add(all, {});
    unbuilt_.emplace_back(entry->second, std::move(all));
  }
  return entry->second;
}

ShapeId SchemaReader::add(const Schemas& schemas, Shape shape) {
  for (const Element* schema : schemas) files_.charge(*schema, sizeof shape);
  return api_.add(std::move(shape));
}

Shape SchemaReader::build(const Schemas& schemas) {
  Shape choice{.kind = Kind::choice};
  for (const Element* schema : schemas) {
    for (const char* keyword : {"oneOf", "anyOf"}) {
      if (chosen_tag(schemas, *schema, keyword) != nullptr) continue;
      for (const Element& alternative : field(*schema, keyword)) {
        Schemas narrowed = schemas;
        narrowed.insert(narrowed.begin(), &alternative);
        choice.parts.push_back(enqueue(narrowed));
      }
      if (!choice.parts.empty()) return choice;
    }
    for (const Element* child : children_to_choose(schemas, *schema)) {
      Schemas narrowed = schemas;
      narrowed.insert(narrowed.begin(), child);
      choice.parts.push_back(enqueue(narrowed));
    }
    if (!choice.parts.empty()) return choice;
  }
  TypeNames types = common_types(schemas);
  if (auto values = constants(schemas)) {
    if (types == TypeNames{"string"}) quote_scalars(*values);
    return {.kind = Kind::constant, .values = std::move(*values)};
  }
  const bool lists_null = types.erase("null") > 0;
  const bool is_nullable = lists_null || any_is(values_of(schemas, "nullable"), true);
  if (types.empty()) {
    // OpenAPI 3.0 writes an optional reference as `anyOf: [{$ref: ...}, {nullable: true}]`.
    const bool is_null = lists_null || (is_nullable && schemas.front()->size() == 1);
    return is_null ? constant_shape(nullptr) : build_type(schemas, "");
  }
  if (types.size() == 1 && !is_nullable) return build_type(schemas, *types.begin());
  for (const std::string& type : types) {
    const std::size_t weight = is_nullable ? 3 : 1;  // Null should be the rare case.
    choice.parts.insert(choice.parts.end(), weight, add(schemas, build_type(schemas, type)));
  }
  if (is_nullable) choice.parts.push_back(add(schemas, constant_shape(nullptr)));
  return choice;
}

Shape SchemaReader::build_type(const Schemas& schemas, const std::string& type) {
  Shape shape{.values = examples(schemas)};
  if (const Schemas formats = values_of(schemas, "format"); !formats.empty()) {
    shape.format = scalar_text(*formats.front());
    files_.charge(*formats.front(), shape.format.size());
  }
  if (type == "boolean") {
    shape.kind = Kind::boolean;
  } else if (type == "integer") {
    shape.kind = Kind::integer;
    limit_number(schemas, shape);
    if (shape.kind == Kind::constant) return shape;
  } else if (type == "string" || type == "file") {
    shape.kind = Kind::text;
    limit_length(schemas, "minLength", "maxLength", shape);
    quote_scalars(shape.values);
    if (type == "file") shape.format = "binary";
    for (const Element* encoding : values_of(schemas, "contentEncoding")) {
      if (*encoding == "base64") shape.format = "byte";
    }
    for (const Element* pattern : values_of(schemas, "pattern")) {
      shape.pattern = scalar_text(*pattern);
      files_.charge(*pattern, shape.pattern.size());
      if (shape.format.empty()) shape.format = "pattern";
    }
    for (const Element* prose : values_of(schemas, "description")) {
      const std::string text = scalar_text(*prose);
      files_.charge(*prose, text.size());
      if (shape.quoted.empty()) shape.quoted = quoted_in(text);
    }
    if (!values_of(schemas, "contentMediaType").empty() && shape.format.empty())
      shape.format = "binary";
  } else if (type == "array") {
    shape.kind = Kind::list;
    limit_length(schemas, "minItems", "maxItems", shape);
    shape.has_unique_items = any_is(values_of(schemas, "uniqueItems"), true);
    Schemas items = values_of(schemas, "prefixItems");
    if (items.empty()) items = values_of(schemas, "items");
    for (const Element*& item : items) {  // A tuple becomes a list of its first type.
      if (item->is_array() && !item->empty()) item = &item->front();
    }
    shape.parts = {enqueue(items)};
  } else if (type == "object") {
    build_object(schemas, shape);
  }
  std::erase_if(shape.values, [&](const Json& value) { return !has_kind(value, shape.kind); });
  return shape;
}

void SchemaReader::build_object(const Schemas& schemas, Shape& shape) {
  struct Property {
    Schemas schemas;
    bool is_required = false;
    std::string tag;
  };
  std::map<std::string, Property> properties;
  for (const Element* schema : schemas) {
    const auto named = [&](const std::string& name) -> Property& {
      files_.charge(*schema, name.size());
      return properties[name];
    };
    for (const auto& [name, property] : object_field(*schema, "properties").items()) {
      named(name).schemas.push_back(&property);
    }
    if (const Element& required = field(*schema, "required"); required.is_array()) {
      for (const Element& name : required) named(scalar_text(name)).is_required = true;
    }
    const std::string& discriminator = text_field(field(*schema, "discriminator"), "propertyName");
    if (discriminator.empty()) continue;
    named(discriminator).is_required = true;
    const char* const keyword = schema->contains("oneOf") ? "oneOf" : "anyOf";
    const std::string* const tag = chosen_tag(schemas, *schema, keyword);
    named(discriminator).tag = tag != nullptr ? *tag : tag_of_child(schemas, *schema);
    files_.charge(*schema, named(discriminator).tag.size());
  }
  const Schemas others = values_of(schemas, "additionalProperties");
  shape.kind = properties.empty() && !any_is(others, false) ? Kind::map : Kind::record;
  if (shape.kind == Kind::map) {
    shape.parts = {enqueue(others)};
    limit_length(schemas, "minProperties", "maxProperties", shape);
  }
  for (const auto& [name, property] : properties) {
    const Schemas all = expanded(property.schemas.empty() ? others : property.schemas);
    if (any_is(values_of(all, "readOnly"), true) || any_is(property.schemas, false)) continue;
    // If the alternative fixes the discriminator itself, that beats the name of its schema.
    const bool is_tagged =
        !property.tag.empty() && constants(all).value_or(std::vector<Json>()).size() != 1;
    const ShapeId member = is_tagged ? add(schemas, constant_shape(property.tag)) : enqueue(all);
    shape.members.push_back({name, member, property.is_required});
  }
}

// Returns the values that every `const` and `enum` allows, or nullopt if there are no such
// keywords.
std::optional<std::vector<Json>> SchemaReader::constants(const Schemas& schemas) {
  std::optional<std::vector<Json>> common;
  for (const Element* schema : schemas) {
    if (schema->contains("const")) return std::vector<Json>(1, copied(field(*schema, "const")));
    if (list_field(*schema, "enum").empty()) continue;
    std::set<std::string> allowed;
    for (const Json& value : common.value_or(std::vector<Json>())) {
      std::string text = value.dump();
      files_.charge(*schema, text.size());
      allowed.insert(std::move(text));
    }
    std::vector<Json> own;
    for (const Element& item : list_field(*schema, "enum")) {
      Json value = copied(item);
      if (!common || allowed.contains(value.dump())) own.push_back(std::move(value));
    }
    if (!own.empty()) common = std::move(own);
  }
  return common;
}

std::vector<Json> SchemaReader::examples(const Schemas& schemas) {
  std::vector<Json> values;
  for (const char* keyword : {"example", "x-example", "default"}) {
    for (const Element* value : values_of(schemas, keyword)) values.push_back(copied(*value));
  }
  // A schema has a list of values. A parameter or a body has named objects with a `value`.
  for (const Element* all : values_of(schemas, "examples")) {
    for (const Element& one : *all) {
      values.push_back(copied(all->is_object() ? field(files_.resolved(one), "value") : one));
    }
  }
  return values;
}

Json SchemaReader::copied(const Element& value) {
  files_.charge(value, value.is_string() ? value.get_ref<const std::string&>().size() : 0);
  if (!value.is_structured()) return Json(value);
  Json out = value.is_array() ? Json::array() : Json::object();
  auto* const members = out.get_ptr<Json::object_t*>();
  if (members != nullptr) members->reserve(value.size());
  for (const auto& [key, child] : value.items()) {
    files_.charge(child, key.size());
    if (members == nullptr) {
      out.push_back(copied(child));
    } else {
      members->emplace_back(key, copied(child));  // This skips the linear search for the key.
    }
  }
  return out;
}

}  // namespace faultline::api::openapi
