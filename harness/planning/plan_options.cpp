#include "harness/planning/plan_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <random>

#include "harness/core/avoided.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/upgrade_plans.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"

namespace faultline {
namespace {

constexpr int kMostNodes = 99;

bool is_all_digits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

// "5", or the names n1,n2,...: the simulator names its nodes itself.
int parse_nodes(const std::string& text) {
  if (is_all_digits(text)) return static_cast<int>(parse_whole("--nodes", text, 1, kMostNodes));
  const std::vector<std::string> names = parse_names("--nodes", text);
  const int count = static_cast<int>(names.size());
  for (int i = 0; i < count; ++i) {
    if (count <= kMostNodes && names[static_cast<std::size_t>(i)] == node_name(i)) continue;
    refuse("--nodes", text,
           fmt::format("a whole number from 1 to {}, or the names n1,n2,... in order", kMostNodes));
  }
  return count;
}

// "10", or "2n": that many for each node.
int parse_concurrency(const std::string& text, int nodes) {
  assert(nodes >= 1);
  const bool per_node = text.ends_with('n');
  const std::string digits = text.substr(0, text.size() - (per_node ? 1 : 0));
  const int most = per_node ? kMostProcesses / nodes : kMostProcesses;
  if (is_all_digits(digits) && digits.size() < 9) {
    const int count = digits.empty() ? 0 : std::stoi(digits);
    if (count >= 1 && count <= most) return per_node ? count * nodes : count;
  }
  refuse("--concurrency", text,
         fmt::format("a number of processes such as 10, or for each node such as 2n; at most {} "
                     "with {} node{}",
                     kMostProcesses, nodes, nodes == 1 ? "" : "s"));
}

// Refuses a name that is in no entry.
template <class Entries>
const auto& named(const char* flag, const std::string& name, const Entries& entries) {
  std::vector<std::string_view> names;
  for (const auto& entry : entries) {
    if (entry.name == name) return entry;
    names.push_back(entry.name);
  }
  throw UnknownName(fmt::format("{} {}: {}; there are: {}", flag,
                                name.empty() ? "''" : printable(name), kNoSuchName,
                                fmt::join(names, ", ")));
}

void check_bugs(const TestPlan& plan, const TargetEntry& target) {
  if (!plan.bugs.empty() && target.bugs.empty()) {
    throw UsageError(fmt::format("--bug: {} has no bugs that can be switched on", plan.target));
  }
  for (const std::string& name : plan.bugs) {
    const auto has_it = [&name](const TargetEntry& entry) {
      return std::ranges::find(entry.bugs, name, &Bug::name) != entry.bugs.end();
    };
    if (has_it(target)) continue;
    const auto other = std::ranges::find_if(targets(), has_it);
    if (other == targets().end()) named("--bug", name, target.bugs);  // throws
    throw UsageError(
        fmt::format("--bug {}: it is a bug of {}, not of {}", name, other->name, target.name));
  }
}

// Returns whether --avoid takes the name, whichever nemeses there are.
bool is_avoidable(const std::string& name, const TargetEntry& target) {
  const auto names_it = [&name](PointFault fault) { return avoided_name(fault.effect) == name; };
  const bool is_file = name.starts_with(kAvoidedFile) && name != kAvoidedFile;
  if (name.starts_with(kAvoidedWorkload)) {
    return std::ranges::count(target.workloads, name.substr(kAvoidedWorkload.size())) > 0;
  }
  if (name.starts_with(kAvoidedCall)) return target.api != nullptr;  // Its workload checks it.
  if (name.starts_with(kAvoidedNodes)) {
    return name != kAvoidedNodes &&
           name.find_first_not_of("0123456789", kAvoidedNodes.size()) == std::string::npos;
  }
  return name == kAvoidedLoss || is_file || std::ranges::any_of(all_point_faults(), names_it) ||
         Settings::parse(target.name, target.settings, std::span(&name, 1)).has_value();
}

void choose_versions(TestPlan& plan, const TargetEntry& target, const Fields& given) {
  if (!given.contains("--versions")) plan.versions = default_versions(plan, target);
  const bool upgrades =
      !given.contains("--nemesis") || std::ranges::count(plan.nemeses, kUpgradeNemesis) > 0;
  if (plan.versions.size() > 1 && !upgrades) {
    throw UsageError(fmt::format("--nemesis: without upgrade, no node would get version {}",
                                 printable(plan.versions.back())));
  }
  if (given.contains("--nemesis")) require<UsageError>(check_random_upgrades(plan));
  // The faults that a seed draws depend on what the target can do, so its programs must be there.
  TestPlan programs_only = plan;
  programs_only.data.clear();
  programs_only.keep_data = false;
  require<UsageError>(prepare_versions(programs_only));
}

}  // namespace

std::uint64_t parse_seed(const std::string& text) {
  if (text == "random") {
    std::random_device device;
    const std::uint64_t high = device();
    return (high << 32 | device()) >> 1;
  }
  if (text.empty() || !is_all_digits(text))
    refuse("--seed", text, "a whole number from 0, or random");
  return parse_whole("--seed", text, 0, UINT64_MAX);
}

PlanOptions::PlanOptions() {
  for (const PlanOption& option : plan_options()) {
    if (option.doc == nullptr) continue;
    if (option.value == nullptr) {
      switches_[option.flag];
    } else if (option.has(PlanOption::repeatable)) {
      lists_[option.flag];
    } else {
      texts_[option.flag];
    }
  }
}

PlanOptions::Variable PlanOptions::variable(const std::string& flag) {
  if (switches_.contains(flag)) return &switches_.at(flag);
  if (lists_.contains(flag)) return &lists_.at(flag);
  return &texts_.at(flag);
}

void PlanOptions::read_option(const PlanOption& option, TestPlan& plan) const {
  if (option.read == nullptr || !is_typed(option.flag)) return;
  if (option.has(PlanOption::repeatable)) return option.read(option, lists_.at(option.flag), plan);
  option.read(option, {option.value == nullptr ? "" : *texts_.at(option.flag)}, plan);
}

TestPlan PlanOptions::with_option(TestPlan plan, std::string_view flag) const {
  read_option(*std::ranges::find(plan_options(), flag, &PlanOption::flag), plan);
  return plan;
}

std::vector<std::string> PlanOptions::given_versions() const {
  return with_option({}, "--versions").versions;
}

std::uint64_t PlanOptions::seed() const {
  const auto& text = texts_.at("--seed");
  return text ? parse_seed(*text) : TestPlan().seed;
}

void PlanOptions::give(const std::string& flag, const std::string& text) {
  if (flag == "--bug") {
    lists_.at(flag) = {text};
  } else {
    texts_.at(flag) = text;
  }
}

Result<void> PlanOptions::give_default(const std::string& flag, const std::string& text) {
  if (switches_.contains(flag)) {
    if (text != "true" && text != "false") return Error{"expected true or false"};
    const std::string opposite =
        flag.starts_with("--no-") ? "--" + flag.substr(5) : "--no-" + flag.substr(2);
    if (text == "false" && !switches_.contains(opposite))
      return Error{"this can only be switched on; leave it out"};
    if (!is_typed(flag) && !is_typed(opposite))
      switches_.at(text == "true" ? flag : opposite) = true;
  } else if (texts_.contains(flag)) {
    const bool has_machines = flag == "--nodes" && is_typed("--nodes-file");
    if (!is_typed(flag) && !has_machines) texts_.at(flag) = text;
  } else if (!is_typed(flag) || (flag == "--require" && lists_.at(flag).front() != "none")) {
    lists_.at(flag).push_back(text);
  } else if (flag == "--set" && text != "none" && lists_.at(flag).front() != "none") {
    const std::string typed = fmt::format(",{}", fmt::join(lists_.at(flag), ","));
    for (const std::string& setting : parse_names("--set", text)) {
      const std::string name = "," + setting.substr(0, setting.find('=') + 1);
      if (typed.find(name) == std::string::npos) lists_.at(flag).push_back(setting);
    }
  }
  return {};
}

void PlanOptions::give_scenario(std::string name, std::string steps) {
  scenario_name_ = std::move(name);
  scenario_ = std::move(steps);
}

std::vector<std::string> PlanOptions::flags() const {
  std::vector<std::string> all;
  for (const auto& [flag, text] : texts_) all.push_back(flag);
  for (const auto& [flag, texts] : lists_) all.push_back(flag);
  for (const auto& [flag, is_on] : switches_) all.push_back(flag);
  return all;
}

bool PlanOptions::is_typed(const std::string& flag) const {
  if (texts_.contains(flag)) return texts_.at(flag).has_value();
  return lists_.contains(flag) ? !lists_.at(flag).empty()
                               : switches_.contains(flag) && switches_.at(flag);
}

Fields PlanOptions::given() const {
  Fields fields;
  for (const std::string& flag : flags()) {
    if (is_typed(flag)) fields.insert(flag);
  }
  if (!scenario_.empty()) fields.insert("--scenario");
  for (const std::string name :
       {"swarm", "all-lead", "agreement", "protocol", "point-kinds", "lean", "warm-start"}) {
    if (fields.erase("--no-" + name) > 0) fields.insert("--" + name);
  }
  if (fields.contains("--nodes-file")) fields.insert({"--env", "--nodes"});
  return fields;
}

void PlanOptions::choose_environment(TestPlan& plan, const TargetEntry& target) const {
  const auto& compose = texts_.at("--compose");
  const auto& containers = texts_.at("--containers");
  if (compose) plan.compose = *compose;
  if (containers) plan.containers = parse_names("--containers", *containers);
  if (compose && compose->empty()) refuse("--compose", "", "a file");
  const bool names_containers = compose || containers;
  const std::string for_ssh = first_machine_option(texts_);
  const bool names_machines = !names_containers && !for_ssh.empty();
  plan.environment =
      texts_.at("--env").value_or(names_machines ? "ssh" : default_environment(plan, target));
  if (names_containers && !has_own_programs(plan)) {
    throw UsageError(fmt::format("{}: this option is for --env containers{}, not {}",
                                 compose ? "--compose" : "--containers",
                                 compose ? " or virtual" : "", plan.environment));
  }
  if (!image_archives().empty() && !runs_images(plan)) {
    throw UsageError(
        "--images: this option needs --compose FILE --env virtual, or a target with images");
  }
  if (has_own_programs(plan) && (target.program != nullptr || target.enclose != nullptr)) {
    throw UsageError(
        fmt::format("--target {}: built-in targets do not run in containers; use --target etcd or "
                    "a target folder",
                    plan.target));
  }
  if (!for_ssh.empty() && !traits_of(plan.environment).is_remote) {
    throw UsageError(
        fmt::format("{}: this option is for --env ssh, not {}", for_ssh, plan.environment));
  }
}

// Nodes that are there already are as many as they are.
void PlanOptions::count_nodes(TestPlan& plan) const {
  const auto environment =
      std::ranges::find(environments(), plan.environment, &EnvironmentEntry::name);
  if (environment == environments().end() || environment->count == nullptr) return;
  const int count = require<UsageError>(environment->count(plan));
  if (count == 0) return;
  const auto& nodes = texts_.at("--nodes");
  if (nodes && plan.nodes != count) {
    refuse("--nodes", *nodes, fmt::format("{} (the number of containers), or leave it out", count));
  }
  plan.nodes = count;
}

// All but the number of processes, which may depend on that of nodes.
TestPlan PlanOptions::given_values(std::uint64_t seed) const {
  for (const std::string name : {"swarm", "all-lead", "warm-start"}) {
    if (switches_.at("--" + name) && switches_.at("--no-" + name))
      throw UsageError(fmt::format("--{0}: it cannot be given with --no-{0}", name));
  }
  TestPlan plan;
  // In virtual time a Compose file is a target by itself, if its images have test templates.
  if (traits_of(texts_.at("--env").value_or("")).emulates_kernel) {
    plan.target = texts_.at("--compose").value_or(plan.target);
  }
  plan.target = target_name(texts_.at("--target").value_or(plan.target));
  const TargetEntry target = given_target(plan.target);
  choose_environment(plan, target);
  for (const PlanOption& option : plan_options()) read_option(option, plan);
  choose_versions(plan, target, given());
  const auto& workload = texts_.at("--workload");
  if (workload) plan.workload = *workload;
  // The default workload of such a target depends on its bugs.
  if (!workload && target.workload != nullptr) check_bugs(plan, target);
  plan.seed = seed;
  plan.scenario = scenario_;
  plan.scenario_name = scenario_name_;
  const auto& nodes = texts_.at("--nodes");
  if (traits_of(plan.environment).is_remote) {
    choose_machines(texts_, plan);
  } else if (nodes) {
    plan.nodes = parse_nodes(*nodes);
  }
  count_nodes(plan);
  return plan;
}

TestPlan PlanOptions::plan(std::uint64_t seed, const std::vector<std::string>& avoided) const {
  TestPlan plan = given_values(seed);
  Fields fields = given();
  if (!fields.contains("--avoid")) plan.avoided = avoided;
  fields.insert({"--seed", "--env", "--target", "--avoid"});
  if (const auto& concurrency = texts_.at("--concurrency")) {
    Fields others = fields;
    others.erase("--concurrency");
    const int nodes = require<UsageError>(complete_plan(plan, others)).nodes;
    plan.concurrency = parse_concurrency(*concurrency, nodes);
  }
  return require<UsageError>(complete_plan(plan, fields));
}

void PlanOptions::refuse_idle_options(const TestPlan& plan) const {
  for (const char* flag : {"--power-failure", "--latency"}) {
    if (!is_typed(flag) || plan.is_in_virtual_time()) continue;
    throw UsageError(fmt::format("{}: it works only in virtual time, not in {}; add --env virtual",
                                 flag, printable(plan.environment)));
  }
  if (plan.switches > 0 && is_typed("--nemesis") &&
      std::ranges::count(plan.nemeses, kHoldNemesis) == 0)
    throw UsageError("--switches: it has no effect unless --nemesis includes hold");
}

TestPlan PlanOptions::with_given_settings(TestPlan plan) const {
  plan.settings.clear();
  return with_option(std::move(plan), "--set");
}

std::string PlanOptions::arguments_from(const TestPlan& first) const {
  const TestPlan named = with_given_settings(first);  // later seeds draw the others themselves
  Fields fields = given();
  fields.insert("--seed");
  if (!first.fail_fast) fields.insert("--no-fail-fast");
  if (!first.machines.empty()) fields.insert("--env");  // --ssh-user may have implied it
  // Each seed may draw another number of nodes.
  const std::string concurrency = texts_.at("--concurrency").value_or("");
  if (!concurrency.ends_with('n')) return arguments(named, fields);
  fields.erase("--concurrency");
  return arguments(named, fields) + " --concurrency " + concurrency;
}

void check_names(const TestPlan& plan) {
  const TargetEntry target = given_target(plan.target);
  named("--env", plan.environment, environments());
  std::vector<OwnWorkload> known_workloads = target.own_workloads;
  for (const WorkloadEntry& entry : workloads()) {
    known_workloads.push_back({std::string(entry.name), nullptr});
  }
  if (plan.workload == kApiWorkload &&
      std::ranges::count(known_workloads, kApiWorkload, &OwnWorkload::name) == 0)
    throw UsageError(
        fmt::format("--workload api: {} has no field 'api' that describes its calls", target.name));
  named("--workload", plan.workload, known_workloads);
  // Whether the workload can be held to a level that there is, `assemble` says.
  if (const auto known = check_isolation(plan.consistency); !known) {
    if (is_of_transactions(plan.workload)) throw UsageError(known.error().message);
    named("--consistency", plan.consistency, consistency_levels());
  }
  std::vector<NemesisEntry> known_nemeses = nemeses();
  for (const std::string& name : target.own_faults) known_nemeses.push_back({name, "", nullptr});
  for (const std::string& name : plan.nemeses) named("--nemesis", name, known_nemeses);
  for (const std::string& name : plan.avoided) {
    if (is_avoidable(name, target) ||
        std::ranges::count(known_nemeses, name, &NemesisEntry::name) > 0)
      continue;
    refuse("--avoid", name,
           "a nemesis, a choice of a setting, lost-writes, file:NAME, workload:NAME, call:NAME, "
           "nodes:N, or a fault such as point:eio");
  }
  check_bugs(plan, target);
}

}  // namespace faultline
