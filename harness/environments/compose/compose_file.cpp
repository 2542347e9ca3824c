#include "harness/environments/compose/compose_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/compose/scalars.hpp"
#include "harness/environments/compose/service_fields.hpp"
#include "harness/environments/compose/texts.hpp"

namespace faultline::compose_spec {
namespace {

constexpr int kMaxContainers = 99;
constexpr std::size_t kMaxLayers = 16;
constexpr std::size_t kMaxPathShown = 200;

std::string normal_project_name(std::string_view text) {
  std::string name;
  for (const char c : text) {
    if (c >= 'A' && c <= 'Z') name += static_cast<char>(c - 'A' + 'a');
    const bool is_separator = (c == '_' || c == '-') && !name.empty();
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || is_separator) name += c;
  }
  return name;
}

class ProjectReader {
 public:
  ProjectReader(YamlNode root, const std::filesystem::path& folder, const Variables& variables) {
    reading_.root = std::move(root);
    reading_.folder = folder;
    reading_.interpolator.variables = variables;
  }

  // The error has one line for each problem.
  Result<ComposeFile> read() {
    Project project;
    const Variables of_caller = reading_.interpolator.variables;
    read_dot_env();
    project.name = read_name();
    interpolate(reading_.root, "", "");
    fields_.check_fields(reading_.root, kTopFields);
    for (const YamlNode& node : fields_.map(reading_.root["services"])) {
      if (containers_ <= kMaxContainers) add_service(node, project.name);
    }
    fields_.service.clear();
    project.subnet = read_subnet(reading_);
    if (containers_ <= kMaxContainers) connect_services();
    for (auto& [name, service] : services_) {
      std::set<std::string> aliases(service.aliases.begin(), service.aliases.end());
      aliases.erase(name);
      service.aliases.assign(aliases.begin(), aliases.end());
      project.services.push_back(std::move(service));
    }
    for (const std::string& name : reading_.interpolator.unset) {
      fields_.add_note(fmt::format("the variable {} is not set, so it is empty", name));
    }
    const std::vector<std::string> problems = fields_.problems();
    if (!problems.empty()) return Error{fmt::format("{}", fmt::join(problems, "\n  "))};
    if (project.services.empty()) {
      return Error{"it has no service to start; check services, profiles and replicas"};
    }
    ComposeFile file{std::move(project), fields_.notes()};
    for (const std::string& name : reading_.interpolator.used) {
      if (of_caller.contains(name)) file.given.push_back(name);
      file.project.variables[name] = variable(name);
    }
    return file;
  }

 private:
  std::string variable(const std::string& name) const {
    const auto it = reading_.interpolator.variables.find(name);
    return it == reading_.interpolator.variables.end() ? "" : it->second;
  }

  void read_dot_env() {
    YamlNode whole;
    whole.place = ".env";
    std::error_code ignored;
    // A folder of this name is often a virtual environment of Python.
    if (!is_regular_file(reading_.folder / ".env", ignored)) return;
    const auto text = read_text(reading_.folder / ".env");
    if (!text) return fields_.refuse(whole, "it " + text.error().message);
    auto assigned = reading_.interpolator.read_assignments(*text, {});
    if (!assigned) return fields_.refuse(whole, assigned.error().message);
    reading_.interpolator.variables.merge(*assigned);
  }

  // The rest of the file can refer to the name, so it is read first.
  std::string read_name() {
    std::string name = normal_project_name(variable("COMPOSE_PROJECT_NAME"));
    if (name.empty()) {
      const auto stated = reading_.interpolator.replace(reading_.root["name"].text);
      if (stated) name = normal_project_name(*stated);
    }
    if (name.empty()) name = normal_project_name(reading_.folder.filename().string());
    if (name.empty()) name = "default";
    reading_.interpolator.variables["COMPOSE_PROJECT_NAME"] = name;
    return name;
  }

  // Replaces the variables in all values, and gives each node its place.
  void interpolate(YamlNode& node, const std::string& file, const std::string& path) {
    node.place = fmt::format("line {}{}, {}", node.line, file, path);
    const auto replaced = reading_.interpolator.replace(node.text);
    if (!replaced) fields_.refuse(node, replaced.error().message);
    if (replaced) node.text = *replaced;
    for (std::size_t i = 0; i < node.children.size(); ++i) {
      YamlNode& child = node.children[i];
      const std::string step =
          node.is_list() ? fmt::format("[{}]", i) : (path.empty() ? "" : ".") + child.key;
      interpolate(child, file, (path + step).substr(0, kMaxPathShown));
    }
  }

