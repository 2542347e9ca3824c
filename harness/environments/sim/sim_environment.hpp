// SimEnvironment: a whole cluster in one thread and in virtual time. The same seed gives the same
// run, byte for byte, on any machine: no real clock, no thread, no chance but the given Rng.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/point_power.hpp"
#include "harness/core/protocol/message_power.hpp"
#include "harness/core/version_power.hpp"
#include "harness/environments/sim/event_queue.hpp"
#include "harness/environments/sim/hosted_node.hpp"
#include "harness/environments/sim/network.hpp"
#include "harness/environments/sim/points.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/environments/sim/witness.hpp"

namespace faultline::sim {

class SimEnvironment final : public Environment,
                             private NetworkPower,
                             public ProcessPower,  // by which the next one is found
                             public PointPower,
                             public MessagePower,
                             private ClockPower,
                             public HostingPower,  // by which the next one is found
                             public ReplacingPower,
                             private Outlet {
 public:
  // With `trace` it keeps one (see Trace) in the directory that it is prepared with; with `witness`
  // it looks for broken promises.
  SimEnvironment(int nodes, const LinkBehaviour& behaviour, const Rng& rng, bool trace = false,
                 bool witness = false);
  ~SimEnvironment() override;

  // Makes nodes report their points, which takes time. Call it before they start.
  void count_points();
  // These, too, take time, and must be called before the nodes start.
  void check_protocol(std::unique_ptr<ProtocolCheck> check) { check_ = std::move(check); }
  void filter_messages() { filter_.emplace(); }

  int size() const override { return static_cast<int>(nodes_.size()); }
  Clock& clock() override { return clock_; }
  Powers powers() override { return {this, this, this, this, nullptr}; }
  Result<void> prepare(const std::string& directory) override;
  void reseed(std::uint64_t seed) override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override;
  std::vector<BrokenPromise> take_broken_promises() override { return witness_.take(); }
  bool hears_logs() const override { return true; }
  std::vector<LogLine> take_log_lines() override;

 private:
  void cut(const Grudge& links) override { network_.cut(links); }
  void heal() override { network_.heal(); }
  void impair(const Links& links, const LinkFault& fault) override {
    network_.impair(links, fault);
  }
  void lose_next(NodeId from, NodeId to) override { network_.lose_next(from, to); }

  bool kill(NodeId node) override;
  bool start(NodeId node) override;
  bool pause(NodeId node) override { return at(node).pause(); }
  bool resume(NodeId node) override { return at(node).resume(); }
  void set_rate(NodeId node, int permille) override { at(node).set_clock_rate(permille); }

  std::vector<PointCount> points() override { return points_->counts(); }
  Task<std::optional<Strike>> await_trap(Trap trap, Time deadline) override {
    return points_->await_trap(std::move(trap), deadline);
  }
  void cancel_trap() override { points_->cancel_trap(); }
  std::vector<PointVisit> take_visits() override { return points_->take_visits(); }
  bool kill_processes(NodeId node) override;
  void reset_connections(NodeId node);
  void reset_connection(NodeId node, RequestId request);

  void set_message_rules(const std::vector<MessageRule>& rules) override;
  MessageCounts message_counts() override { return filter_ ? filter_->counts() : MessageCounts(); }
  std::vector<SeenMessage> take_messages() override {
    return filter_ ? filter_->take_messages() : std::vector<SeenMessage>();
  }
  std::optional<ProtocolReport> protocol_report() override {
    return check_ ? std::optional(check_->report()) : std::nullopt;
  }

  Result<void> install(HostedProgram program) override;
  Result<void> replace(NodeId node, const HostedProgram& program) override;
  Task<Answer> request(NodeId node, Bytes request, Duration timeout) override;
  Task<std::optional<NodeStatus>> status(NodeId node) override;
  Task<std::vector<std::optional<NodeStatus>>> statuses(int count) override;

  void send(NodeId from, NodeId to, Bytes message) override {
    send_after(0, from, to, std::move(message));
  }
  void reply(NodeId from, RequestId request, Bytes bytes) override;
  void mistreat(NodeId from, Effects::Effect effect, const Strike& strike) override;
  void let_arrive(NodeId from) override { network_.let_arrive(from); }
  void send_after(Duration held_back, NodeId from, NodeId to, Bytes message);

  // Something of a client's connection on its way.
  struct Crossing {
    NodeId from;
    NodeId to;
    std::size_t bytes;
    std::function<void()> arrive;
    Trace::MessageId traced;
    Duration patience;  // until it is sent again, should it be lost
  };
  // Takes it across as TCP would: what is lost or cut off is sent again, later each time, and given
  // up in the end. `what` it is, and for which request, is for the trace.
  void carry(NodeId from, NodeId to, std::size_t bytes, std::string_view what, RequestId request,
             std::function<void()> arrive);
  void transmit(Crossing crossing);
  void transmit_again(Crossing crossing);

  // This is one copy of a message between nodes on its way.
  struct Flight {
    NodeId from;
    NodeId to;
    std::uint64_t number;  // as the network counts
    Trace::MessageId traced;
    Bytes bytes;
    MessagePtr seen;  // It is null if nobody reads the messages.
  };
  MessagePtr read_message(NodeId from, NodeId to, const Bytes& message);
  void deliver(Flight flight);
  void hand_over(Flight flight);

  // What is noted of a message, if there is a trace.
  Trace::MessageId trace_sent(NodeId from, NodeId to, const Bytes& message);
  void trace_lost(Trace::MessageId message, std::string_view why);
  void trace_arrived(Trace::MessageId message);

  HostedNode& at(NodeId node) { return *nodes_[static_cast<std::size_t>(node)]; }
  void answer(RequestId request, Answer answer);

  struct Waiting {
    NodeId node;
    std::function<void(Answer)> resume;
  };

  asio::io_context io_;
  EventQueue clock_;
  Rng rng_;
  const bool wants_trace_;
  std::unique_ptr<Trace> trace_;  // null: there is none
  Witness witness_;
  Network network_;
  std::unique_ptr<Points> points_;
  std::unique_ptr<ProtocolCheck> check_;  // It may be null.
  std::optional<MessageFilter> filter_;
  std::vector<std::pair<Flight, std::vector<std::string>>> held_;  // with their kinds
  std::vector<NodeFactory> factories_;  // by node
  std::vector<std::unique_ptr<HostedNode>> nodes_;
  std::vector<int> lives_;          // how often each node was started
  std::vector<std::size_t> taken_;  // lines of each node's log
  RequestId next_request_ = 1;
  std::map<RequestId, Waiting> waiting_;  // ordered: it is iterated when a node dies
};

}  // namespace faultline::sim
