// Turns the fields of one service of a Compose file into a Service. It blocks.
#pragma once

#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/environments/compose/field_reader.hpp"
#include "harness/environments/compose/service.hpp"
#include "harness/environments/compose/variables.hpp"

namespace faultline::compose_spec {

// All services of a file share this while they are read.
struct Reading {
  FieldReader fields;
  Interpolator interpolator;
  YamlNode root;
  std::filesystem::path folder;  // that of the file; absolute
  std::set<std::string> used_networks;
};

// The fields of a service, or of one that it extends. Layers are applied in order, the service's
// own last: single values are replaced, and collections are added to.
struct Layer {
  const YamlNode* node = nullptr;
  std::filesystem::path folder;  // Its relative paths begin here.
};

// Returns the value of the last layer that has one under these keys, or a null node.
const YamlNode& last_value(std::span<const Layer> layers, std::string_view key,
                           std::string_view inner_key = "");

// Reads all that does not refer to other services.
void read_service(Reading& reading, std::span<const Layer> layers, Service& service);

// Reads volumes, tmpfs, secrets and configs.
void read_mounts(Reading& reading, const Layer& layer, Service& service);

// Reads the names and addresses of a service.
void read_networks(Reading& reading, std::span<const Layer> layers, Service& service);

// Checks the networks that the services use. Returns their first IPv4 subnet, or an empty string.
std::string read_subnet(Reading& reading);

// Returns an absolute and normal path of the host. ~ stands for the variable HOME.
std::filesystem::path host_path(Reading& reading, const YamlNode& node, const std::string& path,
                                const std::filesystem::path& folder);

}  // namespace faultline::compose_spec