  // Returns null if the file that `node` names cannot be read.
  const YamlNode* extended_file(const YamlNode& node, const std::filesystem::path& file) {
    if (!extended_files_.contains(file)) {
      const auto text = read_text(file);
      auto root = text ? parse_yaml(*text, {decoded_scalar}) : text.error();
      if (!root) {
        fields_.refuse(node,
                       fmt::format("{}{} {}", node.text, text ? "," : "", root.error().message));
        return nullptr;
      }
      interpolate(*root, " of " + file.filename().string(), "");
      extended_files_[file] = std::move(*root);
    }
    return &extended_files_[file];
  }

  // Returns no layers if what the service extends cannot be found.
  std::vector<Layer> layers_of(const YamlNode& service) {
    std::vector<Layer> layers = {{&service, reading_.folder}};
    const YamlNode* root = &reading_.root;
    while (!(*layers[0].node)["extends"].is_null()) {
      const YamlNode& extends = (*layers[0].node)["extends"];
      if (extends.is_map()) fields_.check_fields(extends, kExtendsFields);
      std::filesystem::path folder = layers[0].folder;
      if (const YamlNode& node = extends["file"]; !node.is_null()) {
        const auto file = host_path(reading_, node, fields_.text(node), folder);
        folder = file.parent_path();
        root = extended_file(node, file);
        if (root == nullptr) return {};
      }
      const std::string name = fields_.text(extends.is_map() ? extends["service"] : extends);
      const bool is_known = (*root)["services"].has(name);
      if (!is_known || layers.size() == kMaxLayers) {
        fields_.refuse(extends, is_known ? "services extend each other in a cycle, or too deeply"
                                         : fmt::format("there is no service \"{}\"", name));
        return {};
      }
      layers.insert(layers.begin(), {&(*root)["services"][name], folder});
    }
    return layers;
  }

  bool has_active_profile(const std::vector<Layer>& layers) {
    std::vector<std::string> own;
    for (const Layer& layer : layers) {
      for (const std::string& name : fields_.texts((*layer.node)["profiles"])) own.push_back(name);
    }
    const std::vector<std::string> active = split(variable("COMPOSE_PROFILES"), ',');
    return own.empty() || std::any_of(active.begin(), active.end(), [&](const std::string& name) {
             return name == "*" || std::find(own.begin(), own.end(), trimmed(name)) != own.end();
           });
  }

  // A service that does not start is not checked, so it may use what is not supported.
  void add_service(const YamlNode& node, const std::string& project) {
    const std::vector<Layer> layers = layers_of(node);
    if (layers.empty()) return;
    if (!has_active_profile(layers)) {
      inactive_.insert(node.key);
      return;
    }
    const auto scale = fields_.number(last_value(layers, "scale"));
    const auto replicas = fields_.number(last_value(layers, "deploy", "replicas"));
    if (scale && replicas && scale != replicas) {
      fields_.refuse(last_value(layers, "scale"), "it differs from deploy.replicas");
    }
    const int count = std::min(scale.value_or(replicas.value_or(1)), kMaxContainers + 1);
    if (count == 0) return;
    containers_ += count;
    if (containers_ > kMaxContainers) {
      fields_.refuse(node, fmt::format("at most {} containers can run in all", kMaxContainers));
    }
    Service& service = services_[node.key];
    service.name = fields_.service = fields_.checked_name(node, node.key);
    service.replicas = count;
    read_service(reading_, layers, service);
    if (service.image.empty()) {
      service.image = project + "-" + service.name;
      if (last_value(layers, "build").is_null()) fields_.refuse(node, "it needs an image or build");
    }
    layers_[node.key] = layers;
  }

  // Returns null unless the service runs.
  Service* dependency(const YamlNode& node, const std::string& name, bool is_required) {
    if (!reading_.root["services"].has(name)) {
      fields_.refuse(node, fmt::format("there is no service \"{}\"", name));
    } else if (is_required && inactive_.contains(name)) {
      fields_.refuse(node, fmt::format("no profile of {} is in COMPOSE_PROFILES", name));
    }
    return services_.contains(name) ? &services_[name] : nullptr;
  }

