// Finds the kind of a decoded message in its protocol, and puts its fields into the neutral form.
// Pure functions.
#pragma once

#include <optional>
#include <string>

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
};
// The kind of a reply may only be the nearest one, such as append-reply for a snapshot's.
KindGuess guess_kind(const Mapping& mapping, const WireMessage& message, FieldFinder& finder);

// Fills in the message, which has its kind and perhaps its request. It may correct the kind, as for
// a vote that a flag makes a pre-vote. Returns why the fields do not fit the kind, or an empty
// text.
std::string read_fields(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
                        SentMessage& message);

}  // namespace faultline::messages
