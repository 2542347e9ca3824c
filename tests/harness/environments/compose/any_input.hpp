// This checks what must hold for any bytes that are read as a Compose file, also for the fuzzer.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/compose/compose_file.hpp"
#include "harness/environments/compose/texts.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::compose_spec {

// The bytes after "#.env" are the file .env.
inline Result<ComposeFile> read_bytes(const ScratchDirectory& folder, std::string_view bytes) {
  const std::size_t middle = std::min(bytes.find("#.env"), bytes.size());
  spill(folder / "compose.yaml", bytes.substr(0, middle));
  spill(folder / ".env", bytes.substr(middle));
  return read_compose_file(folder / "compose.yaml", {});
}

inline bool is_sound(const Service& service, const Project& project) {
  std::vector<std::string> names = service.aliases;
  names.push_back(service.name);
  for (const auto& host : service.extra_hosts) names.push_back(host.first);
  for (const std::string& name : names) {
    if (name.empty() || name[0] == '.' || name.find_first_of("/ \n#") != std::string::npos) {
      return false;
    }
  }
  std::string all = service.image + service.user + service.working_dir + service.hostname;
  for (const auto& [name, value] : service.environment) all.append(name).append(value);
  for (const auto& word : service.command.value_or(names)) all += word;
  for (const Mount& mount : service.mounts) {
    all += mount.source + mount.target;
    const bool is_bind = mount.kind == Mount::Kind::bind;
    if (is_bind != (mount.source.find('/') != std::string::npos)) return false;
    if (!mount.target.starts_with('/') || mount.target.find("/../") != std::string::npos) {
      return false;
    }
  }
  const auto found =
      std::count_if(project.services.begin(), project.services.end(),
                    [&](const Service& other) { return service.depends_on.contains(other.name); });
  return is_text(all) && service.replicas > 0 && found == std::ssize(service.depends_on);
}

// Returns the service or the line of the error that breaks a promise, or an empty string.
inline std::string broken_promise(const Result<ComposeFile>& read) {
  if (read) {
    for (const Service& service : read->project.services) {
      if (!is_sound(service, read->project)) return "the service " + service.name;
    }
    return "";
  }
  const std::vector<std::string> lines = split(read.error().message, '\n');
  for (const std::string& line : lines) {
    if (printable(line) != line) return "the line " + line;
  }
  return lines.size() > 1 ? "" : "an error without a reason";
}

}  // namespace faultline::compose_spec
