// Finds a field by a value that is known without it. For example, an idle leader's commit is its
// last index. A server with a bug may miss such a value now and then, so most messages decide.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/messages/study/study.hpp"

namespace faultline::messages {

struct Quantity {
  enum class Form : std::uint8_t { number, ballot, digest };
  struct Sample {
    const Seen* seen = nullptr;
    std::int64_t expected = 0;
    std::ptrdiff_t item = -1;  // It is about this item of the message's list.
  };

  std::vector<MessageKind> kinds;
  FieldRole role = FieldRole::term;
  std::vector<Sample> samples = {};         // in the order of the run
  std::vector<std::int64_t> offsets = {0};  // The field may be a count, or name the next index.
  Form form = Form::number;
  // If the check can do without the field, a wrong one would be worse than none. So the expected
  // value must have changed in the run, and a finding must not rest on that field alone.
  bool is_optional = false;
};

// Returns the lines that give all kinds of the quantity that field.
Mapping line_for(const Quantity& quantity, const MappedField& field);

// Adopts the field and the offset that have the expected values. A field with a usual name is never
// replaced by another one, since it may miss them through a bug.
void calibrate(Study& study, const Quantity& quantity);

// Leaves open that the role has any other field that stays near the expected values, as the end of
// a follower's log stays near that of a request. A counter of messages or a time does not.
void doubt_near_numbers(Study& study, const Quantity& quantity);

// Finds the command of the entries, or the value of the proposals: the field that is the same in
// all copies of one, and differs between them. Each sample has a number that tells its entry from
// others.
void find_payload(Study& study, const Quantity& quantity);

}  // namespace faultline::messages
