// Which containers are the nodes, and the program that knows them: Docker or Podman, by its command
// line. What containers are called is text, never a command. These functions wait for it.
#pragma once

#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/environments/containers/container.hpp"

namespace faultline::containers {

struct Selection {
  std::string compose;  // a Compose file, all of whose services are meant; or empty
  // Names of containers, or of services; or one label: "app=kv".
  std::vector<std::string> names;
};

struct Found {
  std::string tool;  // "docker" or "podman"
  std::vector<Container> containers;
};

// In the order of their names, or as `names` has them. Error: there are none, and how to get them.
Result<Found> find_containers(const Selection& selection);

// Those with these names, services or beginnings of ids, in that order. Pure.
Result<std::vector<Container>> choose(const std::vector<Container>& all,
                                      const std::vector<std::string>& names);

// Those of one Compose project: of `project`, as COMPOSE_PROJECT_NAME has it, or if that is empty
// of the only one that runs. Error: there are several, and how to name one. Pure.
Result<std::vector<Container>> of_one_project(std::vector<Container> all,
                                              const std::string& project);

// What `tool` says to these arguments. Error: why it does not, in its own words.
Result<std::string> ask(const std::string& tool, std::vector<std::string> arguments);
// Returns the id of an image, without "sha256:". Returns an error if `tool` lacks it.
Result<std::string> image_id(const std::string& tool, const std::string& image);
// Returns all containers with the label, running or not.
Result<std::vector<Container>> labelled(const std::string& tool, const std::string& label);
// As they are now; those that are gone are missing.
Result<std::vector<Container>> inspect(const std::string& tool,
                                       const std::vector<std::string>& ids);

}  // namespace faultline::containers
