// Places: what the placeholders of a description stand for in a cluster: {address}, {peers:7000},
// {set:reads}. Refers to the environment's power and to the description, which must outlive it.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/value.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/setting.hpp"

namespace faultline::folder {

class Places {
 public:
  using More = std::map<std::string, std::string>;  // the values of further placeholders

  // `folder` is the target's own, as the nodes see it, and `cache` what it may write to. Without a
  // description there are no roles, lists or variables. `programs` is the folder into which the
  // target's programs were installed, if it names any.
  Places(const LaunchingPower& launching, int size, std::string folder, std::string cache,
         Settings settings, const TargetDescription* description = nullptr,
         std::string programs = {});

  // Returns a copy in whose lists `node` has changed places with the first node, unless one of the
  // two is `fixed`.
  Places with_first(NodeId node, NodeId fixed = kClients) const;

  // For a node; asserts that the placeholder is one that the description may have.
  Value value_of(const Placeholder& placeholder, NodeId node) const;
  std::string fill(const Template& text, NodeId node) const;
  std::vector<std::string> fill(const Command& command, NodeId node, const More& more = {}) const;
  // `member`: the node that a change of members is about.
  std::vector<std::string> fill(const Command& command, NodeId node, NodeId member) const;
  // Sets the folder of the version that a node runs: its {version}. Until then, and if the folder
  // is empty, that is the folder of the target's programs.
  void set_version(NodeId node, const std::string& folder) { versions_[node] = folder; }
  // "10.99.0.1,10.99.0.2"; of all, or of all but one.
  std::string addresses(const std::string& port = {}, NodeId except = kClients) const;

  // Returns the number by which the first node is known in answers. It is 0 if the nodes are
  // started with their {index} and not with their {number}, and otherwise 1.
  int first_number() const;

  const Role& role_of(NodeId node) const { return *roles_.at(static_cast<std::size_t>(node)); }
  // Returns the nodes of a role, or all nodes if the name is empty.
  std::vector<NodeId> nodes_of(const std::string& role) const;

  // Returns the command line that starts the node's program.
  std::vector<std::string> start_command(NodeId node) const;
  bool starts_with_secret(NodeId node) const;  // in that line, or among its variables
  // Returns how `argv` is run on the node: with the node's variables and the target's programs.
  ProgramStart on_node(std::vector<std::string> argv, NodeId node) const;
  // Returns the command line of a client of the node. It finds the target's programs.
  std::vector<std::string> client_command(const Command& command, NodeId node) const;

 private:
  std::vector<std::string> items_of(const NodeList& list, NodeId node) const;
  std::string version_of(NodeId node) const;
  std::vector<std::string> with_programs(std::vector<std::string> argv, NodeId node) const;

  const LaunchingPower& launching_;
  const int size_;
  const std::string folder_;
  const std::string cache_;
  const Settings settings_;
  const TargetDescription* const description_;
  const std::string programs_;
  const std::vector<const Role*> roles_;  // by node
  std::map<NodeId, std::string> versions_;
  NodeId first_ = kClients;  // These two are the arguments of with_first().
  NodeId fixed_ = kClients;
};

}  // namespace faultline::folder
