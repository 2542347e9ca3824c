#include "harness/planning/maelstrom_plans.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/own_command.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "targets/maelstrom/options.hpp"

namespace faultline {
namespace {

// The time between two faults is at most the time limit divided by this, so that even a short run
// has a fault.
constexpr int kLeastIntervals = 10;

// Writes the options of `maelstrom test` that differ from their defaults.
class CommandLine {
 public:
  void add(const char* flag, const std::string& value, const std::string& usual = {}) {
    if (value != usual) text_ += fmt::format(" {} {}", flag, shell_word(value));
  }
  void add(const char* flag, int value, int usual) {
    if (value != usual) add(flag, std::to_string(value));
  }
  void add_nodes(const TestPlan& plan, int first_number) {
    if (first_number == 0) return add("--node-count", std::to_string(plan.nodes));
    std::vector<std::string> names;
    for (NodeId node = 0; node < plan.nodes; ++node) names.push_back(node_name(node));
    if (plan.nodes != maelstrom_defaults().nodes) {
      add("--nodes", fmt::format("{}", fmt::join(names, ",")));
    }
  }
  void add_program_arguments(const std::vector<std::string>& program) {
    if (program.size() > 1) text_ += " --";
    for (std::size_t i = 1; i < program.size(); ++i) text_ += " " + shell_word(program[i]);
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_ = "maelstrom test";
};

std::string arguments_of(const TestPlan& plan) {
  const auto options = maelstrom::parse_options(plan.settings);
  const auto workload =
      std::ranges::find(maelstrom_workloads(), plan.workload, &MaelstromWorkload::ours);
  const auto settings = options ? maelstrom::to_settings(*options) : std::vector<std::string>();
  // `test --target maelstrom` makes plans that Maelstrom's options cannot describe.
  if (!options || workload == maelstrom_workloads().end() || settings != plan.settings ||
      complete_maelstrom_plan(plan) != plan) {
    return repeat_arguments(plan);
  }
  const TestPlan usual = maelstrom_defaults();
  const auto setting = [&](const std::string& name) {
    for (const std::string& one : settings) {
      if (one.starts_with(name + "=")) return one.substr(name.size() + 1);
    }
    return std::string();
  };
  CommandLine line;
  line.add("-w", std::string(workload->name));
  line.add("--bin", options->program.front());
  line.add_nodes(plan, options->first_number);
  line.add("--time-limit", seconds_text(plan.time_limit), seconds_text(usual.time_limit));
  line.add("--rate", plan.rate, usual.rate);
  line.add("--concurrency", plan.concurrency, plan.nodes);
  for (const char* name : {"latency", "latency-dist", "topology", "availability", "protocol"}) {
    line.add((std::string("--") + name).c_str(), setting(name));
  }
  line.add("--nemesis", fmt::format("{}", fmt::join(plan.nemeses, ",")), "none");
  line.add("--nemesis-interval", seconds_text(plan.nemesis_interval),
           seconds_text(std::min(usual.nemesis_interval, plan.time_limit / kLeastIntervals)));
  line.add("--consistency-models", plan.consistency, usual.consistency);
  line.add("--key-count", plan.key_count, usual.key_count);
  line.add("--max-txn-length", plan.max_txn_length, usual.max_txn_length);
  line.add("--max-writes-per-key", plan.max_writes_per_key, usual.max_writes_per_key);
  line.add("--env", plan.environment, usual.environment);
  line.add("--seed", std::to_string(plan.seed));
  line.add_program_arguments(options->program);
  return line.text();
}

}  // namespace

TargetEntry maelstrom_target() {
  TargetEntry target = maelstrom_nodes();
  target.arguments = arguments_of;
  return target;
}

const std::vector<MaelstromWorkload>& maelstrom_workloads() {
  static const std::vector<MaelstromWorkload> all{{"broadcast", "broadcast"},
                                                  {"echo", "echo"},
                                                  {"g-counter", "g-counter"},
                                                  {"g-set", "g-set"},
                                                  {"kafka", "log"},
                                                  {"lin-kv", "register"},
                                                  {"pn-counter", "pn-counter"},
                                                  {"txn-list-append", "append"},
                                                  {"txn-rw-register", "wr"},
                                                  {"unique-ids", "unique-ids"}};
  return all;
}

TestPlan maelstrom_defaults() {
  constexpr int kRate = 5;
  constexpr int kOpsPerKey = 100;
  TestPlan plan;
  plan.target = kMaelstrom;
  plan.environment = "virtual";
  plan.nemeses = {"none"};
  plan.rate = kRate;
  plan.nemesis_interval = 10 * kSecond;
  plan.latency = 0;  // the network of the messages has its own
  plan.ops_per_key = kOpsPerKey;
  plan.max_txn_length = 4;
  plan.max_writes_per_key = 16;
  plan.compare = false;
  plan.fail_fast = false;
  return plan;
}

TestPlan complete_maelstrom_plan(const TestPlan& given) {
  const TestPlan usual = maelstrom_defaults();
  TestPlan plan = with_only(
      given,
      option_set(&TestPlan::environment, &TestPlan::workload, &TestPlan::consistency,
                 &TestPlan::nemeses, &TestPlan::settings, &TestPlan::seed, &TestPlan::nodes,
                 &TestPlan::concurrency, &TestPlan::rate, &TestPlan::time_limit,
                 &TestPlan::key_count, &TestPlan::max_txn_length, &TestPlan::max_writes_per_key),
      usual);
  if (!plan.is_in_virtual_time()) plan.latency = TestPlan().latency;
  plan.nemesis_interval = std::min(given.nemesis_interval, plan.time_limit / kLeastIntervals);
  const int group = 2 * plan.nodes;
  plan.threads_per_key = plan.concurrency % group == 0 ? group : plan.concurrency;
  return plan;
}

}  // namespace faultline
