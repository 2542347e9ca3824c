// How a run keeps its bundle: services.json, and beside it the files that are bound.
#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/stack/bundle.hpp"
#include "harness/environments/stack/copy_tree.hpp"

namespace faultline::stack {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* kBundleFile = "services.json";
constexpr int kBundleVersion = 1;

// Each calls visit(name, member) for all that is stored of a value.
void visit_fields(images::HealthCheck& health, const auto& visit) {
  visit("command", health.command);
  visit("interval-ns", health.interval);
  visit("timeout-ns", health.timeout);
  visit("start-period-ns", health.start_period);
  visit("start-interval-ns", health.start_interval);
  visit("retries", health.retries);
}

void visit_fields(images::Image& image, const auto& visit) {
  visit("digest", image.digest);
  visit("entrypoint", image.entrypoint);
  visit("command", image.command);
  visit("environment", image.environment);
  visit("user", image.user);
  visit("working-dir", image.working_dir);
  visit("volumes", image.volumes);
  visit("health", image.health);
}

void visit_fields(compose_spec::Mount& mount, const auto& visit) {
  visit("kind", mount.kind);
  visit("source", mount.source);
  visit("target", mount.target);
  visit("read-only", mount.is_read_only);
  visit("starts-empty", mount.starts_empty);
}

void visit_fields(compose_spec::Service& service, const auto& visit) {
  visit("name", service.name);
  visit("image", service.image);
  visit("entrypoint", service.entrypoint);
  visit("command", service.command);
  visit("environment", service.environment);
  visit("user", service.user);
  visit("groups", service.groups);
  visit("working-dir", service.working_dir);
  visit("hostname", service.hostname);
  visit("aliases", service.aliases);
  visit("address", service.address);
  visit("extra-hosts", service.extra_hosts);
  visit("mounts", service.mounts);
  visit("depends-on", service.depends_on);
  visit("health", service.health);
  visit("restart", service.restart);
  visit("replicas", service.replicas);
}

void visit_fields(Bundle& bundle, const auto& visit) {
  visit("project", bundle.project.name);
  visit("subnet", bundle.project.subnet);
  visit("services", bundle.project.services);
  visit("images", bundle.images);
  visit("test-commands", bundle.commands);
}

template <class T>
json stored_form(T& value) {
  json stored;
  if constexpr (requires { value.has_value(); }) {
    if (value) stored = *value;
  } else if constexpr (std::is_convertible_v<T, json>) {
    stored = value;
  } else if constexpr (requires { typename T::mapped_type; }) {
    stored = json::object();
    for (auto& [name, part] : value) stored[name] = stored_form(part);
  } else if constexpr (requires { value.begin(); }) {
    stored = json::array();
    for (auto& part : value) stored.push_back(stored_form(part));
  } else {
    visit_fields(value, [&](const char* name, auto& part) { stored[name] = stored_form(part); });
  }
  return stored;
}

template <class T>
void read_stored(const json& stored, T& value) {
  if constexpr (requires { value.has_value(); }) {
    if (!stored.is_null()) value = stored.get<typename T::value_type>();
  } else if constexpr (std::is_convertible_v<T, json>) {
    stored.get_to(value);
  } else if constexpr (requires { typename T::mapped_type; }) {
    for (const auto& entry : stored.items()) read_stored(entry.value(), value[entry.key()]);
  } else if constexpr (requires { value.begin(); }) {
    for (const json& part : stored) read_stored(part, value.emplace_back());
  } else {
    visit_fields(value, [&](const char* name, auto& part) { read_stored(stored.at(name), part); });
  }
}

// A project's folder is often bound or a target as a whole, and has the runs themselves in it.
CopyRules rules_for(const fs::path& run) {
  const auto is_left_out = [run](const fs::path& folder) {
    std::error_code ignored;
    return folder.filename() == ".git" || fs::equivalent(folder, run / "..", ignored) ||
           fs::equivalent(folder, run / "../..", ignored) ||
           (fs::is_symlink(folder / "latest", ignored) &&
            fs::exists(folder / "latest/test.json", ignored));
  };
  return {is_left_out, true};
}

// Docker makes an empty folder for a source that does not exist, and so does the world.
Result<void> store_binds(compose_spec::Project& project, const fs::path& run) {
  std::map<std::string, std::string> copies;
  for (compose_spec::Service& service : project.services) {
    for (compose_spec::Mount& mount : service.mounts) {
      if (mount.kind != compose_spec::Mount::Kind::bind) continue;
      const auto [copy, is_new] =
          copies.try_emplace(mount.source, fmt::format("bind-{}", copies.size() + 1));
      std::error_code error;
      const bool is_missing = !fs::exists(mount.source, error) && !error;
      if (is_new && !is_missing) {
        auto copied = copy_tree(mount.source, run / kBundleFolder / copy->second, rules_for(run));
        if (!copied) return copied;
      }
      mount.source = copy->second;
    }
  }
  return {};
}

// Somebody else may have written the file, and its names become paths.
bool is_sound(const Bundle& bundle) {
  constexpr int kMaxReplicas = 99;
  for (const compose_spec::Service& service : bundle.project.services) {
    if (!bundle.images.contains(service.image)) return false;
    if (service.replicas < 1 || service.replicas > kMaxReplicas) return false;
    for (const compose_spec::Mount& mount : service.mounts) {
      if (mount.source.find('/') != std::string::npos || mount.source == "..") return false;
    }
  }
  return true;
}

}  // namespace

Result<void> store_bundle(Bundle& bundle, const fs::path& target, const fs::path& run) {
  const fs::path folder = run / kBundleFolder;
  std::error_code ignored;  // Writing fails then.
  fs::remove_all(folder, ignored);
  fs::create_directory(folder, ignored);
  Result<void> done = store_binds(bundle.project, run);
  CopyRules rules = rules_for(run);
  rules.follows_outer_links = true;  // Those of a bind mount lead into the image, as in Docker.
  if (done && !target.empty()) done = copy_tree(target, folder / kBundledTarget, rules);
  if (!done) return done;
  json stored = stored_form(bundle);
  stored["version"] = kBundleVersion;
  std::ofstream file(folder / kBundleFile);
  file << stored.dump(1, ' ', false, json::error_handler_t::replace) << '\n' << std::flush;
  if (!file) return Error{printable((folder / kBundleFile).string()) + " cannot be written"};
  return {};
}

Result<Bundle> load_bundle(const fs::path& run) {
  const fs::path path = run / kBundleFolder / kBundleFile;
  const auto refuse = [&](std::string_view why) {
    return Error{fmt::format("{} cannot be read: {}", printable(path.string()), printable(why))};
  };
  std::ifstream file(path);
  if (!file) return refuse(std::generic_category().message(errno));
  Bundle bundle;
  try {
    const json stored = json::parse(file);
    if (stored.at("version") != kBundleVersion) return refuse("a later Faultline has written it");
    read_stored(stored, bundle);
  } catch (const json::exception& e) {
    return refuse(e.what());
  }
  if (!is_sound(bundle)) return refuse("a service has a wrong image, mount or number of replicas");
  for (compose_spec::Service& service : bundle.project.services) {
    for (compose_spec::Mount& mount : service.mounts) {
      if (mount.kind == compose_spec::Mount::Kind::bind)
        mount.source = path.parent_path() / mount.source;
    }
  }
  return bundle;
}

}  // namespace faultline::stack
