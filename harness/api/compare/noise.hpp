// Noise: finds the differences between two answers, and learns which fields are not data.
//
// That two nodes or two leaders disagree never makes a field noise, since a bug looks just like
// that. Only the evidence of the two `learn` methods does, and a value that names a node.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

struct FieldDifference {
  std::string path;  // "/jobs/*/attempts", or "status"
  std::string first;
  std::string second;
  bool is_of_order = false;  // Both lists have the same items.
};

class Noise {
 public:
  // `nodes` are the names and addresses of the nodes. Between `several_versions`, a field that only
  // one answer has is no difference.
  Noise(NoiseRules rules, std::vector<std::string> nodes, bool several_versions = false);

  // Returns one difference for each path. Null, an empty list, an empty object and a missing field
  // are all the same. Of calls that did not succeed, only the statuses are compared.
  std::vector<FieldDifference> differences(const std::string& call, const Reply& first,
                                           const Reply& second);

  // Takes an answer about something that was never written. What changes there describes the node
  // or the cluster, in the answers of all calls.
  void learn_from_unused(const std::string& call, const Reply& reply);
  // Takes the answers of each node to one read, while nothing was written. A field varies if it
  // keeps taking new values at all of them. A list is unordered if one node has changed its order.
  void learn_from_repeats(const std::string& call, std::span<const std::vector<Reply>> by_node);
  void ignore(const std::string& pattern) { rules_.varies.push_back(pattern); }
  bool is_ignored(const std::string& field) const;

  // Returns the fields that were found to be noise, each with the reason.
  const std::map<std::string, std::string>& learnt() const { return learnt_; }

 private:
  nlohmann::json cleaned(const std::string& field, const Json& json);
  bool learn(const std::string& field, const char* reason);
  bool names_node(const std::string& text) const;

  NoiseRules rules_;
  const std::vector<std::string> nodes_;
  const bool several_versions_;
  std::map<std::string, std::string> learnt_;
  std::map<std::string, Json> unused_;  // the first answer of each call and status
};

}  // namespace faultline::api
