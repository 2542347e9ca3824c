// The program etcd that is installed on this machine, and how a node of a cluster runs it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/result.hpp"
#include "harness/environments/linux/obstacle.hpp"
#include "targets/etcd/etcd_options.hpp"

namespace faultline::etcd {

inline constexpr const char* kEtcdPackage = "etcd-server";  // Debian's

// Error: it is not installed, and how to install it.
local::Attempt<void> check_installed();

// "3.4.23"; runs `etcd --version`. Error: as above, or it says no version.
local::Attempt<std::string> installed_version();

// The same for the etcd at that path.
local::Attempt<std::string> version_of_program(const std::string& path);

// "http://10.99.0.1:2380"
std::string url_of(const LaunchingPower& launching, NodeId node, std::uint16_t port);

// How a node starts as a member of the cluster. A node that is removed and added again starts as a
// new member, with a data directory of its own.
struct MemberStart {
  // All members at that moment, the node included. etcd refuses to join a cluster with other
  // members.
  std::vector<NodeId> members;
  std::string data = "etcd";  // the data directory, within the node's directory
  bool joins = false;         // an existing cluster; the data of earlier members are deleted
  std::size_t version = 0;    // which of the options' versions it runs, if they have any
};

std::vector<std::string> command_line(const LaunchingPower& launching, NodeId node,
                                      const MemberStart& start, const EtcdOptions& options,
                                      std::string_view version);

}  // namespace faultline::etcd
