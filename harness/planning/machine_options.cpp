#include "harness/planning/machine_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/environments/ssh/login.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/options.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t kMostMachines = 99;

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

bool is_number(const std::string& text) {
  return text.find_first_not_of("0123456789") == std::string::npos;
}

}  // namespace

const char* first_machine_option(const TypedTexts& texts) {
  for (const PlanOption& option : plan_options()) {
    if (option.group == PlanOption::Group::machines && texts.at(option.flag)) return option.flag;
  }
  return "";
}

void choose_machines(const TypedTexts& texts, TestPlan& plan) {
  const auto& nodes = texts.at("--nodes");
  const auto& file = texts.at("--nodes-file");
  const auto& jump = texts.at("--ssh-jump");
  std::vector<std::string> names;
  const char* const flag = file ? "--nodes-file" : "--nodes";
  if (file) names = read_machines(*file);
  if (nodes && !is_number(*nodes)) {
    if (file)
      throw UsageError("--nodes: with --nodes-file it must be the number of machines to use");
    names = parse_names("--nodes", *nodes);
  } else if (nodes && file) {
    names.resize(parse_whole("--nodes", *nodes, 1, names.size()));
  }
  if (names.empty()) {
    throw UsageError("--env ssh needs machines: give --nodes HOST,HOST,... or --nodes-file FILE");
  }
  if (names.size() > kMostMachines) {
    refuse(flag, fmt::format("{} machines", names.size()),
           fmt::format("{} at most", kMostMachines));
  }
  ssh::Login others;
  others.user = texts.at("--ssh-user").value_or(others.user);
  if (const auto& port = texts.at("--ssh-port")) {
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
  plan.nodes = static_cast<int>(plan.machines.size());
  plan.ssh_key = texts.at("--ssh-key").value_or("");
  plan.ssh_jump = jump.value_or("");
  plan.ssh_known_hosts = texts.at("--ssh-known-hosts").value_or("");
  const auto through = jump ? ssh::parse_login(*jump) : Result<ssh::Login>(ssh::Login{});
  if (!through) throw UsageError("--ssh-jump " + through.error().message);
}

}  // namespace faultline
