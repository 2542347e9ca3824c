// MessageLog: the messages that have arrived, or were held or dropped, as far as waits may still
// need them. It decides which of them can end which wait. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/protocol/message_filter.hpp"

namespace faultline::scenario {

class MessageLog {
 public:
  // These say how old the messages of a wait may be.
  enum class Since : std::uint8_t {
    last_wait,  // They follow the latest fault, and the latest wait for other kinds.
    fault,
    now
  };
  struct Watch {
    std::vector<std::string> selectors;  // These three take any message if they are empty.
    NodeSet senders = {};
    NodeSet receivers = {};
    std::size_t next = 0;                 // The messages before this one were looked at.
    std::size_t ended_waits = 0;          // So many had ended when this one began.
    std::vector<std::size_t> taken = {};  // These have fitted.
  };

  void add(std::vector<SeenMessage> messages);
  void forget();  // Later waits do not see the messages so far.

  // Each watch must be closed. If it has ended its wait, no later wait takes the same messages.
  Watch open(Watch watch, Since since);
  void close(const Watch& watch, bool has_ended_wait);
  // Returns the sender of the next message that fits, or nullopt if there is none yet.
  std::optional<NodeId> take(Watch& watch) const;

  // Returns the highest term or ballot that a message has shown. Pre-votes do not count.
  std::int64_t term() const { return term_; }

 private:
  struct Entry {
    SeenMessage message;
    std::size_t wait = 0;  // It has ended the wait with this number, which counts from 1.
  };

  std::vector<Entry> entries_;
  std::size_t after_fault_ = 0;
  std::size_t after_other_kinds_ = 0;    // This is the first position for a wait for `kinds_`,
  std::size_t after_wait_ = 0;           // and this for a wait for other kinds.
  std::vector<std::string> kinds_ = {};  // of the latest wait that has ended
  std::size_t ended_waits_ = 0;
  int open_watches_ = 0;
  std::int64_t term_ = 0;
};

}  // namespace faultline::scenario
