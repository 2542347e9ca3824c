// MessageTap: reads all that the hosts of a run write to each other. It names the messages in each
// write, and gives those of the protocol to its check. It changes nothing in the run. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/result.hpp"
#include "harness/messages/shown_leader.hpp"
#include "harness/messages/study/transcript.hpp"

namespace faultline::messages {

// This is one write to a socket, with the messages that its bytes complete.
struct TappedWrite {
  NodeId from = 0;
  NodeId to = 0;
  std::vector<ReadPtr> messages = {};
  std::vector<std::string> kinds = {};  // A MessageFilter goes by these.
  std::string point = {};        // These words follow "send node" in its point. It may have none.
  std::string text = {};         // This stands in a trace, unless it is empty.
  bool is_between_nodes = true;  // Other writes are read only for a trace.
  std::optional<std::size_t> number = {};  // The transcript knows it by this.
};
using WritePtr = std::shared_ptr<TappedWrite>;

// Both ends of a connection share this.
struct TappedConnection {
  struct Foreseen {
    std::string bytes;
    WritePtr write;
  };

  TappedConnection(std::uint64_t its_number, const Mapping* mapping)
      : number(its_number),
        conversation(mapping == nullptr ? nullptr : mapping->schema.get(),
                     mapping == nullptr ? std::nullopt : mapping->header) {}

  const std::uint64_t number;
  Conversation conversation;
  OpenRequests open;
  std::deque<Foreseen> foreseen;  // These were read before they were sent.
  // By side, this has the way and the time of the first write that has not become a message yet.
  std::array<std::optional<SentMessage>, 2> waiting;
  bool has_messages = false;
};
using ConnectionPtr = std::shared_ptr<TappedConnection>;

// Returns the value of a line of JSON, or a discarded one if it has none or is nested too deeply.
Json parse_neutral(std::string_view line);

class MessageTap {
 public:
  // Gives all lines so far to the target's decoder, and returns its answers to those from `first`
  // on, a line each.
  using Decode =
      std::function<Result<std::string>(const std::vector<std::string>& lines, std::size_t first)>;
  struct Setup {
    int nodes = 0;                                     // The further hosts only help them.
    std::shared_ptr<const Mapping> mapping = nullptr;  // Without it, kinds are those on the wire.
    MakeCheck make_check = nullptr;                    // It may be null.
    bool makes_texts = false;  // Then the messages of clients are read, too.
  };
  // The connection is null for a datagram.
  struct Route {
    ConnectionPtr connection;
    Side side;
    NodeId from;
    NodeId to;
  };

  MessageTap(Setup setup, Decode decode);

  // Returns null if the messages between these hosts are of no interest.
  ConnectionPtr connect(NodeId one, NodeId other);
  // Reads bytes that are about to be sent. Returns null if they are of no interest.
  WritePtr read(const Route& route, std::string_view bytes, Time now);
  // Does the same ahead of time, for a write that will come after `earlier` others on its route.
  WritePtr foresee(const Route& route, std::string_view bytes, std::size_t earlier, Time now);
  // These tell the check of events, in their order.
  void note_sent(const WritePtr& write, Time now);
  void note_arrived(const WritePtr& write);
  void note_start(NodeId node);
  // Takes a message in the neutral form that a node has printed before it sent it.
  void note_printed(NodeId from, NodeId to, const Json& message, Time now);
  void give_up(const std::string& problem, Time now);

  // A decoder is asked only when its answers are needed. This fills in all writes so far.
  void catch_up();
  // An interim report is cheap unless it has a new breach, but its tally may be out of date.
  std::optional<ProtocolReport> report(bool is_interim = false);
  std::optional<Leader> leader();
  bool reads_raft() const { return setup_.mapping && setup_.mapping->protocol == Protocol::raft; }
  bool reads_logs() const { return setup_.mapping && setup_.mapping->is_printed; }

 private:
  struct Event {
    enum class Kind : std::uint8_t { read, sent, arrived, start } kind;
    WritePtr write = {};
    Time at = 0;
    NodeId node = 0;
  };

  bool is_node(NodeId host) const { return host >= 0 && host < setup_.nodes; }
  bool has_decoder() const { return setup_.mapping && !setup_.mapping->decoder.empty(); }
  WritePtr read_anew(const Route& route, std::string_view bytes, Time now);
  void add(const WireMessage& wire, OpenRequests* open, Time now, TappedWrite& write);
  void add_neutral(const Json& fields, Time now, TappedWrite& write);
  void note_unread(bool is_final);
  void note_undecoded(TappedConnection& connection, Side side, std::string problem);
  void note(Event event);
  void tell_check(const Event& event);

  const Setup setup_;
  const Decode decode_;
  std::optional<GroupChecks> checks_;
  std::optional<ProtocolReader> reader_;
  std::optional<Transcript> transcript_;  // There is none if the mapping leaves nothing to guess.
  std::size_t weighed_ = 0;  // The second reading has weighed so many breaches of the first,
  std::vector<RuleBreach> breaches_;  // and has found these.
  ShownLeader shown_;
  std::optional<std::string> shown_group_;  // The leader is that of the first group.
  std::vector<ConnectionPtr> watched_;      // These may still have bytes that were never read.
  std::size_t max_watched_ = 0;
  int mute_connections_ = 0;  // These have ended with bytes, but without any message.
  std::uint64_t connections_ = 0;
  std::vector<std::string> lines_;  // for the decoder
  std::size_t answered_ = 0;        // of those
  std::vector<Event> waiting_;      // for its answers
  bool has_decoder_failed_ = false;
};

}  // namespace faultline::messages
