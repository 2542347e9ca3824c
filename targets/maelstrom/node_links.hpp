// NodeLinks: the standard input and output of nodes, which are two pipes, as in Maelstrom. A node
// that is killed and started again gets new ones.
//
// On the event loop. The listener is called from there, and never again once this object is gone.
#pragma once

#include <csignal>
#include <functional>
#include <map>
#include <memory>
#include <string_view>

#include "harness/core/clock.hpp"
#include "harness/environments/linux/stream_power.hpp"

namespace faultline::maelstrom {

class NodeLinks {
 public:
  struct Listener {
    std::function<void(NodeId)> joined;                       // its program has been started
    std::function<void(NodeId, std::string_view line)> said;  // without the end of the line
    std::function<void(NodeId)> left;                         // its output has ended
  };

  // Connects the nodes that are started from now on. `streams` must outlive it.
  NodeLinks(local::StreamPower& streams, asio::any_io_executor executor, Listener listener);
  ~NodeLinks();
  NodeLinks(const NodeLinks&) = delete;
  NodeLinks& operator=(const NodeLinks&) = delete;

  void send(NodeId node, std::string_view line);  // to its standard input, if it is there

 private:
  class Link;

  void connect(NodeId node, FileDescriptor input, FileDescriptor output);

  local::StreamPower& streams_;
  const asio::any_io_executor executor_;
  const Listener listener_;
  const sighandler_t on_broken_pipe_;  // as it was before
  std::map<NodeId, std::shared_ptr<Link>> links_;
};

}  // namespace faultline::maelstrom
