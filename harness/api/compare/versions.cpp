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

void Versions::add_fields(const std::string& field, const Json& json,
                          std::set<std::string>& fields) const {
  if (!json.is_null()) fields.insert(field);
  if (json.is_primitive()) return;
  for (const auto& [key, part] : json.items()) {
    const bool is_item = json.is_array() || memory_.is_data_key(key);
    add_fields(field + (is_item ? "/*" : pointer_step(key)), part, fields);
  }
}

bool Versions::has_collection(const nlohmann::json& value) const {
  if (!value.is_object()) return value.is_array();
  for (const auto& [key, part] : value.items()) {
    if (memory_.is_data_key(key) || has_collection(part)) return true;
  }
  return false;
}

bool Versions::may_lack(const Origin& lacking, const Origin& showing, const std::string& call,
                        const std::string& path, const nlohmann::json& value) const {
  const std::string general = memory_.without_keys(path);
  if (lacking == showing || general.ends_with("/*")) return false;
  const auto shown = shown_.find(lacking);
  if (shown != shown_.end() && shown->second.contains(call + " " + general)) return false;
  const bool is_nowhere_older = std::ranges::equal(lacking, showing, std::greater_equal());
  return !is_nowhere_older || !has_collection(value);
}

}  // namespace faultline::api
