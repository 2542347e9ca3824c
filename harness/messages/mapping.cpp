#include "harness/messages/mapping.hpp"

namespace faultline::messages {

const MappedField* Mapping::field(MessageKind kind, FieldRole role) const {
  const auto own = kinds.find(kind);
  if (own != kinds.end()) {
    const auto found = own->second.fields.find(role);
    if (found != own->second.fields.end()) return &found->second;
  }
  // A pre-vote has the fields of a vote, unless it has its own.
  if (kind <= MessageKind::pre_vote_reply)
    return field(is_reply(kind) ? MessageKind::vote_reply : MessageKind::vote, role);
  const auto common = fields.find(role);
  return common == fields.end() ? nullptr : &common->second;
}

}  // namespace faultline::messages
