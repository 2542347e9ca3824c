// Puts the fields of a decoded message into the neutral form. Pure functions.
#pragma once

#include <bitset>
#include <string>

#include "harness/messages/field_finder.hpp"
#include "harness/messages/message_kinds.hpp"

namespace faultline::messages {

// Returns the kind by the fields, as for a vote that a flag makes a pre-vote.
MessageKind corrected_kind(const Mapping& mapping, MessageKind kind, FieldFinder& finder);

struct FieldsRead {
  using Roles = std::bitset<kFieldRoles>;

  std::string problem = {};       // why the message is of no use to the check
  Roles wanted = {};              // A rule needs these fields of this message,
  Roles lacking = {};             // and it lacks these of them.
  bool is_unsure = false;         // It has a field that may change its meaning.
  std::int64_t spare_number = 0;  // This number in it may be a field that it seems to lack.
};

// Fills in the message, which has its kind and perhaps its request.
FieldsRead read_fields(const Mapping& mapping, const KindGuess& guess, FieldFinder& finder,
                       SentMessage& message);

}  // namespace faultline::messages
