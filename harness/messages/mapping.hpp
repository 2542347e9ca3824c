// Mapping: the field "protocol" of a target. It says which protocol the nodes speak, and names the
// kinds and fields of their messages where those do not have the usual names. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/protocol/protocol_message.hpp"
#include "harness/messages/wire/frame_header.hpp"

namespace faultline::messages {

class ProtoSchema;  // wire/proto_schema.hpp

// The fields of the neutral form. field_names.cpp has the usual names of each.
enum class FieldRole : std::uint8_t {
  term,
  last_log_index,
  last_log_term,
  pre_vote,
  prev_log_index,
  prev_log_term,
  entries,
  commit,
  last_included_index,
  last_included_term,
  done,
  ok,
  refused,
  match_index,
  refused_index,
  id,
  group,
  ballot,
  slot,
  first_slot,
  value,
  values,
  accepted,
  accepted_ballot,
  accepted_value,
  // These are fields of an item of `entries` or `accepted`.
  entry_term,
  entry_index,
  entry_command,
  entry_type
};
inline constexpr std::size_t kFieldRoles = static_cast<std::size_t>(FieldRole::entry_type) + 1;

// Each part is the name of a field, its number in Protocol Buffers, or a position in a list.
using FieldPath = std::vector<std::string>;

// Says where a field of the neutral form is in a message, and how to read it.
struct MappedField {
  // The first of these that a message has counts. If there is none, no message has the field.
  std::vector<FieldPath> at = {};
  std::int64_t plus = 0;  // This is added to a number.
  FieldPath then = {};    // This second part of a ballot or a term breaks ties.
  // A flag is true if the field has one of these values. "" stands for an absent field.
  std::vector<std::string> is = {};
  // A flag is true if it equals this field of the message, or else of the receiver's requests.
  FieldPath same_as = {};
  std::optional<bool> constant = {};  // A flag has this value in all messages.

  static constexpr std::string_view kReceiver = "{receiver}";  // It may be a value in `is`.
  friend bool operator==(const MappedField&, const MappedField&) = default;
};
using MappedFields = std::map<FieldRole, MappedField>;

// Says how a kind of message is recognised. If it is empty, it fits no message.
struct KindTest {
  std::vector<std::string> names = {};  // One of these is its kind on the wire.
  // Or each of these fields has one of its values. A number is compared as its text.
  std::vector<std::pair<FieldPath, std::vector<std::string>>> values = {};
};

struct Mapping {
  struct Kind {
    KindTest test = {};
    MappedFields fields = {};
  };

  Protocol protocol = Protocol::raft;
  std::map<MessageKind, Kind> kinds = {};
  MappedFields fields = {};                                   // These hold for all kinds.
  std::vector<std::pair<std::string, KindTest>> labels = {};  // These name other messages.
  std::vector<std::string> member_entries = {};  // An entry of such a type changes the members.
  std::string prefix = {};  // The protocol's messages have names on the wire that begin so.
  std::shared_ptr<const ProtoSchema> schema = nullptr;
  // A connection has one reply for each request, in their order.
  std::optional<bool> replies_in_order = {};
  bool has_other_traffic = false;  // Bytes that cannot be decoded belong to another protocol.
  std::vector<std::string> skipped = {};        // These rules do not apply.
  std::vector<std::string> wiping_faults = {};  // These faults of the target lose stored data.
  // This program decodes the bytes in Faultline's place, as docs/reference/protocols.md says.
  std::vector<std::string> decoder = {};
  bool is_printed = false;  // The nodes print their messages into their logs.

  FieldPath batch = {};  // This list holds the messages.
  std::optional<FrameHeader> header = {};
  // If one of these has no value, the values of a run may decide it.
  std::optional<bool> omits_zeros = {};   // A mapped number that is absent is 0.
  std::optional<bool> has_receipts = {};  // The transport's replies say only that a request came.

  std::string text = {};     // This is the JSON from which the mapping was read.
  bool is_library = false;   // It is that of a known library, and so has no open questions.
  bool is_on_trial = false;  // `doctor` wants to see all that the values say.

  // The messages come in the neutral form, so nothing about them is guessed.
  bool is_neutral() const { return !decoder.empty() || is_printed; }
  // Returns null if the mapping leaves that field open.
  const MappedField* field(MessageKind kind, FieldRole role) const;
};

}  // namespace faultline::messages
