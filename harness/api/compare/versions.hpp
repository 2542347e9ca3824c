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

  // Takes two answers of different origins, and sets each field to null that the other origin has
  // never shown. But a newer version may not drop a list or a map, since that is how the loss of
  // all data looks.
  void keep_common(const std::string& call, const Origin& of_one, Json& one, const Origin& of_other,
                   Json& other);

 private:
  bool has_collection(const Json& value) const;
  std::string field_below(const std::string& field, const Json& json, const std::string& key) const;
  void keep_shown(const std::string& field, const std::set<std::string>& shown,
                  bool keeps_collections, Json& json) const;
  void add_fields(const std::string& field, const Json& json, std::set<std::string>& fields) const;

  const Memory& memory_;
  std::vector<int> of_nodes_;
  std::map<Origin, std::set<std::string>> shown_;
};

}  // namespace faultline::api
