#include "harness/registry/service_stacks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/compose/compose_file.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/registry/template_target.hpp"
#include "targets/engine/folder/roles.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using folder::TargetDescription;
using stack::Bundle;
using SharedStack = std::shared_ptr<const stack::Stack>;

// The services that are made up for a target's images have these names, unless a role has one.
constexpr const char* kNodeService = "node";
constexpr const char* kClientService = "clients";

struct StoredServices {
  fs::path run;  // empty: none are in use
  std::string target;
};

struct KnownServices {
  std::recursive_mutex mutex;
  StoredServices stored;
  std::map<std::string, Bundle> files;
  std::map<std::string, SharedStack> stacks;
  std::set<std::string> notes;
};

KnownServices& known_services() {
  static KnownServices known;
  return known;
}

void note_once(const std::string& note) {
  const bool is_new = known_services().notes.insert(note).second;
  if (is_new && known_services().stored.run.empty()) fmt::print(stderr, "note: {}\n", note);
}

images::ImageSources image_sources() {
  return {user_cache() / "roots", {image_archives().begin(), image_archives().end()}};
}

compose_spec::Variables own_variables() {
  compose_spec::Variables variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t sign = text.find('=');
    if (sign != std::string_view::npos)
      variables.emplace(text.substr(0, sign), text.substr(sign + 1));
  }
  return variables;
}

std::string service_name_of(const folder::Role& role) {
  return role.name.empty() ? kNodeService : role.name;
}

Result<Bundle> bundle_of_images(const TargetDescription& target, const TestPlan& plan) {
  const auto roles = folder::roles_of_nodes(target, plan.nodes);
  Result<Bundle> bundle;
  if (const fs::path& run = known_services().stored.run; !run.empty()) {
    bundle = stack::load_bundle(run);
  } else {
    compose_spec::Project project{.name = "faultline"};
    for (const folder::Role& role : target.roles) {
      project.services.push_back({.name = service_name_of(role), .image = role.image});
    }
    if (!target.client_image.empty()) {
      project.services.push_back({.name = kClientService,
                                  .image = target.client_image,
                                  .entrypoint = std::vector<std::string>()});
    }
    bundle = stack::make_bundle(std::move(project), image_sources());
  }
  if (!bundle) return bundle;
  for (const folder::Role& role : target.roles) {
    for (compose_spec::Service& service : bundle->project.services) {
      if (service.name != service_name_of(role)) continue;
      service.replicas = std::max(1, static_cast<int>(std::ranges::count(roles, &role)));
    }
  }
  return bundle;
}

// Returns the images that --versions names, which the bundle then has, too.
Result<std::vector<std::string>> add_upgrades(const TargetDescription& target, const TestPlan& plan,
                                              Bundle& bundle) {
  std::vector<VersionSource> known;
  for (const folder::VersionDescription& version : target.versions) {
    if (!version.image.empty()) known.push_back(version_in_image(version.name, version.image));
  }
  const auto versions = find_versions(plan.versions, known, true);
  if (!versions) return versions.error();
  std::vector<std::string> names;
  for (const VersionSource& version : *versions) {
    names.push_back(version.image);
    if (version.image.empty() || bundle.images.contains(version.image)) continue;
    auto image = images::find_image(version.image, image_sources());
    if (!image) return Error{"--versions: " + image.error().message};
    bundle.images[version.image] = std::move(*image);
  }
  return names;
}

// A role without `services` has the service of its name, if there is one.
std::vector<std::string> services_of(const folder::Role& role, const Bundle& bundle) {
  if (!role.node_services.empty()) return role.node_services;
  if (std::ranges::count(bundle.project.services, role.name, &compose_spec::Service::name) == 0)
    return {};
  return {role.name};
}

Result<stack::Roles> roles_in(const TargetDescription& target, const TestPlan& plan,
                              Bundle& bundle) {
  stack::Roles roles{.client = target.client_service,
                     .runs_templates = is_compose_file_name(plan.target)};
  for (const folder::Role& role : target.roles) {
    const std::vector<std::string> names = services_of(role, bundle);
    if (names.empty() && (!roles.nodes.empty() || (target.has_images() && !role.name.empty()))) {
      std::vector<std::string> known;
      for (const auto& service : bundle.project.services) known.push_back(service.name);
      return Error{fmt::format(
          "the role {} has no 'services', and there is no service of that name; there are: {}",
          role.name, fmt::join(known, ", "))};
    }
    if (names.empty()) break;
    roles.nodes.insert(roles.nodes.end(), names.begin(), names.end());
  }
  if (!plan.containers.empty() && !roles.nodes.empty()) {
    return Error{"--containers: the target says itself which services are its nodes"};
  }
  if (!plan.containers.empty()) {
    roles.nodes = plan.containers;
    std::ranges::sort(roles.nodes);
  }
  auto upgrades = add_upgrades(target, plan, bundle);
  if (!upgrades) return upgrades.error();
  roles.upgrades = std::move(*upgrades);
  return roles;
}

