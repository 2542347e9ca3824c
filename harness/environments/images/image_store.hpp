// The images that runs can use. Each is unpacked once, into a cache that processes share. The
// functions block.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/images/image.hpp"

namespace faultline::images {

struct ImageSources {
  std::filesystem::path cache;
  // Archives of `docker save`, and OCI layouts as folders or archives.
  std::vector<std::filesystem::path> archives = {};
};

// Returns the image of that name. It is looked for in the archives, then in Docker and Podman, and
// last among the names that earlier archives had. Nothing is ever pulled.
Result<Image> find_image(const std::string& name, const ImageSources& sources);

// Returns the image with that digest, which once had that name. If the cache has it, no other
// source is asked.
Result<Image> find_pinned_image(const std::string& digest, const std::string& name,
                                const ImageSources& sources);

}  // namespace faultline::images
