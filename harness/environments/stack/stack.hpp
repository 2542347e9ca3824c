// Stack: the hosts on which the services of a bundle run. Each replica is a host. The nodes come
// first, and the helpers are numbered after them. The client service has the clients' host. Plain
// values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/environments/stack/bundle.hpp"

namespace faultline::stack {

struct ServiceHost {
  NodeId id = kClients;
  std::string name;  // that of its service, with a number if it has replicas: "api-2"
  compose_spec::Service service;
  std::uint32_t address = 0;
  std::vector<std::string> images = {};  // It begins with the first. Its own is among them.
  bool is_upgraded = false;
  bool is_job = false;  // Other services wait for its end.

  const std::string& hostname() const { return service.hostname.empty() ? name : service.hostname; }
};

struct Stack {
  Bundle bundle;
  int nodes = 0;
  std::vector<ServiceHost> hosts = {};  // by id, except that the client is the last
  std::uint32_t clients_address = 0;
  int prefix = 0;  // the length of the subnet's

  bool is_node(NodeId id) const { return id != kClients && id < nodes; }
  int numbered_hosts() const;                // nodes and helpers
  const ServiceHost* find(NodeId id) const;  // null for the clients' host if it has no service
};

struct Roles {
  std::vector<std::string> nodes = {};     // services, in order; empty: see lay_out()
  std::string client = {};                 // a service, or empty
  std::vector<std::string> upgrades = {};  // images of the bundle; an empty name is a node's own
  bool runs_templates = false;             // The test commands of the images are the workload.
};

// By default all services are nodes, except for the client, the jobs, those that are spared, and
// those whose test commands are run. The first of the latter is the default client. Upgrades are
// for the nodes with one image: the first that differs from an upgrade at most by its tag, or else
// that of the first node.
Result<Stack> lay_out(Bundle bundle, const Roles& given);

std::string address_text(std::uint32_t address);

// Returns the /etc/hosts of a host.
std::string hosts_file(const Stack& stack, NodeId host);

// These combine what the service and its image say, as Docker does.
std::vector<std::string> command_of(const compose_spec::Service& service,
                                    const images::Image& image);
std::vector<compose_spec::Mount> mounts_of(const compose_spec::Service& service,
                                           const images::Image& image);
Result<int> stop_signal_of(const compose_spec::Service& service, const images::Image& image);

struct Health {
  std::vector<std::string> command;  // empty: there is no check
  Duration interval = 0;
  Duration timeout = 0;
  Duration start_period = 0;
  Duration start_interval = 0;
  int retries = 0;
};
Health health_of(const compose_spec::Service& service, const images::Image& image);

}  // namespace faultline::stack
