// A Compose file is a target by itself if it is a harness for Antithesis.
#pragma once

#include <span>
#include <string>

#include "targets/engine/folder/description.hpp"

namespace faultline {

inline bool is_compose_file_name(const std::string& name) {
  return name.ends_with(".yaml") || name.ends_with(".yml");
}

// Returns a description with a workload for each test template, or else with one without commands.
Result<folder::TargetDescription> describe_templates(const std::string& file,
                                                     std::span<const folder::KnownWorkload> known);

}  // namespace faultline
