// The names that implementations of Raft and Paxos usually give to kinds of messages and to their
// fields. Pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/messages/mapping.hpp"

namespace faultline::messages {

// Returns the letters and digits of the name in lower case, so that "PrevLogIndex", "prevLogIndex"
// and "prev_log_index" are the same.
std::string plain_name(std::string_view name);

// Returns the name of the role in a mapping, and in the neutral form: "prev_log_index".
std::string_view name_of(FieldRole role);
std::optional<FieldRole> field_role_named(std::string_view name);
// Returns the plain names that stand for the role, the most telling one first.
std::span<const std::string> usual_names(FieldRole role);
// Returns false if the name says too little: a field "id" may be that of a call or of a node.
bool is_found_by_name(FieldRole role);

// Returns whether a name such as "vote_denied" says yes or no, or nullopt if it says neither.
std::optional<bool> answer_suggested_by(std::string_view name);

// Returns the kind that a name on the wire suggests, as "Raft.RequestVote" or "append_entries_resp"
// do. Returns nullopt if it suggests none.
std::optional<MessageKind> kind_suggested_by(std::string_view name, Protocol protocol);

}  // namespace faultline::messages
