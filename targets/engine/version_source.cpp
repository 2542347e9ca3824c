#include "targets/engine/version_source.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <map>
#include <system_error>
#include <utility>

#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

constexpr const char* kInstalledVersion = "installed";
constexpr std::chrono::minutes kPrepareTimeout(30);
// Programs are looked for here, in this order.
constexpr std::array kProgramFolders{"/usr/local/bin", "/usr/bin", "/usr/sbin",
                                     "/bin",           "/sbin",    ""};

// Exports the file system of the image $2 as the folder $3. The container is never started. Root's
// tar creates device nodes, so the files stay in a private folder until those are deleted.
constexpr const char* kExportScript = R"sh(id=$("$1" create "$2" none) || exit
part=$3.part
trap '"$1" rm --volumes "$id" >/dev/null; rm -rf "$part"' EXIT
trap 'exit 1' HUP INT TERM
rm -rf "$part" && mkdir -m 700 "$part" && mkdir "$part/root" &&
  "$1" export --output "$part/tar" "$id" &&
  tar -xf "$part/tar" -C "$part/root" --anchored --exclude='dev/*' --no-same-owner \
    --no-same-permissions &&
  chmod -R u+rwX "$part/root" && find "$part/root" \( -type b -o -type c \) -delete &&
  mv -T "$part/root" "$3")sh";

std::string image_tool() {
  return local::find_program("docker").empty() ? "podman" : "docker";
}

// The folder is named by the id, since a tag may move to another image while a run uses the files.
// For the same reason a process looks each name up only once.
Result<void> pin_image(VersionSource& version) {
  static std::map<std::string, std::string> ids;
  if (!ids.contains(version.image)) {
    if (local::find_program(image_tool()).empty()) {
      return Error{"an image needs docker or podman, and neither is here (in PATH)"};
    }
    const auto id = containers::image_id(image_tool(), version.image);
    if (!id) return id.error();
    ids[version.image] = *id;
  }
  version.image = ids[version.image];
  version.folder = (user_cache() / "images" / version.image).string();
  return {};
}

// The name is the tag, "2" of "example.org/kv:2", or else the last part of the image's name.
Result<VersionSource> version_named_by_image(const std::string& image) {
  if (image.empty() || std::isalnum(static_cast<unsigned char>(image.front())) == 0) {
    return Error{"expected the name of an image, such as kv:2"};
  }
  return version_in_image(image.substr(image.find_last_of(":/") + 1), image);
}

Result<VersionSource> find_version(const std::string& word, std::span<const VersionSource> known,
                                   bool in_containers) {
  constexpr std::string_view kImage = "image:";
  const std::string what = without_version_name(word);
  VersionSource version{kInstalledVersion};
  std::error_code ignored;
  if (const auto found = std::ranges::find(known, what, &VersionSource::name);
      found != known.end()) {
    version = *found;
    if (in_containers && version.image.empty() && !version.folder.empty()) {
      return Error{"containers need an image, and the target.json names none for this version"};
    }
  } else if (what.starts_with(kImage) || (in_containers && what != kInstalledVersion)) {
    auto named = version_named_by_image(what.substr(what.starts_with(kImage) ? kImage.size() : 0));
    if (!named) return named;
    version = std::move(*named);
  } else if (what != kInstalledVersion) {
    const bool is_package = what.ends_with(".deb") && fs::is_regular_file(what, ignored);
    if (!is_package && !fs::is_directory(what, ignored)) {
      std::vector<std::string> names{kInstalledVersion};
      for (const VersionSource& each : known) {
        if (each.name != kInstalledVersion) names.push_back(each.name);
      }
      return Error{
          fmt::format("expected a folder, a .deb file, image:NAME, or one of the names: {}",
                      fmt::join(names, ", "))};
    }
    const fs::path path = fs::absolute(what).lexically_normal();
    const fs::path last = path.has_filename() ? path.filename() : path.parent_path().filename();
    version = version_at(is_package ? path.stem().string() : last.string(), path);
  }
  if (what != word) version.name = word.substr(0, word.find('='));
  const Result<void> named = check_version_name(version.name);
  if (!named) return Error{named.error().message + "; give it another name: NAME=" + what};
  if (!in_containers && !version.image.empty()) {
    if (const Result<void> pinned = pin_image(version); !pinned) return pinned.error();
  }
  return version;
}

