// EtcdOptions: how the etcd of a run is started and spoken to. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"
#include "targets/etcd/lock_client.hpp"
#include "targets/etcd/nodes.hpp"
#include "targets/etcd/snapshots.hpp"

namespace faultline::etcd {

struct EtcdVersion {
  std::string name;        // as --versions has it
  std::string folder;      // empty: it is installed
  std::string program;     // the path of its etcd
  std::string number;      // "3.4.23"
  std::string image = {};  // for containers, which need only this and the name; empty: their own
};

struct EtcdOptions {
  std::vector<EtcdVersion> versions;  // nodes begin with the first; none: the installed etcd
  std::string object = "register";    // what clients work on, see Workload::object
  ClientOptions client;
  LockOptions locks;  // and of elections
  std::uint16_t peer_port = 2380;
  Duration heartbeat_interval = 100 * kMillisecond;  // etcd's own defaults
  Duration election_timeout = kSecond;
  std::optional<bool> pre_vote;  // nullopt: the default of the version
  bool has_small_limits = false;  // on the batches of its database, and on old files
  bool verifies = false;          // Members check their own state, and exit if it is wrong.
  Snapshots snapshots;
  Rng store_clients{1};  // draws how the clients of the object "store" differ
  // The past is thrown away all the time, and that is what the run is about.
  bool compacts = false;
  // Compactions of everything end at the newest deletion. Some stores then lose that one, which
  // ends a run before it can show anything else.
  bool compacts_to_deletions = false;
  // How much of its history etcd keeps when clients watch; older revisions are compacted, and a
  // watch that comes late has lost them. 0: it keeps everything.
  Duration history = 5 * kSecond;
  Duration start_timeout = 30 * kSecond;         // for every node to be healthy
  Duration status_timeout = 250 * kMillisecond;  // for nodes to say who leads
  Duration command_timeout = 2 * kSecond;        // for an answer to what an operator asks for
  Duration join_timeout = 5 * kSecond;           // for a new member to be up
  // Members give up a connection on which they have heard nothing for 5 s.
  Duration connections_end = 6 * kSecond;
};

}  // namespace faultline::etcd
