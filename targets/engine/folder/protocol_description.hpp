// Reads the field "protocol" of a target.json; docs/reference/protocols.md is its manual. Includes
// JSON: for the sources that read descriptions only.
#pragma once

#include <filesystem>
#include <optional>

#include "harness/messages/mapping.hpp"
#include "targets/engine/folder/checked_json.hpp"

namespace faultline::folder {

struct ProtocolDescription {
  messages::Mapping mapping;
  std::optional<Place> decoder;  // The caller reads this command.
};

// Files of Protocol Buffers are looked for in `folder`, unless that is empty.
ProtocolDescription read_protocol(const Place& place, const std::filesystem::path& folder);

// Returns the mapping of a library in targets/engine/protocols, which must exist.
messages::Mapping library_mapping(std::string_view name);

}  // namespace faultline::folder