// A target's own command runs in its node's directory, as it does without an image.
void name_after_nodes(const TargetDescription& target, stack::Stack& stack) {
  const auto roles = folder::roles_of_nodes(target, stack.nodes);
  for (stack::ServiceHost& host : stack.hosts) {
    host.service.hostname = node_name(host.id);
    if (host.id == kClients || !roles.at(static_cast<std::size_t>(host.id))->start.empty()) {
      host.service.working_dir = local::node_directory(host.id);
    }
  }
}

void note_hosts(const stack::Stack& stack, const TargetDescription& target, bool is_of_file) {
  std::vector<std::string> hosts;
  for (const stack::ServiceHost& host : stack.hosts) {
    const char* const remark = host.id >= stack.nodes ? ", a helper"
                               : host.is_upgraded     ? ", with the --versions"
                                                      : "";
    hosts.push_back(host.id == kClients
                        ? "clients run in " + host.name
                        : fmt::format("{} is {}{}", node_name(host.id), host.name, remark));
  }
  if (is_of_file) note_once(fmt::format("{}", fmt::join(hosts, "; ")));
  const bool has_programs =
      std::ranges::any_of(target.clients, [](const auto& one) { return !one.program.empty(); }) ||
      std::ranges::any_of(target.stated, [](const auto& one) { return !one.commands.empty(); });
  if (has_programs && stack.find(kClients) == nullptr) {
    note_once(fmt::format(
        "the clients are programs of this machine, so a run may not repeat on another one; name a "
        "'{}' in target.json",
        is_of_file ? "client_service" : "client_image"));
  }
}

// A Compose file does not say which services are jobs, unless others wait for their end. So if the
// nodes are not named, those that may be jobs are tried out.
void mark_jobs(const TargetDescription& target, const stack::Roles& roles, Bundle& bundle) {
  if (!roles.nodes.empty() || !known_services().stored.run.empty() || !job_finder()) return;
  const Result<stack::Stack> stack = stack::lay_out(bundle, roles);
  if (!stack) return;
  JobTrial trial;
  std::set<std::string> nodes;
  for (const stack::ServiceHost& host : stack->hosts) {
    const compose_spec::Service& service = host.service;
    if (host.id == kClients) trial.client = service.name;
    if (!stack->is_node(host.id)) continue;
    nodes.insert(service.name);
    if (service.restart != compose_spec::Restart::always && !service.publishes_ports) {
      trial.candidates.insert(service.name);
    }
  }
  if (nodes.size() < 2 || trial.candidates.empty()) return;
  for (const folder::Role& role : target.roles) {
    if (!role.ready.log.empty()) trial.ready_texts.push_back(role.ready.log);
  }
  const std::set<std::string> jobs = job_finder()(bundle, trial);
  if (jobs == nodes) return;
  for (compose_spec::Service& service : bundle.project.services) {
    service.ends_by_itself = jobs.contains(service.name);
    if (!service.ends_by_itself) continue;
    note_once(
        fmt::format("the service {} ends with 0 and never serves, so it is a job and not a node",
                    service.name));
  }
}

Result<stack::Stack> make_stack(const TargetEntry& entry, const TestPlan& plan) {
  Result<TargetDescription> target;
  if (!entry.folder.empty()) target = description_of(entry);
  if (!target) return target.error();
  const std::string file = plan.compose.empty() ? entry.compose : plan.compose;
  if (file.empty() && target->roles.front().image.empty()) {
    return Error{fmt::format("{} names services, so it needs --compose FILE", entry.name)};
  }
  Result<Bundle> bundle = file.empty() ? bundle_of_images(*target, plan) : bundle_of_file(file);
  if (!bundle) return bundle.error();
  if (file.empty()) {
    for (folder::Role& role : target->roles) role.node_services = {service_name_of(role)};
    if (!target->client_image.empty()) target->client_service = kClientService;
  }
  const Result<stack::Roles> roles = roles_in(*target, plan, *bundle);
  if (!roles) return roles.error();
  mark_jobs(*target, *roles, *bundle);
  Result<stack::Stack> stack = stack::lay_out(std::move(*bundle), *roles);
  if (!stack) return Error{fmt::format("{}: {}", printable(file), stack.error().message)};
  if (file.empty()) name_after_nodes(*target, *stack);
  note_hosts(*stack, *target, !file.empty());
  return stack;
}

}  // namespace

JobFinder& job_finder() {
  static JobFinder finder;
  return finder;
}

Result<Bundle> bundle_of_file(const std::string& file) {
  KnownServices& known = known_services();
  const std::lock_guard lock(known.mutex);
  if (const auto found = known.files.find(file); found != known.files.end()) return found->second;
  Result<Bundle> bundle;
  if (!known.stored.run.empty()) {
    bundle = stack::load_bundle(known.stored.run);
  } else {
    auto read = compose_spec::read_compose_file(file, own_variables());
    if (!read) return read.error();
    for (const std::string& note : read->notes) note_once(note);
    if (!read->given.empty()) {
      note_once(
          fmt::format("the services take {} from your environment; only `replay`, `shrink` and "
                      "`explain` remember that",
                      printable(fmt::format("{}", fmt::join(read->given, ", ")))));
    }
    bundle = stack::make_bundle(std::move(read->project), image_sources());
  }
  if (bundle) known.files[file] = *bundle;
  return bundle;
}

