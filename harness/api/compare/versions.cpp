#include "harness/api/compare/versions.hpp"

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/node_numbering.hpp"

namespace faultline::api {

void Versions::see(const Op& event) {
  if (event.f != kUpgrade && event.f != kDowngrade) return;
  has_upgrade_begun_ = true;
  if (event.type == OpType::invoke || !event.error.empty()) return;
  for (std::size_t node = 0; node < of_nodes_.size(); ++node) {
    if (event.value.items().front() == Value(node_name(static_cast<NodeId>(node))))
      of_nodes_[node] += event.f == kUpgrade ? 1 : -1;
  }
}

Origin Versions::origin() const {
  return {std::ranges::min(of_nodes_), std::ranges::max(of_nodes_)};
}

void Versions::learn(const std::string& call, const Json& answer) {
  if (!origin().is_mixed()) add_shown(call + " ", answer, shown_[origin().oldest]);
}

void Versions::keep_common(const std::string& call, Origin of_one, Json& one, Origin of_other,
                           Json& other) const {
  if (!of_one.is_mixed() && of_one == of_other) return;
  Fields lacked;
  add_lacked(call + " ", of_one, one, of_other, other, lacked);
  add_lacked(call + " ", of_other, other, of_one, one, lacked);
  remove(call + " ", lacked, one);
  remove(call + " ", lacked, other);
}

std::string Versions::field_below(const std::string& field, const Json& json,
                                  const std::string& key) const {
  return field + (json.is_array() || memory_.is_data_key(key) ? "/*" : pointer_step(key));
}

bool Versions::has_collection(const Json& value) const {
  if (!value.is_object()) return value.is_array();
  return std::ranges::any_of(value.get_ref<const Json::object_t&>(), [this](const auto& member) {
    return memory_.is_data_key(member.first) || has_collection(member.second);
  });
}

bool Versions::may_lack(Origin lacking, Origin showing, const std::string& field,
                        const Json& value) const {
  if (field.ends_with("/*")) return false;
  for (int version = lacking.oldest; version <= lacking.newest; ++version) {
    if (shown_.contains(version) && shown_.at(version).contains(field)) continue;
    if (version < showing.newest || (version > showing.oldest && !has_collection(value)))
      return true;
  }
  return false;
}

void Versions::add_shown(const std::string& field, const Json& json, Fields& fields) const {
  if (!json.is_null()) fields.insert(field);
  if (json.is_primitive()) return;
  for (const auto& [key, part] : json.items())
    add_shown(field_below(field, json, key), part, fields);
}

void Versions::add_lacked(const std::string& field, Origin lacking, const Json& less,
                          Origin showing, const Json& more, Fields& fields) const {
  if (less.is_array() && more.is_array()) {
    for (std::size_t i = 0; i < std::min(less.size(), more.size()); ++i)
      add_lacked(field + "/*", lacking, less[i], showing, more[i], fields);
  }
  if (!less.is_object() || !more.is_object()) return;
  for (const auto& [key, part] : more.items()) {
    const std::string inner = field_below(field, more, key);
    if (less.contains(key) && !less[key].is_null()) {
      add_lacked(inner, lacking, less[key], showing, part, fields);
    } else if (!part.is_null() && may_lack(lacking, showing, inner, part)) {
      fields.insert(inner);
    }
  }
}

void Versions::remove(const std::string& field, const Fields& fields, Json& json) const {
  // Versions may differ in whether they leave out a field that is zero.
  const bool is_zero = json.is_string() ? bare_text(json).empty()
                                        : json == (json.is_boolean() ? Json(false) : Json(0));
  if (fields.contains(field) || (is_zero && !field.ends_with("/*"))) json = nullptr;
  if (json.is_primitive()) return;
  for (const auto& [key, part] : json.items()) remove(field_below(field, json, key), fields, part);
}

}  // namespace faultline::api
