// How a run keeps its bundle: services.json, and beside it the files that are bound.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/stack/bundle.hpp"
#include "harness/environments/stack/copy_tree.hpp"
#include "harness/environments/stack/file_list.hpp"
#include "harness/environments/stack/secrets.hpp"

namespace faultline::stack {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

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
  visit("stop-signal", image.stop_signal);
}

void visit_fields(compose_spec::Mount& mount, const auto& visit) {
  visit("kind", mount.kind);
  visit("source", mount.source);
  visit("target", mount.target);
  visit("read-only", mount.is_read_only);
  visit("starts-empty", mount.starts_empty);
  visit("confidential", mount.is_secret);
}

void visit_fields(compose_spec::Hook& hook, const auto& visit) {
  visit("command", hook.command);
  visit("environment", hook.environment);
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
  visit("stop-signal", service.stop_signal);
  visit("stop-grace-period-ns", service.stop_grace_period);
  visit("keeps-input-open", service.keeps_input_open);
  visit("ends-by-itself", service.ends_by_itself);
  visit("post-start", service.post_start);
  visit("spared", service.is_spared);
}

void visit_fields(Bundle& bundle, const auto& visit) {
  visit("project", bundle.project.name);
  visit("subnet", bundle.project.subnet);
  visit("services", bundle.project.services);
  visit("variables", bundle.project.variables);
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
    visit_fields(value, [&](const char* name, auto& part) {
      if (stored.contains(name)) read_stored(stored.at(name), part);  // Older runs have fewer.
    });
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

// Gives each bind mount the real path of its source, and returns the mounts.
std::vector<compose_spec::Mount*> resolve_binds(compose_spec::Project& project) {
  std::vector<compose_spec::Mount*> binds;
  for (compose_spec::Service& service : project.services) {
    for (compose_spec::Mount& mount : service.mounts) {
      if (mount.kind != compose_spec::Mount::Kind::bind) continue;
      std::error_code failed;
      const fs::path real = fs::weakly_canonical(mount.source, failed);
      if (!failed) mount.source = real;
      binds.push_back(&mount);
    }
  }
  return binds;
}

// Docker makes an empty folder for a source that does not exist, and so does the world.
Result<void> store_binds(compose_spec::Project& project, const fs::path& run) {
  const std::vector<compose_spec::Mount*> binds = resolve_binds(project);
  std::set<std::string> sources;  // Each comes after those above it.
  for (const compose_spec::Mount* mount : binds) sources.insert(mount->source);
  std::map<std::string, std::string> names;  // of the outermost sources
  std::map<std::string, std::string> copies;
  for (compose_spec::Mount* mount : binds) {
    const std::string& outer = *std::ranges::find_if(sources, [&](const std::string& source) {
      return (mount->source + "/").starts_with(source + "/");
    });
    const auto name = names.try_emplace(outer, fmt::format("bind-{}", names.size() + 1)).first;
    std::string& copy = copies[mount->source];
    mount->source = copy = name->second + mount->source.substr(outer.size());
  }
  for (const auto& [source, name] : copies) {
    const fs::path copy = run / kBundleFolder / name;
    std::error_code error;
    const bool is_missing = !fs::exists(source, error) && !error;
    // The copy of the outer source has an inner one already, unless the rules have left it out.
    if (is_missing || fs::exists(copy, error)) continue;
    fs::create_directories(copy.parent_path(), error);
    if (auto copied = copy_tree(source, copy, rules_for(run)); !copied) return copied;
  }
  return {};
}

// Somebody else may have written the file, and its names become paths.
bool is_sound(const Bundle& bundle) {
  constexpr int kMaxReplicas = 99;
  for (const compose_spec::Service& service : bundle.project.services) {
    if (!bundle.images.contains(service.image)) return false;
    if (service.replicas < 1 || service.replicas > kMaxReplicas) return false;
    if (std::ranges::any_of(service.post_start, [](auto& hook) { return hook.command.empty(); }))
      return false;
    for (const compose_spec::Mount& mount : service.mounts) {
      const bool is_bind = mount.kind == compose_spec::Mount::Kind::bind;
      if (!is_bind && mount.source.find('/') != std::string::npos) return false;
      if (!stays_below(mount.source)) return false;
    }
  }
  return !bundle.project.services.empty();
}

// The run needs no variable of the project, but `export` must know which secrets the services got
// from them. An image has its own variables.
json stored_form_of_bundle(Bundle bundle) {
  const std::string services =
      stored_form(bundle.project.services).dump(-1, ' ', false, json::error_handler_t::replace);
  std::erase_if(bundle.project.variables, [&](const auto& variable) {
    return !has_secret(variable.first, variable.second) ||
           services.find(json_escaped(variable.second)) == std::string::npos;
  });
  for (auto& [name, image] : bundle.images) {
    std::erase_if(image.environment, [](const std::string& variable) {
      const std::size_t sign = variable.find('=');
      return has_secret(variable.substr(0, sign), variable.substr(sign + 1));
    });
  }
  return stored_form(bundle);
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
  if (done) done = write_file_list(folder);
  if (!done) return done;
  json stored = stored_form_of_bundle(bundle);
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
