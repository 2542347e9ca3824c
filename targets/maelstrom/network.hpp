// Network: carries the messages of a Maelstrom test between nodes, clients and services. It delays
// them, and loses those whose link is cut or impaired; messages of clients take no time, since
// a delay there would only hide what nodes do wrong. It also keeps what there is to tell of the
// messages: a trace of each, how many there were, and what nodes said that is no message.
//
// On the event loop; the clock must outlive it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/protocol/protocol_source.hpp"
#include "harness/environments/sim/network.hpp"
#include "harness/environments/sim/trace.hpp"
#include "targets/maelstrom/body_tap.hpp"
#include "targets/maelstrom/latency.hpp"
#include "targets/maelstrom/message.hpp"
#include "targets/maelstrom/services.hpp"

namespace faultline::maelstrom {

// In the run's directory: how many messages and requests there were, and what was no message.
inline constexpr const char* kMessagesFile = "messages.json";

struct NetworkOptions {
  int nodes = 5;
  int first_number = 1;  // of the nodes: 1 if they are called n1, n2, ...
  Latency latency;
  messages::MessageTap::Setup tap = {};  // With a mapping, the rules of a protocol are checked.
};

class Network final : public NetworkPower,
                      public ProtocolSource,
                      public std::enable_shared_from_this<Network> {
 public:
  using Receive = std::function<void(const Message&)>;

  Network(Clock& clock, const NetworkOptions& options, const Rng& rng);

  int size() const { return options_.nodes; }
  std::string name_of(NodeId node) const;  // as nodes call one another
  std::vector<std::string> names() const;

  // Whoever has that name gets its messages from now on, until it is removed.
  void add(const std::string& name, Receive receive);
  void remove(const std::string& name) { receivers_.erase(name); }
  std::string next_client() { return "c" + std::to_string(next_client_++); }

  void send(Message message);
  // A line that the node wrote to its standard output.
  void take_line(NodeId node, std::string_view line);

  // Notes what a node did that the protocol does not allow: "n1 printed 'hello': it is not JSON".
  // It is as if the node had done nothing, which may do no harm.
  void complain(std::string what);
  const std::vector<std::string>& complaints() const { return complaints_; }  // the first few

  // Counts a request of a client. `fault` says why the protocol does not allow the node's answer,
  // and is empty if it does, or if there was none.
  void count_request(NodeId node, const Json& request, const std::optional<Message>& answer,
                     bool succeeded, const std::string& fault);

  // Traces all messages into this directory.
  Result<void> keep_in(const std::string& directory);
  // Writes kMessagesFile, and the end of the trace.
  Result<void> finish();

  void cut(const Grudge& links) override { links_.cut(links); }
  void heal() override { links_.heal(); }
  void impair(const Links& links, const LinkFault& fault) override { links_.impair(links, fault); }
  void lose_next(NodeId from, NodeId to) override { links_.lose_next(from, to); }
  void draw_from(const Rng& rng) { rng_ = rng; }  // for latencies

  void note_start(NodeId node);  // The node's program starts, and remembers only its files.
  std::optional<ProtocolReport> protocol_report() override;

 private:
  struct Count {
    std::int64_t sent = 0;
    std::int64_t received = 0;
  };
  struct Requests {  // of one type
    std::int64_t sent = 0;
    std::int64_t succeeded = 0;
    std::string first_complaint;
  };
  // One end of a message. Services have no links: they can always be reached.
  struct End {
    enum class Kind : std::uint8_t { node, client, service } kind = Kind::client;
    NodeId place = kClients;  // in the trace
  };
  struct Envelope {
    Message message;
    End from;
    End to;
    sim::Trace::MessageId traced = 0;
    messages::WritePtr tapped = {};
  };

  std::optional<End> end_named(std::string_view name) const;
  void add_services(const Rng& rng);
  // Whether faults of links can strike the message.
  static bool has_link(const Envelope& envelope);
  Time arrival(Duration delay) const;
  std::vector<Duration> delays(const Envelope& envelope);
  void deliver(const Envelope& envelope);
  void lose(const Envelope& envelope, std::string_view why);
  Count& count_of(const Envelope& envelope);

  Clock& clock_;
  const NetworkOptions options_;
  Rng rng_;
  sim::Network links_;
  std::map<std::string, std::shared_ptr<const Receive>, std::less<>> receivers_;
  std::vector<NamedService> services_;
  std::int64_t next_client_ = 0;
  std::unique_ptr<sim::Trace> trace_;
  std::optional<BodyTap> tap_;
  std::string directory_;
  Count of_clients_;
  Count of_servers_;
  std::map<std::string, Requests> requests_;
  std::vector<std::string> complaints_;
  std::int64_t complained_ = 0;
};

}  // namespace faultline::maelstrom
