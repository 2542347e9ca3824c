// The configuration of an image, and lenient access to the JSON files of images. Pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/images/image.hpp"

namespace faultline::images {

// These take a value that is missing or has another type as an empty one.
const nlohmann::json& member_of(const nlohmann::json& object, const char* key);
const nlohmann::json& list_at(const nlohmann::json& object, const char* key);
std::string text_at(const nlohmann::json& object, const char* key);
std::vector<std::string> texts_at(const nlohmann::json& object, const char* key);

// Fails unless the `os` and `architecture` of the object are linux and amd64.
Result<void> check_platform(const nlohmann::json& object);

struct Configuration {
  Image image;                        // without its root
  std::vector<std::string> diff_ids;  // the digests of the uncompressed layers, lowest first
};

// Fails if the text is invalid, or if the image is for another platform.
Result<Configuration> parse_configuration(const std::string& text);

}  // namespace faultline::images