Result<void> run_to_success(const std::vector<std::string>& command) {
  constexpr std::size_t kMostOutput = 2'000;
  const auto run = local::run_program(command, kPrepareTimeout);
  if (!run) return run.error();
  if (run->code == 0) return {};
  const std::string end =
      run->output.substr(run->output.size() - std::min(run->output.size(), kMostOutput));
  return Error{fmt::format("{} exited with status {}\n{}", printable(command.front()), run->code,
                           trimmed(end))};
}

// Other runs may use the folder, so it is left alone if it has this very package.
Result<void> unpack(const VersionSource& version) {
  std::error_code error;
  const auto size = fs::file_size(version.package, error);
  if (error) return Error{fmt::format("{}: {}", printable(version.package), error.message())};
  const auto changed = fs::last_write_time(version.package, error).time_since_epoch().count();
  const std::string stamp = fmt::format("{} {}", size, changed);
  const std::string stamp_file = version.folder + "/.unpacked";
  std::string before;
  std::getline(std::ifstream(stamp_file), before);
  if (before == stamp) return {};
  fs::remove_all(version.folder, error);
  Result<void> unpacked = run_to_success({"dpkg-deb", "-x", version.package, version.folder});
  if (unpacked) std::ofstream(stamp_file) << stamp << '\n';
  return unpacked;
}

// A link such as usr/bin/kv -> /opt/kv/server would lead to a program of this machine. So would one
// with more ".." than it has parents, which in a container ends at the root.
void make_links_relative(const fs::path& root) {
  std::vector<fs::path> links;
  std::error_code ignored;
  for (const auto& entry : fs::recursive_directory_iterator(root, ignored)) {
    if (entry.is_symlink(ignored)) links.push_back(entry.path());
  }
  for (const fs::path& link : links) {
    const fs::path parent = "/" / link.parent_path().lexically_relative(root);
    const fs::path target = (parent / fs::read_symlink(link, ignored)).lexically_normal();
    fs::remove(link, ignored);
    fs::create_symlink((root / target.relative_path()).lexically_relative(link.parent_path()), link,
                       ignored);
  }
}

// Other runs may use the folder, so it is left alone if it has this very image.
Result<void> export_image(const VersionSource& version) {
  const std::string stamp_file = version.folder + "/.unpacked";
  std::string before;
  std::getline(std::ifstream(stamp_file), before);
  if (before == version.image) return {};
  std::error_code ignored;
  fs::remove_all(version.folder, ignored);
  Result<void> exported = run_to_success(
      {"sh", "-c", kExportScript, "sh", image_tool(), version.image, version.folder});
  if (!exported) return exported;
  make_links_relative(version.folder);
  fs::remove(stamp_file, ignored);  // the image may have a link of that name
  std::ofstream(stamp_file) << version.image << '\n';
  return exported;
}

Result<void> fill(const VersionSource& version) {
  std::error_code error;
  fs::create_directories(version.folder, error);
  if (error) return Error{fmt::format("{}: {}", printable(version.folder), error.message())};
  // The runs of a campaign begin at the same time.
  const std::string lock_file = version.folder + ".lock";
  const local::FileDescriptor lock(::open(lock_file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  ::flock(lock.get(), LOCK_EX);
  if (!version.image.empty()) return export_image(version);
  return version.package.empty() ? run_to_success(version.prepare) : unpack(version);
}

}  // namespace

fs::path user_cache() {
  const char* const cache = std::getenv("XDG_CACHE_HOME");
  const char* const home = std::getenv("HOME");
  const fs::path own = cache != nullptr && *cache != 0 ? fs::path(cache)
                       : home != nullptr               ? fs::path(home) / ".cache"
                                                       : fs::temp_directory_path();
  return own / "faultline";
}

Result<void> check_version_name(const std::string& name) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-+~").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (name.empty() || name.front() == '.' || !std::ranges::all_of(name, is_allowed)) {
    return Error{
        "the name of a version has letters, digits and . _ - + ~, and does not begin with a dot"};
  }
  // Shrinking renames the nodes that an operation names.
  const bool is_node = name.size() > 1 && name.front() == 'n' &&
                       name.find_first_not_of("0123456789", 1) == std::string::npos;
  if (is_node) return Error{"the name of a version must not be that of a node"};
  return {};
}

