#include "harness/api/compare/versions.hpp"

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/node_numbering.hpp"

namespace faultline::api {

void Versions::see(const Op& event) {
  if (event.f != kUpgrade && event.f != kDowngrade) return;
  if (event.type == OpType::invoke || !event.error.empty()) return;
  for (std::size_t node = 0; node < of_nodes_.size(); ++node) {
    if (event.value.items().front() == Value(node_name(static_cast<NodeId>(node))))
      of_nodes_[node] += event.f == kUpgrade ? 1 : -1;
  }
}

Origin Versions::origin_at(NodeId node, std::optional<NodeId> leader) const {
  const auto version = [this](NodeId one) { return of_nodes_.at(static_cast<std::size_t>(one)); };
  const auto [oldest, newest] = std::ranges::minmax(of_nodes_);
  return {version(node), leader ? version(*leader) : newest, oldest};
}

void Versions::learn(const std::string& call, const Origin& origin, const Json& answer) {
  add_fields(call + " ", answer, shown_[origin]);
}

std::string Versions::field_below(const std::string& field, const Json& json,
                                  const std::string& key) const {
  return field + (json.is_array() || memory_.is_data_key(key) ? "/*" : pointer_step(key));
}

void Versions::add_fields(const std::string& field, const Json& json,
                          std::set<std::string>& fields) const {
  if (!json.is_null()) fields.insert(field);
  if (json.is_primitive()) return;
  for (const auto& [key, part] : json.items())
    add_fields(field_below(field, json, key), part, fields);
}

bool Versions::has_collection(const Json& value) const {
  if (!value.is_object()) return value.is_array();
  for (const auto& [key, part] : value.items()) {
    if (memory_.is_data_key(key) || has_collection(part)) return true;
  }
  return false;
}

void Versions::keep_shown(const std::string& field, const std::set<std::string>& shown,
                          bool keeps_collections, Json& json) const {
  if (json.is_primitive()) return;
  for (const auto& [key, part] : json.items()) {
    const std::string inner = field_below(field, json, key);
    const bool is_item = inner.ends_with("/*");
    if (!is_item && !shown.contains(inner) && !(keeps_collections && has_collection(part))) {
      part = nullptr;
    } else if (shown.contains(inner)) {
      keep_shown(inner, shown, keeps_collections, part);
    }
  }
}

void Versions::keep_common(const std::string& call, const Origin& of_one, Json& one,
                           const Origin& of_other, Json& other) {
  // More keys may be known as data by now, which changes the names of the fields.
  learn(call, of_one, one);
  learn(call, of_other, other);
  keep_shown(call + " ", shown_[of_other], std::ranges::equal(of_one, of_other, std::less_equal()),
             one);
  keep_shown(call + " ", shown_[of_one], std::ranges::equal(of_other, of_one, std::less_equal()),
             other);
}

}  // namespace faultline::api
