// FieldReader: takes typed values out of YAML nodes, and collects all problems and notes.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/environments/compose/field_tables.hpp"
#include "harness/yaml/yaml_node.hpp"

namespace faultline::compose_spec {

// Returns true iff `name` is among `names`, which have a blank between them.
bool is_among(std::string_view name, std::string_view names);

// A function that gets a node of the wrong type records a problem and returns an empty value, so
// that reading goes on. A null node counts as missing.
class FieldReader {
 public:
  std::string service;  // the one that is being read, which notes name; it may be empty

  void refuse(const YamlNode& node, std::string_view problem = "this is not supported");
  void add_note(const std::string& sentence);
  void note_no_effect(std::string_view field);

  // Sorts the fields of a map by `table`. Notes put `prefix` before the name of a field.
  void check_fields(const YamlNode& node, const FieldTable& table, std::string_view prefix = "");

  std::span<const YamlNode> map(const YamlNode& node);
  std::span<const YamlNode> list(const YamlNode& node);
  std::span<const YamlNode> one_or_list(const YamlNode& node);
  std::string text(const YamlNode& node, const std::string& otherwise = "");
  std::vector<std::string> texts(const YamlNode& node);
  bool flag(const YamlNode& node, bool otherwise);
  std::optional<int> number(const YamlNode& node);  // not negative

  // Reads a map, or a list of strings as a map. An item is split at the first of `separators` that
  // it has, in their order; without any, its value is null.
  std::vector<YamlNode> entries(const YamlNode& node, std::string_view separators = "");

  // Returns `name`, and refuses `node` unless that is fit for a file and for /etc/hosts.
  std::string checked_name(const YamlNode& node, const std::string& name);

  std::vector<std::string> problems() const;  // sorted by line
  std::vector<std::string> notes() const;

 private:
  std::set<std::pair<std::size_t, std::string>> problems_;
  std::map<std::string, std::set<std::string>> services_by_note_;
};

}  // namespace faultline::compose_spec
