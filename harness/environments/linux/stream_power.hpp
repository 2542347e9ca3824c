// StreamPower: gives the programs of nodes two pipes as their standard input and output, whose
// other ends the controller has. Only standard error then goes to a node's log. An environment that
// has this power is found by a cast of its ProcessPower. On the event loop.
#pragma once

#include <functional>
#include <utility>

#include "harness/core/node.hpp"
#include "harness/core/result.hpp"
#include "harness/environments/linux/pipe.hpp"

namespace faultline::local {

// Descriptors of a program's ends of the pipes, or -1 if it has none.
struct NodeStreams {
  int input = -1;
  int output = -1;
};

class StreamPower {
 public:
  // Takes the controller's ends, which do not block.
  using Connect = std::function<void(NodeId node, FileDescriptor input, FileDescriptor output)>;

  virtual ~StreamPower() = default;
  // From now on `connect` is called whenever a node's program has been started.
  void pipe_streams(Connect connect) { connect_ = std::move(connect); }

 protected:
  // Calls `start`, which returns whether it has started the node's program, and returns its result.
  Result<bool> start_with_streams(NodeId node,
                                  const std::function<Result<bool>(NodeStreams)>& start) const {
    if (!connect_) return start({});
    auto input = open_pipe();
    auto output = open_pipe();
    if (!input) return input.error();
    if (!output) return output.error();
    unblock(input->to);
    unblock(output->from);
    Result<bool> started = start({input->from.get(), output->to.get()});
    if (started && *started) connect_(node, std::move(input->to), std::move(output->from));
    return started;
  }

 private:
  Connect connect_;
};

}  // namespace faultline::local
