// The parts of SchemaReader that find the value of a discriminator.
#include <algorithm>

#include "harness/api/openapi/schema_reader.hpp"

namespace faultline::api::openapi {

std::string schema_name(const std::string& reference) {
  return reference.substr(reference.rfind('/') + 1);
}

// Returns null if `schemas` include none of the alternatives that `owner` lists under `keyword`.
const std::string* SchemaReader::chosen_tag(const Schemas& schemas, const Element& owner,
                                            const char* keyword) {
  const Element& alternatives = list_field(owner, keyword);
  if (alternatives.empty()) return nullptr;
  const auto [entry, is_new] = tags_.try_emplace(&alternatives);
  Tags& tags = entry->second;
  if (is_new) {
    std::map<std::string, std::string> mapped;
    const Element& mapping = object_field(field(owner, "discriminator"), "mapping");
    for (const auto& [tag, to] : mapping.items()) mapped.emplace(schema_name(scalar_text(to)), tag);
    for (const Element& alternative : alternatives) {
      const Schemas own = expanded({&alternative});
      const std::string name = schema_name(text_field(alternative, "$ref"));
      const std::string& tag = mapped.contains(name) ? mapped[name] : name;
      files_.charge(alternative, tag.size());
      // The alternative `true` adds no schema, so the owner alone satisfies it.
      tags.emplace(own.empty() ? &owner : own.front(), tag);
    }
  }
  for (const Element* schema : schemas) {
    files_.charge(owner);
    if (const auto tag = tags.find(schema); tag != tags.end()) return &tag->second;
  }
  return nullptr;
}

// A discriminator without `oneOf` belongs to a parent, which its children include by `allOf`.
// Returns the tag of the first schema that has a name, which is the most derived one.
std::string SchemaReader::tag_of_child(const Schemas& schemas, const Element& parent) const {
  if (parent.contains("oneOf") || parent.contains("anyOf")) return "";
  const auto child =
      std::ranges::find_if(schemas, [&](const Element* one) { return references_.contains(one); });
  if (child == schemas.end()) return "";
  const std::string name = schema_name(scalar_text(*references_.at(*child)));
  for (const auto& [tag, to] : object_field(field(parent, "discriminator"), "mapping").items()) {
    if (schema_name(scalar_text(to)) == name) return tag;
  }
  return *child == &parent ? "" : name;
}

// Returns the children that the mapping of such a parent names, unless `schemas` include one.
Schemas SchemaReader::children_to_choose(const Schemas& schemas, const Element& parent) {
  Schemas children;
  if (parent.contains("oneOf") || parent.contains("anyOf") ||
      !tag_of_child(schemas, parent).empty())
    return children;
  for (const Element& to : object_field(field(parent, "discriminator"), "mapping")) {
    if (scalar_text(to).find('#') == std::string::npos) continue;
    const Element& child = files_.target(to);
    references_.emplace(&child, &to);
    const Schemas own = expanded({&child});
    if (own.empty() || std::ranges::count(schemas, own.front()) > 0) return {};
    children.push_back(&child);
  }
  return children;
}

}  // namespace faultline::api::openapi
