// Connections: the transports of a run. Clients and comparisons share them, so that as few programs
// are started as possible. They log in when that is needed. On the run's event loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "harness/api/credentials.hpp"

namespace faultline::api {

// Makes a transport to the node. `count` says how many were made for that node before.
using MakeTransport = std::function<std::unique_ptr<Transport>(NodeId node, int count)>;

class Connections {
 public:
  Connections(const TestedApi& api, MakeTransport make) : api_(api), make_(std::move(make)) {}

  // The reply has the kind that the user has given to its status. The references must outlive the
  // task.
  Task<Reply> send(NodeId node, const Call& call, const Json& arguments, Duration timeout);
  // Does the same, and joins all pages of a listing. That is not atomic.
  Task<Reply> read_to_end(NodeId node, const Call& call, const Json& arguments, Duration timeout);

  // The API must have a login.
  Task<Reply> log_in(NodeId node, Duration timeout);
  bool has_logged_in() const { return logins_ > 0; }

 private:
  struct OfNode {
    std::vector<std::unique_ptr<Transport>> idle;
    int count = 0;
  };

  Task<Reply> send_once(NodeId node, const Call& call, const Json& arguments, Duration timeout);
  Task<Reply> send_after_login(NodeId node, const Call& call, const Json& arguments,
                               Duration timeout);

  const TestedApi& api_;
  const MakeTransport make_;
  std::map<NodeId, OfNode> nodes_;
  Credentials credentials_{api_};
  Json login_arguments_ = api_.login ? api_.login->arguments : Json();
  int logins_ = 0;                  // that have succeeded
  std::set<std::string> admitted_;  // the calls that have got past the check of their credentials
  std::map<std::string, int> turned_away_;  // by call: how often a new token has not helped
  std::set<std::string> paged_;             // the calls that have answered for a later page
};

}  // namespace faultline::api
