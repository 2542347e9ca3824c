// Node: one member of an embedded cluster, as a pure state machine.
//
// Inputs go in (a message, a request, a tick), effects come out; no thread, no clock, no socket, no
// file inside. So the same code runs in the simulator and as a real process, and a unit test needs
// nothing but the node itself.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"

namespace faultline {

using NodeId = std::int32_t;      // 0, 1, 2, ...; shown to people as n1, n2, n3, ...
using Bytes = std::string;        // an encoded message, request or record
using RequestId = std::uint64_t;  // made by the environment; names where a reply goes

// Where the clients are, as an end of a link: the one port of all of them. No node.
inline constexpr NodeId kClients = -1;

std::string node_name(NodeId node);  // "n1" for 0, "clients" for kClients

// The node that leads, and its term (or ballot, or epoch) if that is known.
struct Leader {
  NodeId node = 0;
  std::optional<std::uint64_t> term;
  std::vector<NodeId> others;  // These lead, too, where each part of the data has its own leader.

  // Not explicit: of most only the node is of interest.
  Leader(NodeId who, std::optional<std::uint64_t> when = std::nullopt) : node(who), term(when) {}
  friend bool operator==(const Leader&, const Leader&) = default;
};

struct Claim;
struct ProtocolMessage;  // protocol/protocol_message.hpp

// A statement that always holds inside a cluster, according to the protocol's paper. A node claims
// what it does, and the simulator, which sees all nodes, compares the claims.
struct Promise {
  enum class Kind : std::uint8_t {
    agreed,     // of a subject all nodes say the same, whenever they do
    decided,    // so, too; subjects are places in an order, and those before it are decided as well
    steady,     // each node always says the same of it
    rising,     // each node's `number` for it never gets smaller
    kept,       // none yet: a node has `what` on its disk
    on_quorum,  // `number` of the nodes `among` have kept it
    up_to_date,  // up to `number` it knew all that was decided when request `subject` arrived
    current,     // up to `number` it knows all that is decided
  };
  Kind kind;
  std::string_view text;              // "no two nodes apply different entries at one index"
  std::string (*told)(const Claim&);  // behind a node's name: "applied entry 12: write 5 3, term 2"
  const Promise* kept = nullptr;      // of on_quorum
};

struct Claim {
  const Promise* promise = nullptr;
  std::uint64_t subject = 0;  // an index, a slot, a term, ...
  Bytes what = {};
  std::uint64_t number = 0;
  std::vector<NodeId> among = {};
  std::size_t after = 0;      // so many effects
  std::uint64_t decided = 0;  // by whomever, when it was made: whoever sees all nodes knows
};

// The effects that a node asks for, in order. The environment carries them out one after the other,
// and the node handles no further input until they are done: it is one thread, and blocks in fsync.
struct Effects {
  struct Write {
    Bytes record;
  };               // append to this node's log; lost by a crash unless synced
  struct Sync {};  // what was written so far survives a crash
  struct Rewrite {
    std::vector<Bytes> records;
  };  // the log is these records from now on, safely: a crash leaves either the old log or this one
  struct Send {
    NodeId to;
    Bytes message;
  };  // may be lost, delayed, duplicated, reordered
  struct Reply {
    RequestId request;
    Bytes answer;
  };
  using Effect = std::variant<Write, Sync, Rewrite, Send, Reply>;

  std::vector<Effect> list;
  std::vector<std::string> log;  // lines for the node's log file
  // They count once something leaves the node after them: until then nobody can rely on them.
  std::vector<Claim> claims;
  bool witnessed = false;  // else nobody listens, and claims need not be made

  void write(Bytes record) { list.emplace_back(Write{std::move(record)}); }
  void rewrite(std::vector<Bytes> records) { list.emplace_back(Rewrite{std::move(records)}); }
  void sync() { list.emplace_back(Sync{}); }
  void send(NodeId to, Bytes message) { list.emplace_back(Send{to, std::move(message)}); }
  void claim(Claim claim) {
    claim.after = list.size();
    if (witnessed) claims.push_back(std::move(claim));
  }
  void reply(RequestId to, Bytes answer) { list.emplace_back(Reply{to, std::move(answer)}); }
};

// The status that a node reports to an operator.
struct NodeStatus {
  bool leader = false;
  std::uint64_t term = 0;    // term, ballot or epoch
  std::uint64_t commit = 0;  // how much of the log is decided; 0 if there is no log
};

// `now` is this node's own monotonic clock: it may begin elsewhere and go faster or slower than
// those of others.
class Node {
 public:
  virtual ~Node() = default;
  // Called once, before anything else: `durable` holds the records synced in earlier lives, in
  // order (and possibly some that were written but not synced).
  virtual void start(std::span<const Bytes> durable, Time now, Effects& out) = 0;
  virtual void receive(NodeId from, std::string_view message, Time now, Effects& out) = 0;
  virtual void request(RequestId id, std::string_view request, Time now, Effects& out) = 0;
  virtual void tick(Time now, Effects& out) = 0;  // every few milliseconds
  virtual NodeStatus status() const = 0;
  // Replaces the stream of random numbers that the node was made with.
  virtual void draw_from([[maybe_unused]] const Rng& rng) {}
  // A message of these nodes as people name it ("AppendEntries 12..14"), for a trace.
  virtual std::string describe([[maybe_unused]] std::string_view message) const {
    return "message";
  }
  // Puts a message of these nodes into the neutral form of their protocol, if it has one.
  virtual void read_message([[maybe_unused]] std::string_view message,
                            [[maybe_unused]] ProtocolMessage& neutral) const {}
};

// Makes the program of node `id` in a cluster of `size`; `rng` is the node's own stream.
using NodeFactory = std::function<std::unique_ptr<Node>(NodeId id, int size, Rng rng)>;

}  // namespace faultline
