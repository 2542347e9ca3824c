// Reads the keys of a mapping that say which kinds and fields the messages have. Includes JSON: for
// the sources that read descriptions only.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/messages/mapping.hpp"
#include "targets/engine/folder/checked_json.hpp"

namespace faultline::folder {

// Reads `messages`, `fields`, `labels`, `batch` and `member_entries`. They add to the mapping.
void read_mapped_messages(Fields& fields, messages::Mapping& mapping);

// Refuses a name that is not among the known ones, and suggests the closest.
void refuse_name(const Place& place, std::string_view what, const std::string& name,
                 const std::vector<std::string>& known);
// Takes a text or a number, or a list of them.
std::vector<std::string> scalars_in(const Place& place, std::string_view expected);

}  // namespace faultline::folder
