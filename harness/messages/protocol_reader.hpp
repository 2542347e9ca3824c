// ProtocolReader: turns decoded messages into those of a protocol, as one mapping reads them. It
// keeps count of what it has found, and of what it has not understood. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/messages/missing_fields.hpp"
#include "harness/messages/reply_pairs.hpp"

namespace faultline::messages {

class ProtocolReader {
 public:
  struct Reading {
    ReadPtr message;                               // Its kind is `other` if no rule is about it.
    std::string label = {};                        // The mapping has this name for such a message.
    std::shared_ptr<const WireMessage> item = {};  // It was this item of a batch.
    bool is_mapped = false;                        // The mapping gives its kind.
  };
  struct KindSeen {
    std::int64_t count = 0;
    FoundPaths paths = {};
    std::string detail = {};  // This is a sample, unless the kind is one of the protocol.
  };
  using KindsSeen = std::map<std::pair<MessageKind, std::string>, KindSeen>;  // by wire_name(), too

  explicit ProtocolReader(const Mapping& mapping);  // The mapping must outlive this.

  // Returns one reading, or one for each message of a batch. `open` belongs to the connection.
  // `way` has the sender, the receiver and the time.
  std::vector<Reading> read(const WireMessage& wire, const SentMessage& way, OpenRequests& open);
  // Notes that nothing of the protocol can be read from this time on.
  void give_up(std::string problem, Time now);

  // Adds the counts, the gaps and the problems to the tally of the check.
  void complete(MessageTally& tally) const;
  // Returns whether the messages may have to be read in another way, even if no rule is broken.
  bool is_unsure() const;
  const KindsSeen& kinds() const { return kinds_; }

 private:
  FieldFinder finder_for(const WireMessage& wire, const SentMessage& way);
  Reading read_one(const WireMessage& wire, const SentMessage& way, KindGuess guess,
                   FieldFinder& finder, OpenRequests& open);
  std::string read_kind(const WireMessage& wire, const KindGuess& guess, FieldFinder& finder,
                        const ReadPtr& message, OpenRequests& open);
  void note_other(const WireMessage& wire, const KindGuess& guess, FieldFinder& finder);
  void note_undecoded(const WireMessage& wire, const SentMessage& way, const OpenRequests& open);
  void note_not_understood(const WireMessage& wire, std::string detail);

  const Mapping& mapping_;
  ReplyPairs pairs_;
  MissingFields missing_;
  std::vector<FieldPath> compared_paths_;                    // `same_as` names these,
  std::map<NodeId, std::map<FieldPath, std::string>> said_;  // and each node has sent them so.
  std::set<std::string> groups_;
  bool is_unsure_ = false;
  std::int64_t others_ = 0;
  std::int64_t not_understood_ = 0;
  std::string problem_;
  Time problem_since_ = kNever;
  KindsSeen kinds_;
  std::map<std::string, KindSeen> unread_;  // These were not understood. By wire_name().
};

// Returns the kind on the wire, with "-reply" if it is that of the request.
std::string wire_name(const WireMessage& wire);

}  // namespace faultline::messages
