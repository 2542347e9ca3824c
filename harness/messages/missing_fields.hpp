// MissingFields: counts the messages that lack a field, and knows which rules need that field. One
// thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/core/protocol/protocol_check.hpp"
#include "harness/messages/neutral_form.hpp"

namespace faultline::messages {

class MissingFields {
 public:
  struct Need;  // A kind needs a field for some rules.

  explicit MissingFields(const Mapping& mapping) : mapping_(mapping) {}  // It must outlive this.

  void see(const SentMessage& message, const FieldsRead& read, const Json& fields);
  // Returns whether a field is lacking that the values of the run may show.
  bool has_open_field() const;
  // Adds a gap for each field that is lacking, and a problem if the check cannot do without it.
  void complete(MessageTally& tally) const;

 private:
  struct Count {
    std::int64_t wanted = 0;
    std::int64_t lacking = 0;
    Time first = kNever;           // Then the first message lacked it,
    std::string sample = {};       // and had these fields.
    bool follows_entries = false;  // A message has lacked it when the log was not empty.
    // A spare number that changes while the sender does not is no id, and may be the field.
    std::pair<NodeId, std::int64_t> spare = {-1, 0};
    bool may_hide = false;
  };

  Count count_of(const Need& need) const;
  bool is_lacking(const Need& need, const Count& count) const;

  const Mapping& mapping_;
  std::map<std::pair<MessageKind, FieldRole>, Count> counts_;
  bool has_entries_ = false;
};

}  // namespace faultline::messages
