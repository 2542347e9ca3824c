#include "harness/registry/real_environments.hpp"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>

#include "harness/environments/containers/containers_environment.hpp"
#include "harness/environments/local/local_environment.hpp"
#include "harness/environments/ssh/ssh_environment.hpp"
#include "harness/registry/target_access.hpp"

namespace faultline {
namespace {

std::unique_ptr<Environment> make_local(const TestPlan& plan) {
  local::LocalOptions options;
  options.nodes = plan.nodes;
  options.seed = plan.seed;
  options.capture = plan.capture;
  options.folders = [plan] { return host_folders_of(plan); };
  return std::make_unique<local::LocalEnvironment>(options, rng_for(plan, "environment"));
}

containers::Selection selection_of(const TestPlan& plan) {
  return {plan.compose, plan.containers};
}

std::unique_ptr<Environment> make_containers(const TestPlan& plan) {
  return std::make_unique<containers::ContainersEnvironment>(selection_of(plan), plan.nodes);
}

Result<int> count_containers(const TestPlan& plan) {
  if (plan.compose.empty() && plan.containers.empty()) {
    return Error{
        "--env containers needs containers: give --compose FILE, or --containers with their names "
        "or a label"};
  }
  const auto found = containers::find_containers(selection_of(plan));
  if (!found) return found.error();
  return static_cast<int>(found->containers.size());
}

std::string secret(const char* variable) {
  const char* const value = std::getenv(variable);
  return value == nullptr ? "" : value;
}

std::unique_ptr<Environment> make_ssh(const TestPlan& plan) {
  ssh::Login others;
  others.key = plan.ssh_key;
  others.jump = plan.ssh_jump;
  others.any_host_key = plan.ssh_known_hosts == "none";
  others.known_hosts = others.any_host_key ? "" : plan.ssh_known_hosts;
  others.password = secret("FAULTLINE_SSH_PASSWORD");
  ssh::SshOptions options;
  for (const std::string& machine : plan.machines) {
    const auto login = ssh::parse_login(machine, others);
    if (login) options.machines.push_back(*login);
  }
  options.sudo_password = secret("FAULTLINE_SUDO_PASSWORD");
  if (options.sudo_password.empty()) options.sudo_password = others.password;
  options.seed = plan.seed;
  const auto target = find_target(plan.target);
  options.hosts = target && target->program != nullptr;
  options.impairs = std::ranges::find(plan.nemeses, "packet") != plan.nemeses.end();
  options.cuts = options.impairs || std::ranges::any_of(plan.nemeses, [](const std::string& name) {
                   return name.starts_with("partition");
                 });
  return std::make_unique<ssh::SshEnvironment>(std::move(options));
}

}  // namespace

std::vector<EnvironmentEntry> real_environments() {
  return {
      {"local", "real processes on this machine, on a private network under this program's control",
       make_local, true},
      {"containers",
       "the running containers of a Compose file, or of Docker or Podman by name or label",
       make_containers, false, count_containers},
      {"ssh", "machines that are reached over SSH, on which the target's programs are started",
       make_ssh},
  };
}

}  // namespace faultline
