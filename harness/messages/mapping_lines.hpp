// Lines of a mapping are a Mapping that has only those lines. These functions make such lines, add
// them to a mapping, and write them as a user would. Pure functions.
#pragma once

#include <string>

#include "harness/json/json_value.hpp"
#include "harness/messages/mapping.hpp"

namespace faultline::messages {

Mapping line_for_field(MessageKind kind, FieldRole role, MappedField field);
// For the kind `other`, the name on the wire becomes a label.
Mapping line_for_kind(MessageKind kind, const std::string& on_wire);

// The lines replace what the mapping says about the same fields.
void add_lines(const Mapping& lines, Mapping& mapping);

// Returns "term" for a name, and "/body/term" for a longer path.
std::string path_text(const FieldPath& path);
// Returns `"messages": {"append": {"commit": {"at": "leader_commit", "plus": -1}}}`.
std::string lines_text(const Mapping& lines);
// Returns the value of the field "protocol" that has all that `given` has, and the lines.
std::string whole_text(const Mapping& given, const Mapping& lines);

}  // namespace faultline::messages
