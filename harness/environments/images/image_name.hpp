// The names of images, and which image of an archive a name means. Pure functions.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/environments/images/image_archive.hpp"

namespace faultline::images {

// Returns true iff the name has only the characters of a name, and cannot be taken for an option.
bool is_image_name(std::string_view name);

// Returns the name as Docker completes it: "etcd" is "docker.io/library/etcd:latest". An id, and a
// name with "@sha256:...", become that digest.
std::string full_name(std::string_view name);

// Podman puts "localhost/" before the names of the images that it builds. Returns the full name
// without it.
std::string full_name_without_localhost(std::string_view name);

// Returns the best match among the images of `archive`, or null. A refused image is the last
// choice.
const ListedImage* match_name(const std::string& name, const std::vector<ListedImage>& images,
                              const std::filesystem::path& archive);

}  // namespace faultline::images
