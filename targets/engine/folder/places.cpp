#include "targets/engine/folder/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/image_power.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "targets/engine/folder/roles.hpp"
#include "targets/engine/folder/value_text.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::folder {

Places::Places(const LaunchingPower& launching, int size, std::string folder, std::string cache,
               Settings settings, const TargetDescription* description, std::string programs)
    : launching_(launching),
      size_(size),
      folder_(std::move(folder)),
      cache_(std::move(cache)),
      settings_(std::move(settings)),
      description_(description),
      programs_(std::move(programs)),
      roles_(description != nullptr ? roles_of_nodes(*description, size)
                                    : std::vector<const Role*>()) {}

Places Places::with_first(NodeId node, NodeId fixed) const {
  Places places = *this;
  places.first_ = node;
  places.fixed_ = fixed;
  return places;
}

std::vector<NodeId> Places::nodes_of(const std::string& role) const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < size_; ++node) {
    if (role.empty() || role_of(node).name == role) nodes.push_back(node);
  }
  const auto first = std::ranges::find(nodes, first_);
  if (first != nodes.end() && first_ != fixed_ && nodes.front() != fixed_) {
    std::swap(nodes.front(), *first);
  }
  return nodes;
}

std::string Places::addresses(const std::string& port, NodeId except) const {
  std::string list;
  for (const NodeId node : nodes_of("")) {
    if (node == except) continue;
    if (!list.empty()) list += ',';
    list += launching_.address(node);
    if (!port.empty()) list += ":" + port;
  }
  return list;
}

int Places::first_number() const {
  if (description_ == nullptr) return 1;
  const Role& role = role_of(0);
  std::vector<Template> texts = role.start;
  for (const SetupStep& step : role.setup)
    texts.insert(texts.end(), step.command.begin(), step.command.end());
  for (const auto& [name, text] : role.environment) texts.push_back(text);
  for (const auto& [path, text] : role.files) texts.push_back(text);
  for (const auto& [name, list] : description_->lists)
    texts.insert(texts.end(), list.each.begin(), list.each.end());
  return uses_placeholder(texts, "index") && !uses_placeholder(texts, "number") ? 0 : 1;
}

Value Places::value_of(const Placeholder& placeholder, NodeId node) const {
  const auto& [name, argument] = placeholder;
  if (name == "target") return folder_;
  if (name == "cache") return cache_;
  if (name == "node") return node_name(node);
  if (name == "index") return node;
  if (name == "number") return node + 1;
  if (name == "role") return role_of(node).name;
  if (name == "address") return launching_.address(node);
  if (name == "count") return static_cast<std::int64_t>(nodes_of(argument).size());
  if (name == "first") return launching_.address(nodes_of(argument).front());
  if (name == "addresses") {
    std::vector<std::string> all;
    for (const NodeId each : nodes_of(argument)) all.push_back(launching_.address(each));
    return fmt::format("{}", fmt::join(all, ","));
  }
  if (name == "nodes") return addresses(argument);
  if (name == "peers") return addresses(argument, node);
  if (name == "data") return launching_.directory(node);
  if (name == "version") return version_of(node);
  if (name == "secret") {
    const SecretValues& known = cluster_secrets().latest;
    return known.contains(argument) ? known.at(argument) : "";
  }
  if (name == "list") {
    const NodeList& list = description_->lists.at(argument);
    return fmt::format("{}", fmt::join(items_of(list, node), list.separator));
  }
  assert(name == "set" && "whoever reads a description refuses other names");
  return description_ != nullptr ? text_of_setting(*description_, settings_, argument)
                                 : settings_.text(argument);
}

std::vector<std::string> Places::items_of(const NodeList& list, NodeId node) const {
  std::vector<std::string> items;
  for (const NodeId each : nodes_of(list.role)) {
    if (each == node && list.leaves_out_own_node) continue;
    for (const Template& item : list.each) items.push_back(fill(item, each));
  }
  return items;
}

