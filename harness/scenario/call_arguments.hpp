// The field `with` of the step `call`. A file has any YAML there, and a step holds it as a text of
// JSON. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/yaml/yaml_node.hpp"

namespace faultline::scenario {

std::string arguments_as_json(const YamlNode& node);
// Returns YAML on one line, which has only the quotes that it needs.
std::string arguments_as_yaml(const std::string& json);
// Returns the labels of the calls whose answers they use, such as "a" for "${a/id}".
std::vector<std::string> labels_used_in(const std::string& json);

}  // namespace faultline::scenario