Result<void> fit_to_services(const TestPlan& plan, TargetDescription& target) {
  if (!runs_images(plan) || (plan.compose.empty() && target.compose.empty())) return {};
  const Result<SharedStack> stack = stack_of(plan);
  if (!stack) return stack.error();
  if (!target.states_sync) target.sync = {true};
  if (services_of(target.roles.front(), (*stack)->bundle).empty()) return {};
  for (folder::Role& role : target.roles) {
    const std::vector<std::string> names = services_of(role, (*stack)->bundle);
    role.nodes = static_cast<int>(std::ranges::count_if((*stack)->hosts, [&](const auto& host) {
      return std::ranges::count(names, host.service.name) > 0;
    }));
  }
  target.roles.front().nodes = 0;  // It has the remaining ones.
  return {};
}

Result<SharedStack> stack_of(const TestPlan& plan) {
  if (!runs_images(plan)) return SharedStack();
  const Result<TargetEntry> entry = find_target(plan.target);
  if (!entry) return entry.error();
  KnownServices& known = known_services();
  const std::lock_guard lock(known.mutex);
  OptionSet options =
      option_set(&TestPlan::target, &TestPlan::compose, &TestPlan::containers, &TestPlan::versions);
  if (!has_compose_file(plan, *entry)) options |= option_set(&TestPlan::nodes);
  SharedStack& stack = known.stacks[arguments(Request::of(plan, options)) + entry->file];
  if (!stack) {
    Result<stack::Stack> made = make_stack(*entry, plan);
    if (!made) return made.error();
    stack = std::make_shared<const stack::Stack>(std::move(*made));
  }
  return stack;
}

bool use_stored_services(const TestPlan& plan, const fs::path& run) {
  std::error_code ignored;
  if (!fs::is_directory(run / stack::kBundleFolder, ignored)) return false;
  KnownServices& known = known_services();
  const std::lock_guard lock(known.mutex);
  known.stored = {fs::canonical(run, ignored), plan.target};
  known.files.clear();
  known.stacks.clear();
  return true;
}

std::optional<fs::path> stored_target_folder(const std::string& name) {
  const std::lock_guard lock(known_services().mutex);
  const StoredServices& stored = known_services().stored;
  if (stored.run.empty() || name != stored.target) return std::nullopt;
  return stored.run / stack::kBundleFolder / stack::kBundledTarget;
}

Result<nlohmann::ordered_json> describe_services(const TestPlan& plan) {
  using Json = nlohmann::ordered_json;
  const Result<SharedStack> stack = stack_of(plan);
  if (!stack) return stack.error();
  if (!*stack) return {boost::system::in_place_value, nullptr};
  Bundle bundle = (*stack)->bundle;
  if (const Result<void> found = find_roots(bundle, image_sources()); !found) return found.error();
  const auto target = find_target(plan.target)->make(plan);
  if (!target) return target.error();
  Json facts{{"nodes-with-clients", (*target)->layout(plan.nodes).nodes_with_clients}};
  for (const stack::ServiceHost& host : (*stack)->hosts) {
    const bool restarts = host.service.restart != compose_spec::Restart::never;
    const auto is_awaited = [&](const stack::ServiceHost& other) {
      return (*stack)->is_node(other.id) && other.service.image != host.service.image &&
             host.service.depends_on.contains(other.service.name);
    };
    facts["hosts"][node_name(host.id)] = {
        {"service", host.name},
        {"image", host.service.image},
        {"restarts", restarts},
        {"awaits-others", restarts && std::ranges::any_of((*stack)->hosts, is_awaited)},
        {"upgraded", host.is_upgraded}};
  }
  for (const auto& [name, image] : bundle.images) facts["images"][name] = image.digest;
  return {boost::system::in_place_value, std::move(facts)};
}

Result<SharedStack> store_services(const TestPlan& plan, const fs::path& run) {
  Result<SharedStack> known = stack_of(plan);
  if (!known || !*known) return known;
  stack::Stack stack = **known;
  Result<void> done = find_roots(stack.bundle, image_sources());
  if (done) done = store_bundle(stack.bundle, find_target(plan.target)->folder, run);
  if (!done) return done.error();
  const std::vector<compose_spec::Service>& services = stack.bundle.project.services;
  for (stack::ServiceHost& host : stack.hosts) {
    host.service.mounts =
        std::ranges::find(services, host.service.name, &compose_spec::Service::name)->mounts;
  }
  return std::make_shared<const stack::Stack>(std::move(stack));
}

}  // namespace faultline
