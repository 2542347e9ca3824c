// Versions: knows which version each node runs during an upgrade, and which fields each version
// has shown. From that it decides whether a missing field is lost, or belongs to another version.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/api/draw/memory.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

// The versions that may shape an answer, counted from the first of the run: that of its node, that
// of the leader, to which a node may forward a call, and the oldest one, since many systems turn on
// a feature only when all nodes have it.
using Origin = std::array<int, 3>;

class Versions {
 public:
  // The memory must outlive this object.
  Versions(int nodes, const Memory& memory)
      : memory_(memory), of_nodes_(static_cast<std::size_t>(nodes)) {}

  void see(const Op& event);
  Origin origin_at(NodeId node, std::optional<NodeId> leader) const;
  void learn(const std::string& call, const Origin& origin, const Json& answer);

  // Returns whether an answer may lack the field at `path`, for which another one has `value`.
  // Their origins must differ, and the first must never have shown that field. A newer version may
  // not drop a list or a map, since that is how the loss of all data looks.
  bool may_lack(const Origin& lacking, const Origin& showing, const std::string& call,
                const std::string& path, const nlohmann::json& value) const;

 private:
  bool has_collection(const nlohmann::json& value) const;
  void add_fields(const std::string& field, const Json& json, std::set<std::string>& fields) const;

  const Memory& memory_;
  std::vector<int> of_nodes_;
  std::map<Origin, std::set<std::string>> shown_;
};

}  // namespace faultline::api
