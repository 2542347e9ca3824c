// Nodes: the nodes of an etcd cluster, as one client asks them.
//
// The client belongs to one node, its home, and asks it first, so that a client on the minority
// side of a partition stays there; a node that cannot help is followed by the next one, and after
// each round there is a little pause. One request at a time. On the event loop; refers to the
// environment, which must outlive it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/op.hpp"
#include "targets/engine/http_connection.hpp"
#include "targets/etcd/etcd_answer.hpp"

namespace faultline::etcd {

inline const Symbol kNoAnswer = Symbol::of("no-answer");  // of a read: nobody had one in time

struct ClientOptions {
  // Reads are, and so may be stale. They go to all nodes, as through a load balancer: who always
  // asks the same one would hardly see how far others are behind. Whose turn it is depends on the
  // time alone, so that a read goes where it went when others are left out of a run.
  bool serializable = false;
  std::uint16_t port = 2379;                      // where nodes listen for clients
  Duration op_timeout = 2 * kSecond;              // from the invocation to giving up
  Duration read_timeout = kSecond;                // for one node's answer to a read
  Duration connect_timeout = 500 * kMillisecond;  // for a connection to be made
  Duration retry_interval = 30 * kMillisecond;    // the pause when every node was asked
  bool stays = false;                             // home alone is asked, whatever happens to it
};

class Nodes {
 public:
  // The environment must launch programs (Powers::launching).
  Nodes(Environment& environment, NodeId home, const ClientOptions& options);

  // Has an op carried out by `request`, and judges the answer (etcd_answer.hpp). etcd carries out
  // what it is sent twice twice: so a write that may have been received is never sent again.
  Task<Op> carry_out(Op op, HttpRequest request);
  // The same with a judge of its own, who outlives the call. `is_read`: the op changes nothing, and
  // whoever keeps silent is soon followed by the next node.
  using Judge = std::function<Judgement(const Op&, const HttpAnswer&)>;
  Task<Op> carry_out(Op op, HttpRequest request, bool is_read, const Judge& judge);

  // Until somebody has it: sent to one node at most.
  Task<HttpAnswer> ask_one(HttpRequest request, Time deadline);
  // Until somebody says that it is done (200), or that there is no such thing (404). Only for what
  // may be done twice.
  Task<HttpAnswer> ask_all(HttpRequest request, Time deadline);
  // Once, and nobody but home.
  Task<HttpAnswer> ask_home(HttpRequest request, Time deadline);

  // Whom ask_one and ask_all ask first: home, or who comes after those that did not help.
  void go_home() { next_ = static_cast<std::size_t>(home_); }

 private:
  // To the next node, after a pause if all were asked.
  Task<> go_on(std::size_t asked, Time deadline);

  Environment& environment_;
  const NodeId home_;
  const ClientOptions options_;
  std::vector<std::unique_ptr<HttpConnection>> connections_;  // one a node, connected when used
  std::size_t next_;
};

}  // namespace faultline::etcd
