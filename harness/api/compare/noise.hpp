// Noise: finds the differences between two answers, and learns which fields are not data.
//
// A field is noise only if one of the `learn` methods shows it, or if its value names a node.
// A difference between two nodes or two leaders is not enough, because a bug looks the same.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/api/tested_api.hpp"

namespace faultline::api {

struct FieldDifference {
  std::string path;  // "/jobs/*/attempts", or "status"
  std::string first;
  std::string second;
  bool is_of_order = false;    // Both lists have the same items.
  std::string pointer = path;  // "/jobs/2/attempts"
};

// Returns one difference for each path.
std::vector<FieldDifference> differences_between(nlohmann::json first, nlohmann::json second);

// These are two of the reasons for which a field is noise.
inline constexpr const char* kEverChanging = "it changes from one read to the next";
inline constexpr const char* kOfNode = "it names a node";

class Noise {
 public:
  // `nodes` are the names and addresses of the nodes.
  Noise(NoiseRules rules, std::vector<std::string> nodes);

  // Returns one difference for each path. Null, an empty list, an empty object and a missing field
  // are all the same. Of calls that did not succeed, only the statuses are compared.
  std::vector<FieldDifference> differences(const std::string& call, const Reply& first,
                                           const Reply& second);

  // Returns the answer without its noise.
  nlohmann::json data_of(const std::string& call, const Json& body) {
    return cleaned(call + " ", body);
  }

  // Takes an answer about something that was never written. What changes there describes the node
  // or the cluster, if the answer about a real thing has the same value in that place.
  void learn_from_unused(const std::string& call, const Reply& reply);
  // Takes three answers of one node to one read, with a login between each two.
  void learn_from_logins(const std::string& call, const Reply& oldest, const Reply& middle,
                         const Reply& newest);
  // Takes the answers of each node to one read, while nothing was written. A field varies if it
  // keeps taking new values at all of them. A list is unordered if one node keeps changing its
  // order.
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
  std::map<std::string, std::string> learnt_;
  std::map<std::string, Json> unused_;  // the first answer of each call and status
  // These fields have changed in such answers, and have had these values.
  std::map<std::string, std::set<std::string>> suspects_;
};

}  // namespace faultline::api
