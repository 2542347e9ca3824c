#include "harness/planning/machine_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <utility>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/environments/ssh/login.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/spellings.hpp"

namespace faultline {
namespace {

// One a line; what follows a # is a comment.
std::vector<std::string> read_machines(const std::string& path) {
  std::ifstream file(path);
  if (!file) throw UsageError(fmt::format("--nodes-file {}: it cannot be read", path));
  std::vector<std::string> machines;
  for (std::string line; std::getline(file, line);) {
    line.erase(std::min(line.find('#'), line.size()));
    const std::size_t begin = line.find_first_not_of(" \t\r");
    if (begin == std::string::npos) continue;
    machines.push_back(line.substr(begin, line.find_last_not_of(" \t\r") + 1 - begin));
  }
  return machines;
}

}  // namespace

std::string first_machine_option(const Request& request) {
  if (request.nodes_file) return "--nodes-file";
  if (request.ssh_user || request.ssh_port) return request.ssh_user ? "--ssh-user" : "--ssh-port";
  const std::vector<std::string> others = flags_of(
      request, option_set(&TestPlan::ssh_key, &TestPlan::ssh_jump, &TestPlan::ssh_known_hosts));
  return others.empty() ? "" : others.front();
}

void choose_machines(Request& request) {
  TestPlan& plan = request.values;
  std::vector<std::string> names = std::exchange(plan.machines, {});
  const char* const flag = request.nodes_file ? "--nodes-file" : "--nodes";
  if (const auto file = std::exchange(request.nodes_file, {})) {
    if (!names.empty())
      throw UsageError("--nodes: with --nodes-file it must be the number of machines to use");
    names = read_machines(*file);
    if (request.has(&TestPlan::nodes))
      names.resize(parse_whole("--nodes", std::to_string(plan.nodes), 1, names.size()));
  }
  if (names.empty()) {
    throw UsageError("--env ssh needs machines: give --nodes HOST,HOST,... or --nodes-file FILE");
  }
  if (names.size() > kMaxNodes) {
    refuse(flag, fmt::format("{} machines", names.size()), fmt::format("{} at most", kMaxNodes));
  }
  ssh::Login others;
  others.user = request.ssh_user.value_or(others.user);
  if (const auto& port = request.ssh_port) {
    others.port = static_cast<int>(parse_whole("--ssh-port", *port, 1, 65535));
  }
  for (const std::string& name : names) {
    const auto login = ssh::parse_login(name, others);
    if (!login) throw UsageError(fmt::format("{} {}", flag, login.error().message));
    const std::string text = ssh::text_of(*login);
    if (std::ranges::find(plan.machines, text) != plan.machines.end()) {
      throw UsageError(fmt::format("{}: {} is listed twice", flag, text));
    }
    plan.machines.push_back(text);
  }
  request.given |= option_set(&TestPlan::machines);
  request.set(&TestPlan::nodes, static_cast<int>(plan.machines.size()));
  if (!request.has(&TestPlan::ssh_jump)) return;
  const auto through = ssh::parse_login(plan.ssh_jump);
  if (!through) throw UsageError("--ssh-jump " + through.error().message);
}

}  // namespace faultline
