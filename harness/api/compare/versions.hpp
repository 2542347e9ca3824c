// Versions: knows which versions the nodes run during an upgrade, and which fields each version
// has shown. From that it decides whether a missing field is lost, or belongs to another version.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/api/draw/memory.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

// The versions that may have shaped an answer, counted from the first of the run. These are all
// versions in the cluster, since a node may forward a call, or gather its answer from several.
struct Origin {
  int oldest = 0;
  int newest = 0;

  bool is_mixed() const { return oldest != newest; }
  friend bool operator==(Origin, Origin) = default;
};

class Versions {
 public:
  // The memory must outlive this object.
  Versions(int nodes, const Memory& memory)
      : memory_(memory), of_nodes_(static_cast<std::size_t>(nodes)) {}

  void see(const Op& event);
  bool has_upgrade_begun() const { return has_upgrade_begun_; }
  Origin origin() const;
  // Takes an answer that was asked for and given while no node was replaced.
  void learn(const std::string& call, const Json& answer);

  // Sets a field to null in both answers if one lacks it, and may stem from another version that
  // has never shown it. But a newer version may not drop a list or a map, since that is how the
  // loss of all data looks.
  void keep_common(const std::string& call, Origin of_one, Json& one, Origin of_other,
                   Json& other) const;

 private:
  using Fields = std::set<std::string>;

  std::string field_below(const std::string& field, const Json& json, const std::string& key) const;
  bool has_collection(const Json& value) const;
  bool may_lack(Origin lacking, Origin showing, const std::string& field, const Json& value) const;
  void add_shown(const std::string& field, const Json& json, Fields& fields) const;
  void add_lacked(const std::string& field, Origin lacking, const Json& less, Origin showing,
                  const Json& more, Fields& fields) const;
  void remove(const std::string& field, const Fields& fields, Json& json) const;

  const Memory& memory_;
  std::vector<int> of_nodes_;
  bool has_upgrade_begun_ = false;
  std::map<int, Fields> shown_;  // by version, while all nodes had it
};

}  // namespace faultline::api
