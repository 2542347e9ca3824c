// SchemaReader: turns JSON schemas into shapes. One thread. Only this folder uses it.
//
// A shape stands for a set of schemas that a value must all satisfy. `$ref` and `allOf` add to the
// set. A `oneOf` makes a choice between larger sets, unless the set already has one of its
// alternatives. Equal sets share a shape, so a recursive schema becomes a cycle.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/api/openapi/description_files.hpp"

namespace faultline::api::openapi {

using Schemas = std::vector<const Element*>;

// Returns the name of the schema in "#/components/schemas/Cat".
std::string schema_name(const std::string& reference);

class SchemaReader {
 public:
  // Both arguments must outlive the reader.
  SchemaReader(DescriptionFiles& files, Api& api) : files_(files), api_(api) {}

  // Adds the shape of the values that satisfy all `schemas` to the Api, with all its parts. A null
  // element allows any value. Throws BadDescription.
  ShapeId read(const Schemas& schemas);

 private:
  // Gives each alternative of a `oneOf` or `anyOf` the value that selects it in a discriminator.
  using Tags = std::map<const Element*, std::string>;

  Schemas expanded(const Schemas& schemas);
  void expand(const Element& schema, std::size_t depth, std::map<const Element*, bool>& is_done,
              Schemas& out);
  ShapeId enqueue(const Schemas& schemas);
  ShapeId add(const Schemas& schemas, Shape shape);
  Shape build(const Schemas& schemas);
  Shape build_type(const Schemas& schemas, const std::string& type);
  void build_object(const Schemas& schemas, Shape& shape);
  const std::string* chosen_tag(const Schemas& schemas, const Element& owner, const char* keyword);
  std::string tag_of_child(const Schemas& schemas, const Element& parent) const;
  Schemas children_to_choose(const Schemas& schemas, const Element& parent);
  std::optional<std::vector<Json>> constants(const Schemas& schemas);
  std::vector<Json> examples(const Schemas& schemas);
  Json copied(const Element& value);

  DescriptionFiles& files_;
  Api& api_;
  std::map<std::set<const Element*>, ShapeId> ids_;
  std::vector<std::pair<ShapeId, Schemas>> unbuilt_;  // Recursion could overflow the stack.
  std::map<const Element*, Tags> tags_;               // by the list of alternatives
  std::map<const Element*, const Element*> references_;  // by the schema that they name
};

}  // namespace faultline::api::openapi
