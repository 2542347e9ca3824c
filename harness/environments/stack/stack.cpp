#include "harness/environments/stack/stack.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/image_name.hpp"
#include "harness/environments/images/signal_name.hpp"
#include "harness/environments/linux/addresses.hpp"

namespace faultline::stack {
namespace {

using compose_spec::Service;
using Names = std::vector<std::string>;

bool is_job(const Bundle& bundle, const std::string& name) {
  return std::ranges::any_of(bundle.project.services, [&](const Service& other) {
    const auto found = other.depends_on.find(name);
    return found != other.depends_on.end() && found->second == compose_spec::Condition::completed;
  });
}

Roles with_defaults(const Bundle& bundle, Roles roles) {
  Names lasting;
  Names exposed;  // They last, and may get faults.
  for (const Service& service : bundle.project.services) {
    if (service.name != roles.client && !service.ends_by_itself && !is_job(bundle, service.name)) {
      lasting.push_back(service.name);
      if (!service.is_spared) exposed.push_back(service.name);
    }
  }
  const auto runs_commands = [&](const std::string& name) {
    return roles.runs_templates && bundle.commands.contains(name);
  };
  if (roles.nodes.empty()) {
    for (const std::string& name : exposed) {
      if (!runs_commands(name)) roles.nodes.push_back(name);
    }
  }
  if (roles.nodes.empty()) roles.nodes = exposed;
  for (const std::string& name : lasting) {
    const bool is_node = std::ranges::count(roles.nodes, name) > 0;
    if (roles.client.empty() && !is_node && runs_commands(name)) roles.client = name;
  }
  return roles;
}

Result<void> check_roles(const Bundle& bundle, const Roles& roles) {
  Names known;
  for (const Service& service : bundle.project.services) known.push_back(service.name);
  Names named = roles.nodes;
  if (!roles.client.empty()) named.push_back(roles.client);
  for (const std::string& name : named) {
    if (std::ranges::count(known, name) == 0) {
      return Error{fmt::format("there is no service '{}'; there are: {}", printable(name),
                               fmt::join(known, ", "))};
    }
    if (std::ranges::count(named, name) > 1) {
      return Error{fmt::format("the service {} has two roles", name)};
    }
    if (name != roles.client && is_job(bundle, name)) {
      return Error{fmt::format("the service {} cannot be a node: others wait for its end", name)};
    }
  }
  if (roles.nodes.empty())
    return Error{"no service is left to be a node; name the nodes with --containers"};
  return {};
}

// Returns 0 if the text is no IPv4 address.
std::uint32_t parse_address(const std::string& text) {
  in_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1 ? ntohl(address.s_addr) : 0;
}

// Without a subnet, hosts have the same addresses as in any other run.
Result<void> give_addresses(Stack& stack) {
  constexpr int kUsualPrefix = 24;
  constexpr int kBits = 32;
  const std::string& subnet = stack.bundle.project.subnet;
  const std::size_t slash = subnet.find('/');
  stack.prefix = kUsualPrefix;
  if (slash != std::string::npos) {
    std::from_chars(subnet.data() + slash + 1, subnet.data() + subnet.size(), stack.prefix);
  }
  stack.prefix = std::clamp(stack.prefix, 1, kBits);
  const std::uint32_t size = std::uint32_t{1} << (kBits - stack.prefix);
  const std::uint32_t first =
      subnet.empty() ? local::kNetwork : parse_address(subnet.substr(0, slash)) / size * size;
  std::set<std::uint32_t> taken;
  for (ServiceHost& host : stack.hosts) {
    taken.insert(host.address = parse_address(host.service.address));
  }
  std::uint32_t next = first + 2;  // Docker's gateway has the address before.
  const auto take = [&](NodeId id) {
    const std::uint32_t usual = first + local::host_number(id);
    if (subnet.empty() && taken.insert(usual).second) return usual;
    while (!taken.insert(next).second) ++next;
    return next;
  };
  for (ServiceHost& host : stack.hosts) {
    if (host.address == 0) host.address = take(host.id);
  }
  const ServiceHost* const client = stack.find(kClients);
  stack.clients_address = client != nullptr ? client->address : take(kClients);
  if (next - first >= size) {
    return Error{fmt::format("the subnet {} has too few addresses for the services and the clients",
                             printable(subnet))};
  }
  return {};
}

void add_replicas(const Service& service, Stack& stack) {
  for (int replica = 1; replica <= service.replicas; ++replica) {
    stack.hosts.push_back(
        {.id = static_cast<NodeId>(stack.hosts.size()),
         .name = service.replicas == 1 ? service.name : fmt::format("{}-{}", service.name, replica),
         .service = service,
         .images = {service.image},
         .is_job = is_job(stack.bundle, service.name)});
  }
}

// The stack has only its nodes so far.
void add_upgrades(const Names& upgrades, Stack& stack) {
  const auto digest_of = [&](const std::string& name) {
    return stack.bundle.images.at(name).digest;
  };
  const auto without_tag = [](const std::string& name) {
    const std::string full = images::full_name_without_localhost(name.substr(0, name.find('@')));
    return full.substr(0, full.rfind(':'));
  };
  const auto meant = std::ranges::find_if(stack.hosts, [&](const ServiceHost& host) {
    return std::ranges::any_of(upgrades, [&](const std::string& image) {
      const std::string& own = host.service.image;
      return !image.empty() &&
             (digest_of(image) == digest_of(own) || without_tag(image) == without_tag(own));
    });
  });
  const std::string digest =
      digest_of((meant == stack.hosts.end() ? stack.hosts.front() : *meant).service.image);
  for (ServiceHost& host : stack.hosts) {
    if (digest_of(host.service.image) != digest) continue;
    host.is_upgraded = true;
    host.images = upgrades;
    std::ranges::replace(host.images, "", host.service.image);
    if (std::ranges::count(upgrades, "") == 0) host.images.push_back(host.service.image);
  }
}

Names names_of(const ServiceHost& host, const std::string& project) {
  const Service& service = host.service;
  const std::string container = service.replicas == 1 ? host.name + "-1" : host.name;
  Names all{host.hostname(), host.name, service.name, project + "-" + container};
  all.insert(all.end(), service.aliases.begin(), service.aliases.end());
  Names names;
  for (std::string& name : all) {
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace

int Stack::numbered_hosts() const {
  return static_cast<int>(hosts.size()) - (find(kClients) == nullptr ? 0 : 1);
}

const ServiceHost* Stack::find(NodeId id) const {
  const auto found = std::ranges::find(hosts, id, &ServiceHost::id);
  return found == hosts.end() ? nullptr : &*found;
}

Result<Stack> lay_out(Bundle bundle, const Roles& given) {
  constexpr int kMaxHosts = 150;
  const Roles roles = with_defaults(bundle, given);
  if (const Result<void> fits = check_roles(bundle, roles); !fits) return fits.error();
  Stack stack{std::move(bundle)};
  const std::vector<Service>& services = stack.bundle.project.services;
  const auto named = [&](const std::string& name) {
    return *std::ranges::find(services, name, &Service::name);
  };
  for (const std::string& name : roles.nodes) add_replicas(named(name), stack);
  stack.nodes = static_cast<int>(stack.hosts.size());
  if (!roles.upgrades.empty()) add_upgrades(roles.upgrades, stack);
  for (const Service& service : services) {
    const bool is_node = std::ranges::count(roles.nodes, service.name) > 0;
    if (!is_node && service.name != roles.client) add_replicas(service, stack);
  }
  if (!roles.client.empty()) {  // Its further replicas are helpers.
    add_replicas(named(roles.client), stack);
    stack.hosts.back().id = kClients;
  }
  if (std::ssize(stack.hosts) > kMaxHosts) return Error{"the services have too many replicas"};
  if (const Result<void> addressed = give_addresses(stack); !addressed) return addressed.error();
  return stack;
}

std::string address_text(std::uint32_t address) {
  return fmt::format("{}.{}.{}.{}", address >> 24, address >> 16 & 0xff, address >> 8 & 0xff,
                     address & 0xff);
}

std::string hosts_file(const Stack& stack, NodeId host) {
  std::string text = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n";
  if (const ServiceHost* const own = stack.find(host)) {
    for (const auto& [name, address] : own->service.extra_hosts) {
      text += fmt::format("{}\t{}\n", address, name);
    }
  }
  std::set<std::string> used;
  for (const ServiceHost& each : stack.hosts) {
    for (std::string& name : names_of(each, stack.bundle.project.name))
      used.insert(std::move(name));
  }
  for (const ServiceHost& each : stack.hosts) {
    Names names = names_of(each, stack.bundle.project.name);
    // A service may be called n1 and be another node.
    if (!used.contains(node_name(each.id))) names.push_back(node_name(each.id));
    text += fmt::format("{}\t{}\n", address_text(each.address), fmt::join(names, " "));
  }
  if (stack.find(kClients) == nullptr && !used.contains(node_name(kClients))) {
    text += fmt::format("{}\t{}\n", address_text(stack.clients_address), node_name(kClients));
  }
  return text;
}

Names command_of(const Service& service, const images::Image& image) {
  Names words = service.entrypoint.value_or(image.entrypoint);
  const Names command = service.command.value_or(service.entrypoint ? Names() : image.command);
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

std::vector<compose_spec::Mount> mounts_of(const Service& service, const images::Image& image) {
  std::vector<compose_spec::Mount> mounts = service.mounts;
  for (const std::string& path : image.volumes) {
    if (std::ranges::count(mounts, path, &compose_spec::Mount::target) == 0) {
      mounts.push_back({.target = path});
    }
  }
  return mounts;
}

Result<int> stop_signal_of(const Service& service, const images::Image& image) {
  const std::string& name = service.stop_signal.empty() ? image.stop_signal : service.stop_signal;
  const int signal = name.empty() ? SIGTERM : images::signal_named(name);
  if (signal == 0) return Error{fmt::format("its stop signal {} is unknown", printable(name))};
  return signal;
}

Health health_of(const Service& service, const images::Image& image) {
  constexpr Duration kUsualInterval = 30 * kSecond;
  constexpr Duration kUsualStartInterval = 5 * kSecond;
  constexpr int kUsualRetries = 3;
  using images::HealthCheck;
  const auto choose = [&](auto field, auto usual) {
    const auto value = (service.health.*field).value_or((image.health.*field).value_or(usual));
    return value > 0 ? value : usual;
  };
  return {service.health.command.value_or(image.health.command.value_or(Names())),
          choose(&HealthCheck::interval, kUsualInterval),
          choose(&HealthCheck::timeout, kUsualInterval),
          choose(&HealthCheck::start_period, Duration{0}),
          choose(&HealthCheck::start_interval, kUsualStartInterval),
          choose(&HealthCheck::retries, kUsualRetries)};
}

}  // namespace faultline::stack
