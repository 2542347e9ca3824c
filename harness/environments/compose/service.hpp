// Service: what a Compose file says about one service, with all variables replaced. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/environments/images/image.hpp"

namespace faultline::compose_spec {

struct Mount {
  enum class Kind : std::uint8_t { volume, bind, memory };
  Kind kind = Kind::volume;
  // The name of a volume, which is empty for an anonymous one, or the absolute path of what is
  // bound. That need not exist.
  std::string source;
  std::string target;  // absolute and normal
  bool is_read_only = false;
  bool starts_empty = false;  // A volume does not get the files that the image has there.
  bool is_secret = false;     // It comes from the service's `secrets`.
};

enum class Condition : std::uint8_t { started, healthy, completed };
enum class Restart : std::uint8_t { never, on_failure, always };

// This command runs beside the service's program, with these further variables.
struct Hook {
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
};

struct Service {
  std::string name;
  std::string image;
  std::optional<std::vector<std::string>> entrypoint;
  std::optional<std::vector<std::string>> command;
  std::map<std::string, std::string> environment;  // with that of each env_file
  std::string user;
  std::vector<std::string> groups;  // group_add
  std::string working_dir;
  std::string hostname;
  std::vector<std::string> aliases;                // further names by which others find it
  std::string address;                             // IPv4; empty: it is not fixed
  std::map<std::string, std::string> extra_hosts;  // an address for each name
  std::vector<Mount> mounts;
  std::map<std::string, Condition> depends_on;
  images::HealthCheck health;
  std::vector<Hook> post_start;
  Restart restart = Restart::never;
  int replicas = 1;
  std::string stop_signal;  // as it is written; empty: the image's
  Duration stop_grace_period = 10 * kSecond;
  bool keeps_input_open = false;  // stdin_open or tty
  bool publishes_ports = false;
  bool is_spared = false;       // A label or an annotation for Antithesis exempts it from faults.
  bool ends_by_itself = false;  // No file says this: a trial has shown that it is a job.
};

struct Project {
  std::string name;
  std::string subnet;                            // "172.28.0.0/16"; empty if no network has one
  std::vector<Service> services;                 // sorted by name, each with at least one replica
  std::map<std::string, std::string> variables;  // those that the file has used
};

}  // namespace faultline::compose_spec
