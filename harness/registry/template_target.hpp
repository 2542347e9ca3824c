// A Compose file is a target by itself if its images have test templates of Antithesis.
#pragma once

#include <span>
#include <string>

#include "targets/folder/description.hpp"

namespace faultline {

bool is_compose_file_name(const std::string& name);  // by its extension

// Returns a description with a workload for each template.
Result<folder::TargetDescription> describe_templates(const std::string& file,
                                                     std::span<const folder::KnownWorkload> known);

}  // namespace faultline
