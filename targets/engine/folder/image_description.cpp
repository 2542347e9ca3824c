// Reads the fields of a description that say in which images its programs run.
#include <fmt/format.h>

#include <algorithm>

#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {

void read_images(Fields& fields, DescriptionParts& parts, TargetDescription& description) {
  const auto text = [&](const char* name, const char* expected) {
    const auto found = fields.find(name);
    if (found) parts.expect_images();
    return found ? found->text(expected).value_or("") : "";
  };
  const std::string file = text("compose", "the path of a Compose file, from the target's folder");
  if (!file.empty()) description.compose = (parts.folder() / file).lexically_normal();
  description.client_service = text("client_service", "the name of a service");
  description.client_image = text("client_image", "the name of an image, such as python:3");
  if (fields.find("image") || fields.find("services")) parts.expect_images();
  const auto roles = fields.find("roles");
  if (!roles || !roles->value().is_object()) return;
  for (const Json& role : roles->value()) {
    if (role.contains("image") || role.contains("services")) parts.expect_images();
  }
}

void check_images(const Place& all, const TargetDescription& description) {
  const std::vector<Role>& roles = description.roles;
  const auto with_image =
      std::ranges::count_if(roles, [](auto& one) { return !one.image.empty(); });
  const bool has_services =
      !description.compose.empty() || !description.client_service.empty() ||
      std::ranges::any_of(roles, [](const Role& one) { return !one.node_services.empty(); });
  if (with_image == 0 && !description.client_image.empty()) {
    all.at("client_image")
        .refuse("the nodes need an 'image', too; a Compose file has a 'client_service'");
  }
  if (with_image == 0 && !has_services) return;
  if (with_image > 0 && has_services) {
    all.refuse("'image' excludes 'compose', 'services' and 'client_service'");
  } else if (with_image > 0 && with_image < std::ssize(roles)) {
    all.at("roles").refuse("if one role has an 'image', all need one");
  }
  const auto refuse_field = [&](const char* name, const char* why) {
    if (all.value().contains(name)) all.at(name).refuse(why);
  };
  for (const char* name : {"install", "programs", "releases", "shared", "version"}) {
    refuse_field(name, "this is about the machine's files, and the nodes run in images");
  }
  if (!has_services) return;
  if (!description.compose.empty()) {
    refuse_field("environment", "the services get their variables from the Compose file");
  }
  const auto starts_itself = [](const Role& one) {
    return !one.start.empty() || !one.files.empty();
  };
  if (std::ranges::any_of(roles, starts_itself)) {
    all.refuse(
        "the Compose file says how the nodes start, so 'start' and 'files' would not be used");
  }
}

}  // namespace faultline::folder