VersionSource version_at(std::string name, const fs::path& path) {
  std::string full = fs::absolute(path).lexically_normal().string();
  if (full.ends_with('/')) full.pop_back();  // so the root is the installed version
  std::error_code ignored;
  if (!full.ends_with(".deb") || fs::is_directory(full, ignored)) return {std::move(name), full};
  const fs::path folder = user_cache() / "packages" / fmt::format("{:016x}", stable_hash(full));
  return {std::move(name), folder.string(), full};
}

VersionSource version_in_image(std::string name, std::string image) {
  return {std::move(name), "", "", {}, std::move(image)};
}

std::vector<VersionSource> releases_among(std::span<const std::string> words,
                                          const std::vector<PackagedProgram>& programs) {
  std::vector<VersionSource> releases;
  for (const std::string& word : words) {
    VersionSource release{without_version_name(word)};
    std::error_code ignored;
    const bool is_path = fs::is_directory(release.name, ignored) || release.name.ends_with(".deb");
    if (programs.empty() || !is_release_number(release.name) || is_path) continue;
    release.programs = with_release(programs, release.name);
    release.folder = folder_of_programs(release.programs);
    releases.push_back(std::move(release));
  }
  return releases;
}

Result<std::vector<VersionSource>> find_versions(std::span<const std::string> words,
                                                 std::span<const VersionSource> known,
                                                 bool in_containers) {
  std::vector<VersionSource> versions;
  for (const std::string& word : words) {
    Result<VersionSource> version = find_version(word, known, in_containers);
    if (version && std::ranges::count(versions, version->name, &VersionSource::name) > 0) {
      version = Error{"two versions have this name; give one of them another: NAME=" + word};
    }
    if (!version) {
      return Error{fmt::format("--versions {}: {}", printable(word), version.error().message)};
    }
    versions.push_back(std::move(*version));
  }
  return versions;
}

Result<void> prepare_version(const VersionSource& version) {
  Result<void> done;
  std::error_code ignored;
  if (!version.programs.empty()) {
    done = install_programs(version.programs);
  } else if (!version.package.empty() || !version.prepare.empty() || !version.image.empty()) {
    done = fill(version);
  } else if (!version.folder.empty() && !fs::is_directory(version.folder, ignored)) {
    done = Error{"there is no folder " + printable(version.folder)};
  }
  if (done) return done;
  return Error{fmt::format("version {}: {}", version.name, done.error().message)};
}

std::string program_of_version(const std::string& folder, const std::string& name) {
  if (folder.empty()) return local::find_program(name);
  for (const char* const place : kProgramFolders) {
    std::string found = local::find_program(fmt::format("{}{}/{}", folder, place, name));
    if (!found.empty()) return found;
  }
  return "";
}

std::vector<std::string> with_version(const std::string& folder, std::vector<std::string> command) {
  if (folder.empty()) return command;
  // A shell extends the PATH, since on another machine it is that machine's.
  std::string script = R"(export FAULTLINE_VERSION_FOLDER="$0" PATH=")";
  for (const char* const place : kProgramFolders) script += fmt::format("$0{}:", place);
  script += R"($PATH")";
  if (has_installed_programs(folder)) script += fmt::format(R"(; . "$0/{}")", kProgramVariables);
  return wrap_with_programs(script, folder, std::move(command));
}

}  // namespace faultline
