#include "harness/environments/containers/copy.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/core/tools/stable_hash.hpp"

namespace faultline::containers {
namespace {

using nlohmann::json;

// Says what a copy has in the place of a mount.
enum class Substitute : std::uint8_t {
  none,    // the same mount, since it holds no data that the node could change
  volume,  // a volume of ours, with a copy of the directory
  file,    // a copy of the file in the container's own file system
};

bool is_within(const std::string& path, const std::string& folder) {
  return path == folder || path.starts_with(folder.ends_with('/') ? folder : folder + "/");
}

Substitute substitute_for(const Mount& mount) {
  if (!mount.is_writable) return Substitute::none;
  if (mount.type == "volume") return Substitute::volume;
  const bool is_of_kernel =
      std::ranges::any_of(std::array{"/dev", "/proc", "/sys"},
                          [&](const char* folder) { return is_within(mount.source, folder); });
  if (mount.type != "bind" || (is_of_kernel && !is_within(mount.source, "/dev/shm"))) {
    return Substitute::none;
  }
  std::error_code ignored;  // a path that we may not look at is taken for a directory
  const auto status = std::filesystem::status(mount.source, ignored);
  if (std::filesystem::is_other(status)) return Substitute::none;
  return std::filesystem::is_regular_file(status) ? Substitute::file : Substitute::volume;
}

std::string volume_for(const CopyOrder& order, const Mount& mount) {
  return fmt::format("{}{:016x}", volume_prefix(order.original),
                     stable_hash(order.run + mount.destination));
}

const std::string& source_of(const Mount& mount) {
  return mount.type == "volume" ? mount.name : mount.source;
}

// An image may have given the previous copy a volume that the original lacks.
std::vector<Mount> mounts_of(const CopyOrder& order) {
  std::vector<Mount> mounts = order.original.mounts;
  for (const Mount& mount : order.previous.mounts) {
    if (std::ranges::count(mounts, mount.destination, &Mount::destination) == 0) {
      mounts.push_back(mount);
    }
  }
  return mounts;
}

// Returns the settings of the original without those that it took from its image.
json config_of(const CopyOrder& order) {
  json config = json::parse(order.original.inspected)["Config"];
  json image = json::parse(order.original_image)["Config"];
  if (config["Entrypoint"] == image["Entrypoint"]) {
    config.erase("Entrypoint");
    if (config["Cmd"] == image["Cmd"]) config.erase("Cmd");
  } else if (config["Entrypoint"].empty()) {
    config["Entrypoint"] = json::array({""});  // it was switched off
  }
  for (const char* name : {"WorkingDir", "User", "Healthcheck", "StopSignal"}) {
    if (config[name] == image[name]) config.erase(name);
  }
  json variables = json::array();
  for (const json& variable : config["Env"]) {
    const json& inherited = image["Env"];
    if (std::find(inherited.begin(), inherited.end(), variable) == inherited.end()) {
      variables.push_back(variable);
    }
  }
  config["Env"] = std::move(variables);
  config["Image"] = order.image;
  // With the labels of the original, Compose and other runs would take the copy for a node.
  config["Labels"] = json::object({{kCopyLabel, order.original.id}});
  config.erase("Volumes");
  return config;
}

// Returns the mount as --volume has it. One that came by --volumes-from may be read-only though its
// options do not say so.
std::string bind_of(const Mount& mount) {
  std::vector<std::string> options;
  if (!mount.is_writable) options.emplace_back("ro");
  std::istringstream given(mount.options);
  for (std::string option; std::getline(given, option, ',');) {
    if (option != "ro" && option != "rw") options.push_back(option);
  }
  return fmt::format("{}:{}{}{}", source_of(mount), mount.destination, options.empty() ? "" : ":",
                     fmt::join(options, ","));
}

void set_mounts(const CopyOrder& order, json& host) {
  json mounts = json::array();
  json binds = json::array();
  const json given = host["Mounts"];
  for (const Mount& mount : mounts_of(order)) {
    const Substitute substitute = substitute_for(mount);
    if (substitute == Substitute::file) continue;
    const auto same = std::find_if(given.begin(), given.end(), [&](const json& each) {
      return each.value("Target", "") == mount.destination;
    });
    if (substitute == Substitute::volume) {
      mounts.push_back({{"Type", "volume"},
                        {"Source", volume_for(order, mount)},
                        {"Target", mount.destination},
                        {"VolumeOptions", {{"NoCopy", true}}}});
    } else if (same != given.end()) {
      mounts.push_back(*same);
    } else if (mount.type != "tmpfs") {
      binds.push_back(bind_of(mount));
    }
  }
  host["Mounts"] = std::move(mounts);
  host["Binds"] = std::move(binds);
  host.erase("VolumesFrom");  // those are among the mounts
}

json request_of(const CopyOrder& order) {
  json request = config_of(order);
  json host = json::parse(order.original.inspected)["HostConfig"];
  set_mounts(order, host);
  host["NetworkMode"] = order.network;
  request["HostConfig"] = std::move(host);
  for (const Attachment& each : attachments_of_copy(order.original)) {
    if (each.network != order.network) continue;
    json& end = request["NetworkingConfig"]["EndpointsConfig"][each.network];
    end["Aliases"] = each.aliases;
    if (!each.links.empty()) end["Links"] = each.links;
    if (!each.mac_address.empty()) end["MacAddress"] = each.mac_address;
    if (!each.fixed_address.empty()) end["IPAMConfig"]["IPv4Address"] = each.fixed_address;
    if (!each.fixed_ipv6.empty()) end["IPAMConfig"]["IPv6Address"] = each.fixed_ipv6;
  }
  return request;
}

// `diff` also lists the places at which something is mounted.
std::vector<std::string> mount_points(const CopyOrder& order) {
  std::vector<std::string> points = {"/sbin/docker-init", "/usr/sbin/docker-init"};
  for (const Mount& mount : mounts_of(order)) {
    if (substitute_for(mount) == Substitute::file) continue;
    points.push_back(mount.destination);
    // In most images /var/run is a link to /run.
    if (is_within(mount.destination, "/var/run")) points.push_back(mount.destination.substr(4));
  }
  return points;
}

Result<void> check_mounts(const Container& container) {
  for (const Mount& outer : container.mounts) {
    const Substitute substitute = substitute_for(outer);
    if (substitute == Substitute::file && container.is_read_only) {
      return Error{fmt::format(
          "{} has a read-only file system, which cannot take a copy of the writable file {}; mount "
          "the file read-only (:ro), or mount its folder",
          container.name, outer.destination)};
    }
    if (substitute != Substitute::volume) continue;
    for (const Mount& inner : container.mounts) {
      if (inner.is_writable || !is_within(inner.destination, outer.destination)) continue;
      return Error{fmt::format(
          "the data of {} in {} cannot be copied, since {} is mounted read-only within them; mount "
          "that elsewhere",
          container.name, outer.destination, inner.destination)};
    }
  }
  return {};
}

Result<void> check_devices(const Container& container) {
  std::vector<std::string> writable;
  json inspected = json::parse(container.inspected);
  for (const json& device : inspected["HostConfig"]["Devices"]) {
    if (device.value("CgroupPermissions", "w").find('w') == std::string::npos) continue;
    writable.push_back(device.value("PathOnHost", ""));
  }
  for (const Mount& mount : container.mounts) {
    if (mount.is_writable) writable.push_back(mount.source);
  }
  for (const std::string& path : writable) {
    std::error_code ignored;
    if (!std::filesystem::is_block_file(path, ignored)) continue;
    return Error{fmt::format(
        "{} can write to the block device {}, which cannot be copied; keep its data in a volume",
        container.name, path)};
  }
  return {};
}

// Returns whether one of the mounts shows files of the other.
bool overlap(const Mount& a, const Mount& b) {
  if (a.type == "volume" && b.type == "volume") return a.name == b.name;
  if (a.source.empty() || b.source.empty()) return false;
  const auto resolved = [](const std::string& path) {
    std::error_code error;
    const std::string real = std::filesystem::canonical(path, error).string();
    return error ? path : real;
  };
  const std::string first = resolved(a.source);
  const std::string second = resolved(b.source);
  return is_within(first, second) || is_within(second, first);
}

// Each writable mount gets a copy of its own, so no other mount would see what is written to it.
Result<void> check_unshared(const Container& writer, const Mount& written,
                            const std::vector<Container>& containers) {
  for (const Container& container : containers) {
    for (const Mount& mount : container.mounts) {
      if (&mount == &written || !overlap(mount, written)) continue;
      return Error{fmt::format(
          "{} can write to {}, and {} has {} mounted at {}, but their copies would not share these "
          "files; give each mount a source of its own, or make all of them read-only (:ro)",
          writer.name, source_of(written), container.name, source_of(mount), mount.destination)};
    }
  }
  return {};
}

}  // namespace

Result<void> check_copyable(const std::vector<Container>& containers) {
  for (const Container& container : containers) {
    if (container.removes_itself) {
      return Error{fmt::format("{} was started with --rm, and would be gone if it were stopped",
                               container.name)};
    }
    if (Result<void> fits = check_mounts(container); !fits) return fits;
    if (Result<void> fits = check_devices(container); !fits) return fits;
    for (const Mount& mount : container.mounts) {
      if (substitute_for(mount) == Substitute::none) continue;
      if (Result<void> fits = check_unshared(container, mount, containers); !fits) return fits;
    }
  }
  return {};
}

bool is_copy_of(const Container& container, const Container& original) {
  return container.copy_of == original.id && container.name.starts_with(original.name + kCopyInfix);
}

std::string volume_prefix(const Container& original) {
  return fmt::format("faultline-{:.12}-", original.id);
}

std::vector<Attachment> attachments_of_copy(const Container& original) {
  std::vector<Attachment> attachments = original.attachments;
  for (Attachment& each : attachments) {
    if (each.network != "bridge") each.aliases.push_back(original.name);  // that one has no names
  }
  return attachments;
}

std::string copy_request(const CopyOrder& order) {
  return request_of(order).dump();
}

std::string filler_request(const CopyOrder& order) {
  json request = request_of(order);
  request["HostConfig"]["ReadonlyRootfs"] = false;
  return request.dump();
}

std::string probe_request(const CopyOrder& order) {
  return config_of(order).dump();
}

std::vector<std::string> places_of_program(const Container& probe) {
  json inspected = json::parse(probe.inspected);
  const std::string program = inspected.value("Path", "");
  std::string folders = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  for (const json& variable : inspected["Config"]["Env"]) {
    const std::string text = variable;
    if (text.starts_with("PATH=")) folders = text.substr(text.find('=') + 1);
  }
  if (program.find('/') != std::string::npos) folders = ".";
  const auto start = std::filesystem::path("/") / inspected["Config"].value("WorkingDir", "");
  std::vector<std::string> places;
  std::istringstream list(folders);
  for (std::string folder; std::getline(list, folder, ':');) {
    places.push_back((start / folder / program).lexically_normal().string());
  }
  return places;
}

bool is_mounted(const std::string& path, const Container& container) {
  return std::ranges::any_of(
      container.mounts, [&](const Mount& mount) { return is_within(path, mount.destination); });
}

std::vector<std::string> paths_to_carry(const CopyOrder& order, const std::string& diff) {
  std::vector<std::string> carried;
  for (const Mount& mount : mounts_of(order)) {
    const Substitute substitute = substitute_for(mount);
    const bool is_copied_already =
        std::ranges::count(order.previous.mounts, volume_for(order, mount), &Mount::name) > 0;
    if ((substitute == Substitute::volume && !is_copied_already) ||
        substitute == Substitute::file) {
      carried.push_back("A " + mount.destination);
    }
  }
  if (order.original.is_read_only) return carried;
  std::map<std::string, char> changes;
  std::set<std::string> parents;
  std::istringstream lines(diff);
  for (std::string line; std::getline(lines, line);) {
    if (line.size() < 3) continue;
    changes[line.substr(2)] = line.front();
    parents.insert(line.substr(2, line.rfind('/') - 2));
  }
  const std::vector<std::string> points = mount_points(order);
  std::set<std::string> covered;  // a parent comes before its children
  for (const auto& change : changes) {
    const std::string& path = change.first;
    const bool leads_to_mount = std::ranges::any_of(
        points, [&folder = path](const std::string& point) { return is_within(point, folder); });
    if (covered.contains(path.substr(0, path.rfind('/')))) {
      covered.insert(path);
    } else if (change.second == 'A' && !leads_to_mount) {
      covered.insert(path);
      carried.push_back("A " + path);
    } else if (change.second == 'C' && !leads_to_mount && !parents.contains(path)) {
      carried.push_back("C " + path);
    }
  }
  return carried;
}

}  // namespace faultline::containers
