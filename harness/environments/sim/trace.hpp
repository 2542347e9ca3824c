// Trace: what happened inside a simulated cluster, for the diagrams that are drawn of it: every
// message and what became of it, and the lives, leaders and commits of nodes. JSON Lines, in the
// order in which it happened, `at` in nanoseconds of the run's time:
//
//   {"faultline-trace":1,"nodes":5}
//   {"at":1,"sent":7,"from":0,"to":1,"text":"AppendEntries 12..14"}   message 7; -1: the clients
//   {"at":2,"arrived":7}                                   maybe twice: it was duplicated
//   {"at":2,"lost":7,"why":"the link is cut"}              TCP may still send it again
//   {"at":3,"node":0,"is":"up"}                            or down, paused, resumed
//   {"at":4,"node":0,"leader":true,"term":3,"commit":17}   whenever one of them changed
//   {"at":5,"node":0,"says":{"term":3,"leads":true,"log":19,"commit":17}}
//
// The last line has what the node's messages of Raft have shown in that term: its log and its
// commit index are at least so long, and -1 if nothing is known. A leader's line is repeated while
// it sends appends or heartbeats.
//
// Services that nodes use count as nodes behind the others: the first line then has their names,
// "services":["lin-kv"]. A message that is JSON may be in its line, as "message". One that a
// real program sent has its bytes there as a string.
//
// It exists only if a trace was asked for, and changes nothing in the run. One thread at a time.
#pragma once

#include <cstdint>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/node.hpp"
#include "harness/core/result.hpp"

namespace faultline {
struct ProtocolMessage;
}  // namespace faultline

namespace faultline::sim {

inline constexpr const char* kTraceFile = "trace.jsonl";  // in the run directory

class Trace {
 public:
  using MessageId = std::uint64_t;

  // `clock` must outlive it. A file of that name is replaced.
  static Result<std::unique_ptr<Trace>> create(const std::string& path, const Clock& clock,
                                               int nodes,
                                               const std::vector<std::string>& services = {});

  // `message`: all of it, if it is JSON.
  MessageId sent(NodeId from, NodeId to, std::string_view text, std::string_view message = {});
  MessageId sent_bytes(NodeId from, NodeId to, std::string_view text, std::string_view bytes);
  void arrived(MessageId message);
  void lost(MessageId message, std::string_view why);
  void node_is(NodeId node, std::string_view state);
  void status(NodeId node, const NodeStatus& status);  // noted if it is another than before
  void says(NodeId node, const ProtocolMessage& message);

  // Everything is in the file. Error: it cannot be written.
  Result<void> finish();

 private:
  struct Said {
    std::int64_t term = -1;
    bool leads = false;
    std::int64_t log = -1;
    std::int64_t commit = -1;
    Time at = 0;  // of its line
    friend bool operator==(const Said&, const Said&) = default;
  };

  Trace(const std::string& path, const Clock& clock, int nodes,
        const std::vector<std::string>& services);

  const std::string path_;
  const Clock& clock_;
  std::vector<char> buffer_ = std::vector<char>(1 << 16);  // In virtual time each write is a stop.
  std::ofstream file_;
  MessageId next_message_ = 1;
  std::vector<NodeStatus> last_;  // by node
  std::vector<Said> said_ = std::vector<Said>(last_.size());
};

}  // namespace faultline::sim
