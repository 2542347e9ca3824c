// Finds the kind of a decoded message in its protocol, and the messages of a batch. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/messages/field_finder.hpp"
#include "harness/messages/mapping.hpp"
#include "harness/messages/wire/conversation.hpp"

namespace faultline::messages {

bool fits(const KindTest& test, const WireMessage& message, FieldFinder& finder);

struct KindGuess {
  MessageKind kind = MessageKind::other;
  bool is_named = false;     // The mapping or a name says so, and not only the fields.
  std::string problem = {};  // why the message, which seems to be of the protocol, has no kind
  std::optional<bool> answer = {};  // The name of a reply may say yes or no.
  bool is_mapped = false;           // The mapping says so.
};
// The kind of a reply may only be the nearest one, such as append-reply for a snapshot's.
KindGuess guess_kind(const Mapping& mapping, const WireMessage& message, FieldFinder& finder);

// Only a `when` that tests its fields can make such a reply a message of the protocol.
inline bool is_receipt(const Mapping& mapping, const WireMessage& message) {
  return message.is_reply && mapping.has_receipts.value_or(false);
}

// Returns the field with which each message of the protocol names its term or its ballot.
inline FieldRole round_role(Protocol protocol) {
  return protocol == Protocol::raft ? FieldRole::term : FieldRole::ballot;
}

// Returns the messages in a batch, or nothing if this is no batch. Each has the simple fields of
// the batch, too, such as a common term.
std::vector<WireMessage> messages_in_batch(const Mapping& mapping, const WireMessage& message,
                                           const KindGuess& guess, FieldFinder& finder);

}  // namespace faultline::messages