std::string Places::version_of(NodeId node) const {
  const auto found = versions_.find(node);
  return found != versions_.end() && !found->second.empty() ? found->second : programs_;
}

std::string Places::fill(const Template& text, NodeId node) const {
  return text.fill([&](const Placeholder& placeholder, Quoting quoting) {
    return value_text(value_of(placeholder, node), quoting);
  });
}

std::vector<std::string> Places::fill(const Command& command, NodeId node, const More& more) const {
  const auto value = [&](const Placeholder& placeholder, Quoting quoting) {
    const auto given = more.find(placeholder.name);
    return given != more.end() ? given->second : value_text(value_of(placeholder, node), quoting);
  };
  std::vector<std::string> words;
  for (const Template& word : command) {
    const std::vector<Placeholder> placeholders = word.placeholders();
    const bool is_list = placeholders.size() == 1 && placeholders[0].name == "list";
    const NodeList* const list =
        is_list ? &description_->lists.at(placeholders[0].argument) : nullptr;
    if (list != nullptr && list->is_words) {
      for (std::string& item : items_of(*list, node)) words.push_back(std::move(item));
    } else {
      words.push_back(word.fill(value));
    }
  }
  return words;
}

std::vector<std::string> Places::fill(const Command& command, NodeId node, NodeId member) const {
  return fill(command, node,
              More{{"member", node_name(member)},
                   {"member_index", std::to_string(member)},
                   {"member_address", launching_.address(member)}});
}

// The node's version is put in front last, so that its programs are found first.
std::vector<std::string> Places::with_programs(std::vector<std::string> argv, NodeId node) const {
  const std::string version = version_of(node);
  if (version != programs_) argv = with_version(version, std::move(argv));
  return with_version(programs_, std::move(argv));
}

// The variables are set first, so that the programs also come first in a PATH that the target sets.
std::vector<std::string> Places::start_command(NodeId node) const {
  const Role& role = role_of(node);
  std::vector<std::string> words;
  for (const auto& [name, value] : role.environment)
    words.push_back(name + "=" + fill(value, node));
  if (!words.empty()) words.insert(words.begin(), "env");
  Command start = role.start;
  if (const std::optional<Bootstrap>& bootstrap = description_->bootstrap) {
    const Command& more = node == 0 ? bootstrap->first : bootstrap->others;
    start.insert(start.end(), more.begin(), more.end());
  }
  const std::vector<std::string> argv = with_programs(fill(start, node), node);
  words.insert(words.end(), argv.begin(), argv.end());
  return with_assertion_file(std::move(words));
}

bool Places::starts_with_secret(NodeId node) const {
  Command words = role_of(node).start;
  for (const auto& [name, value] : role_of(node).environment) words.push_back(value);
  if (const std::optional<Bootstrap>& bootstrap = description_->bootstrap) {
    const Command& more = node == 0 ? bootstrap->first : bootstrap->others;
    words.insert(words.end(), more.begin(), more.end());
  }
  return uses_placeholder(words, "secret");
}

ProgramStart Places::on_node(std::vector<std::string> argv, NodeId node) const {
  ProgramStart start;
  start.host = node;
  const bool is_in_image = dynamic_cast<const ServicePower*>(&launching_) != nullptr;
  start.argv =
      programs_.empty() || is_in_image ? std::move(argv) : with_programs(std::move(argv), node);
  if (roles_.empty() || (is_in_image && role_of(node).image.empty())) return start;
  for (const auto& [name, value] : role_of(node).environment) {
    start.environment.emplace_back(name, fill(value, node));
  }
  return start;
}

// A client keeps its libraries while the nodes are upgraded.
std::vector<std::string> Places::client_command(const Command& command, NodeId node) const {
  if (programs_.empty()) return fill(command, node);
  return with_version(programs_, fill(command, node, More{{"version", programs_}}));
}

}  // namespace faultline::folder