  void read_dependencies(const YamlNode& node, Service& service) {
    static const std::map<std::string, Condition> kConditions = {
        {"service_started", Condition::started},
        {"service_healthy", Condition::healthy},
        {"service_completed_successfully", Condition::completed}};
    for (const YamlNode& link : fields_.entries(node["links"], ":")) {
      if (Service* other = dependency(link, link.key, true)) {
        service.depends_on.emplace(link.key, Condition::started);
        if (!link.is_null()) other->aliases.push_back(fields_.checked_name(link, link.text));
      }
    }
    for (const YamlNode& entry : fields_.entries(node["depends_on"])) {
      fields_.check_fields(entry, kDependencyFields);
      const auto condition = kConditions.find(fields_.text(entry["condition"], "service_started"));
      if (condition == kConditions.end()) {
        fields_.refuse(entry["condition"],
                       "expected service_started, service_healthy or "
                       "service_completed_successfully");
      } else if (dependency(entry, entry.key, fields_.flag(entry["required"], true)) != nullptr) {
        service.depends_on[entry.key] = condition->second;
      }
    }
  }

  void refuse_cycles(const std::string& name, std::vector<std::string>& path,
                     std::set<std::string>& visited) {
    if (const auto start = std::find(path.begin(), path.end(), name); start != path.end()) {
      fields_.refuse(reading_.root["services"][name],
                     fmt::format("it depends on itself: {} -> {}",
                                 fmt::join(start, path.end(), " -> "), name));
    }
    if (!visited.insert(name).second) return;
    path.push_back(name);
    for (const auto& other : services_[name].depends_on) refuse_cycles(other.first, path, visited);
    path.pop_back();
  }

  void connect_services() {
    std::map<std::string, std::string> owners;  // of addresses and names of containers
    for (auto& [name, service] : services_) {
      for (const Layer& layer : layers_[name]) read_dependencies(*layer.node, service);
      for (const auto& own : {service.address, last_value(layers_[name], "container_name").text}) {
        if (own.empty() || owners.emplace(own, name).second) continue;
        fields_.refuse(reading_.root["services"][name],
                       fmt::format("{} already belongs to {}", own, owners[own]));
      }
    }
    std::vector<std::string> path;
    std::set<std::string> visited;
    for (const auto& service : services_) refuse_cycles(service.first, path, visited);
  }

  Reading reading_;
  FieldReader& fields_ = reading_.fields;
  std::map<std::filesystem::path, YamlNode> extended_files_;
  std::map<std::string, Service> services_;  // those that run
  std::map<std::string, std::vector<Layer>> layers_;
  std::set<std::string> inactive_;  // services that have profiles, of which none is active
  int containers_ = 0;
};

Result<ComposeFile> read_project(const std::filesystem::path& file, const Variables& variables) {
  std::error_code ignored;
  if (is_directory(file, ignored)) return Error{"it is a folder; name the Compose file itself"};
  const auto text = read_text(file);
  if (!text) return Error{"it " + text.error().message};
  auto root = parse_yaml(*text, {decoded_scalar});
  if (!root) return root.error();
  if (!root->is_map()) return Error{"expected a map with the key services"};
  const auto folder = std::filesystem::absolute(file, ignored).lexically_normal().parent_path();
  Result<ComposeFile> read = ProjectReader(std::move(*root), folder, variables).read();
  for (const char* ending : {".override.yaml", ".override.yml"}) {
    const std::string other = file.stem().string() + ending;
    if (!read || !exists(folder / other, ignored)) continue;
    read->notes.push_back(printable(other) +
                          " is not read; `docker compose config` prints both files as one");
  }
  return read;
}

}  // namespace

Result<ComposeFile> read_compose_file(const std::filesystem::path& file,
                                      const Variables& variables) {
  auto result = read_project(file, variables);
  if (result) return result;
  return Error{fmt::format("{} cannot be run in virtual time\n  {}", printable(file.string()),
                           result.error().message)};
}

}  // namespace faultline::compose_spec
