#include "harness/environments/containers/container.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>
#include <tuple>

#include "harness/core/tools/assertion_files.hpp"

namespace faultline::containers {
namespace {

using nlohmann::json;

// Of objects within objects; null if there is none.
const json& at(const json& value, std::initializer_list<const char*> path) {
  static const json kNull;
  const json* found = &value;
  for (const char* name : path) {
    if (!found->is_object() || !found->contains(name)) return kNull;
    found = &found->at(name);
  }
  return *found;
}

std::string text_at(const json& value, std::initializer_list<const char*> path) {
  const json& found = at(value, path);
  return found.is_string() ? found.get<std::string>() : std::string();
}

bool flag_at(const json& value, std::initializer_list<const char*> path) {
  const json& found = at(value, path);
  return found.is_boolean() && found.get<bool>();
}

int number_at(const json& value, std::initializer_list<const char*> path) {
  const json& found = at(value, path);
  return found.is_number_integer() ? found.get<int>() : 0;
}

// Compose has noted them as full paths; before version 2 as they were typed, wherever that was, and
// the folder of the first.
std::vector<std::string> compose_files(const json& labels) {
  const std::filesystem::path folder = text_at(labels, {"com.docker.compose.project.working_dir"});
  std::istringstream names(text_at(labels, {"com.docker.compose.project.config_files"}));
  std::vector<std::string> files;
  for (std::string name; std::getline(names, name, ',');) {
    const std::filesystem::path file(name);
    files.push_back((folder / file).lexically_normal().string());
    if (file.has_parent_path() && file.is_relative()) {
      files.push_back((folder / file.filename()).string());
    }
  }
  return files;
}

// Before version 28 Docker gives 172.18.0.2 the address 02:42:ac:12:00:02.
std::string derived_mac_address(const std::string& ipv4) {
  std::string mac = "02:42";
  std::istringstream bytes(ipv4);
  for (int byte = 0; bytes >> byte; bytes.ignore()) mac += fmt::format(":{:02x}", byte);
  return mac;
}

Attachment attachment(const std::string& network, const json& value) {
  Attachment made{network,
                  text_at(value, {"IPAddress"}),
                  text_at(value, {"GlobalIPv6Address"}),
                  text_at(value, {"IPAMConfig", "IPv4Address"}),
                  text_at(value, {"IPAMConfig", "IPv6Address"}),
                  {}};
  for (const json& alias : at(value, {"Aliases"})) {
    if (alias.is_string()) made.aliases.push_back(alias);
  }
  for (const json& link : at(value, {"Links"})) {
    if (link.is_string()) made.links.push_back(link);
  }
  made.mac_address = text_at(value, {"MacAddress"});
  if (made.mac_address == derived_mac_address(made.address)) made.mac_address.clear();
  return made;
}

// Returns the full path that a variable of the container names, or an empty text.
std::string path_in_variable(const json& value, const std::string& variable) {
  const std::string begin = variable + "=";
  for (const json& entry : at(value, {"Config", "Env"})) {
    const std::string text = entry.is_string() ? entry.get<std::string>() : "";
    if (!text.starts_with(begin) || text == begin) continue;
    const std::filesystem::path root = "/";
    return root / text_at(value, {"Config", "WorkingDir"}) / text.substr(begin.size());
  }
  return "";
}

void set_assertion_files(const json& value, Container& container) {
  container.assertion_file = path_in_variable(value, kAssertionVariable);
  const std::filesystem::path directory = path_in_variable(value, kOutputDirectoryVariable);
  const std::filesystem::path shared = directory / kSharedAssertionFile;
  if (!directory.empty() && shared != container.assertion_file) {
    container.shared_assertion_file = shared.string();
  }
}

Container container(const json& value) {
  Container made;
  made.id = text_at(value, {"Id"});
  made.name = text_at(value, {"Name"});
  if (made.name.starts_with('/')) made.name.erase(0, 1);
  made.image = text_at(value, {"Config", "Image"});
  if (made.image.empty()) made.image = text_at(value, {"ImageName"});  // Podman's
  const json& labels = at(value, {"Config", "Labels"});
  made.project = text_at(labels, {"com.docker.compose.project"});
  made.service = text_at(labels, {"com.docker.compose.service"});
  const std::string number = text_at(labels, {"com.docker.compose.container-number"});
  std::from_chars(number.data(), number.data() + number.size(), made.number);
  made.is_one_off = text_at(labels, {"com.docker.compose.oneoff"}) == "True";
  made.compose_files = compose_files(labels);
  made.pid = number_at(value, {"State", "Pid"});
  made.running = flag_at(value, {"State", "Running"});
  made.paused =
      flag_at(value, {"State", "Paused"}) || text_at(value, {"State", "Status"}) == "paused";
  made.running = made.running || made.paused;
  made.exit_code = number_at(value, {"State", "ExitCode"});
  made.lacked_memory = flag_at(value, {"State", "OOMKilled"});
  set_assertion_files(value, made);
  made.removes_itself = flag_at(value, {"HostConfig", "AutoRemove"});
  const std::string mode = text_at(value, {"HostConfig", "NetworkMode"});
  if (mode == "host" || mode.starts_with("container:")) made.borrowed_network = mode;
  const json& networks = at(value, {"NetworkSettings", "Networks"});
  if (networks.is_object()) {
    for (const auto& [name, network] : networks.items()) {
      made.attachments.push_back(attachment(name, network));
    }
  }
  made.image_id = text_at(value, {"Image"});
  for (const json& mount : at(value, {"Mounts"})) {
    made.mounts.push_back({text_at(mount, {"Type"}), text_at(mount, {"Name"}),
                           text_at(mount, {"Source"}), text_at(mount, {"Destination"}),
                           flag_at(mount, {"RW"}), text_at(mount, {"Mode"})});
  }
  made.is_read_only = flag_at(value, {"HostConfig", "ReadonlyRootfs"});
  made.is_restarting = flag_at(value, {"State", "Restarting"});
  const json& stop_timeout = at(value, {"Config", "StopTimeout"});
  if (stop_timeout.is_number_integer()) made.stop_timeout_s = stop_timeout;
  if (made.name.find(kCopyInfix) != std::string::npos) made.copy_of = text_at(labels, {kCopyLabel});
  made.inspected = value.dump();
  return made;
}

// Texts as people sort them: digits count as a number.
bool comes_before(std::string_view a, std::string_view b) {
  const auto digits = [](std::string_view text) {
    return std::min(text.find_first_not_of("0123456789"), text.size());
  };
  while (!a.empty() && !b.empty()) {
    const std::size_t in_a = digits(a);
    const std::size_t in_b = digits(b);
    if (in_a > 0 && in_b > 0 && in_a != in_b) return in_a < in_b;
    if (a.front() != b.front()) return a.front() < b.front();
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  return a.size() < b.size();
}

}  // namespace

const Attachment* Container::in(const std::string& network) const {
  const auto found = std::ranges::find(attachments, network, &Attachment::network);
  return found == attachments.end() ? nullptr : &*found;
}

Result<std::vector<Container>> parse_containers(const std::string& text) {
  // Warnings may come before it.
  const std::size_t begin = std::min(text.find('['), text.size());
  const json list =
      json::parse(text.begin() + static_cast<std::ptrdiff_t>(begin), text.end(), nullptr, false);
  if (!list.is_array()) return Error{"no list of containers: " + text.substr(0, 200)};
  std::vector<Container> containers;
  for (const json& value : list) {
    containers.push_back(container(value));
    if (containers.back().id.empty()) return Error{"a container without an Id"};
  }
  return containers;
}

void sort_by_name(std::vector<Container>& containers) {
  std::ranges::stable_sort(containers, [](const Container& a, const Container& b) {
    if (a.service != b.service) return comes_before(a.service, b.service);
    if (a.number != b.number) return a.number < b.number;
    return comes_before(a.name, b.name);
  });
}

bool has_lower_address(const Container& a, const Container& b) {
  const auto address = [](const Container& container) {
    return container.attachments.empty() ? std::string() : container.attachments.front().address;
  };
  const std::string first = address(a);
  const std::string second = address(b);
  return first.size() != second.size() ? first.size() < second.size() : first < second;
}

bool says_no_such_file(const std::string& said) {
  return std::ranges::any_of(
      std::array{"No such container:path", "Could not find the file", "could not be found"},
      [&](const char* words) { return said.find(words) != std::string::npos; });
}

std::string shared_network(const std::vector<Container>& containers) {
  if (containers.empty()) return "";
  for (const Attachment& attachment : containers.front().attachments) {
    if (std::ranges::all_of(containers, [&](const Container& each) {
          return each.in(attachment.network) != nullptr;
        })) {
      return attachment.network;
    }
  }
  return "";
}

}  // namespace faultline::containers
