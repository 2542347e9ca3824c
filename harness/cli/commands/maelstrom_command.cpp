// faultline maelstrom: tests of programs that speak Maelstrom's protocol, with Maelstrom's options.
#include "harness/cli/commands/maelstrom_command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/transactions/levels.hpp"
#include "harness/cli/command_line.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/event_output.hpp"
#include "harness/cli/judgement_output.hpp"
#include "harness/cli/run_line.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/maelstrom_plans.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/engine/run_tally.hpp"
#include "harness/search/sources/series.hpp"
#include "harness/session/virtual_recording.hpp"
#include "targets/engine/folder/checked_json.hpp"
#include "targets/maelstrom/options.hpp"

namespace faultline::cli {
namespace {

constexpr std::uint64_t kMostNodes = 99;
constexpr std::uint64_t kMostRuns = 1'000'000;
constexpr std::uint64_t kMostSteps = 1000;

struct MaelstromOptions {
  std::string workload = "lin-kv";
  std::optional<std::string> workload_in_short;
  std::string program;
  std::vector<std::string> arguments;
  std::optional<std::string> node_count;
  std::string nodes = "n1,n2,n3,n4,n5";
  std::string time_limit = "60";
  std::string rate = "5";
  std::string concurrency = "1n";
  std::string latency = "0";
  std::string latency_dist = "constant";
  std::string topology = maelstrom::kUsualTopology;
  std::string nemesis = "none";
  std::string nemesis_interval = "10";
  std::string availability;
  std::string protocol;
  std::string consistency = "strict-serializable";
  std::optional<std::string> key_count;
  std::string max_txn_length = "4";
  std::string max_writes_per_key = "16";
  std::string test_count = "1";
  std::string seed = "1";
  std::optional<std::string> environment;
  std::string results = kResultsRoot;
  MessageLogOptions log;
};

std::string our_workload(const std::string& name) {
  std::string names;
  for (const MaelstromWorkload& workload : maelstrom_workloads()) {
    if (workload.name == name) return std::string(workload.ours);
    names += fmt::format("{}{}", names.empty() ? "" : ", ", workload.name);
  }
  refuse("--workload", name, "one of " + names);
}

// Nodes run in directories of their own, so the path must hold everywhere.
std::string full_path(const std::string& program) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(program, error);
  if (error) throw UsageError(fmt::format("--bin {}: {}", printable(program), error.message()));
  if (std::filesystem::is_directory(path, error) || ::access(path.c_str(), X_OK) != 0) {
    throw UsageError(fmt::format("--bin {}: it cannot be run; chmod +x makes a script a program",
                                 printable(program)));
  }
  return path.string();
}

// "2.5": our rates are whole numbers from 1. With 0 clients do nothing.
int parse_rate(const std::string& text) {
  double rate = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, rate);
  if (read.ec != std::errc() || read.ptr != end || rate < 0 || rate > 1e6) {
    refuse("--rate", text, "a number of requests a second, from 0");
  }
  return rate == 0 ? 0 : std::max(1, static_cast<int>(std::lround(rate)));
}

int parse_processes(const std::string& text, int nodes) {
  const bool each = text.ends_with('n');
  const std::string digits = text.substr(0, text.size() - (each ? 1 : 0));
  const std::uint64_t most = each ? kMostProcesses / static_cast<std::uint64_t>(nodes)
                                  : static_cast<std::uint64_t>(kMostProcesses);
  const auto count = static_cast<int>(parse_whole("--concurrency", digits, 1, most));
  return each ? count * nodes : count;
}

// Maelstrom takes a list of models, all of which must hold. Returns the one that implies the
// others. A name that is not known is returned, too, and refused with all that there are.
std::string strongest_level(const std::string& models) {
  const std::vector<std::string> names = parse_names("--consistency-models", models);
  for (const std::string& name : names) {
    if (transactions::find_level(name) == nullptr) return name;
  }
  for (const std::string& name : names) {
    const transactions::Level& level = *transactions::find_level(name);
    const bool implies_all = std::ranges::all_of(names, [&](const std::string& other) {
      return level.implies(*transactions::find_level(other));
    });
    if (implies_all) return name;
  }
  refuse("--consistency-models", models, "models of which one implies the others; test each alone");
}

// Also whether their names begin with n0, as --node-count has them.
void set_nodes(const MaelstromOptions& given, TestPlan& plan, maelstrom::Options& options) {
  if (given.node_count) {
    plan.nodes = static_cast<int>(parse_whole("--node-count", *given.node_count, 1, kMostNodes));
    options.first_number = 0;
    return;
  }
  const std::vector<std::string> names = parse_names("--nodes", given.nodes);
  options.first_number = names.front() == "n0" ? 0 : 1;
  plan.nodes = static_cast<int>(names.size());
  for (int i = 0; i < plan.nodes; ++i) {
    const bool fits =
        names[static_cast<std::size_t>(i)] == fmt::format("n{}", i + options.first_number);
    if (!fits || names.size() > kMostNodes) refuse("--nodes", given.nodes, "n1,n2,... in order");
  }
}

// Returns the mapping in a file as one line, so that the run can be repeated without the file. A
// name, or a mapping that is given directly, is returned as it is.
std::string protocol_setting(const std::string& given) {
  if (given.starts_with('{') || given.find_first_of("./") == std::string::npos) return given;
  std::error_code ignored;
  std::ifstream file(given);
  if (!file || std::filesystem::is_directory(given, ignored))
    refuse("--protocol", given, "raft, paxos, or a file with a mapping");
  folder::Problems problems;
  const Result<Json> mapping =
      folder::parse_relaxed({std::istreambuf_iterator<char>(file), {}}, problems);
  if (!mapping || !problems.empty()) {
    throw UsageError(fmt::format("--protocol {}: {}", printable(given),
                                 mapping ? problems.text() : mapping.error().message));
  }
  if (!mapping->is_object()) refuse("--protocol", given, R"(a file with {"name": "raft", ...})");
  return mapping->dump();
}

maelstrom::Options node_options(const MaelstromOptions& given) {
  maelstrom::Options options;
  options.program = {full_path(given.program)};
  options.program.insert(options.program.end(), given.arguments.begin(), given.arguments.end());
  options.latency.mean =
      static_cast<Duration>(parse_whole("--latency", given.latency, 0, 600'000)) * kMillisecond;
  const auto shape = maelstrom::parse_shape(given.latency_dist);
  if (!shape) throw UsageError("--latency-dist: " + shape.error().message);
  options.latency.shape = *shape;
  const auto topology = maelstrom::topology(given.topology, {});
  if (!topology) throw UsageError("--topology: " + topology.error().message);
  options.topology = given.topology;
  if (!given.availability.empty() && !maelstrom::least_share(given.availability)) {
    refuse("--availability", given.availability, "total, or a number from 0 to 1");
  }
  options.availability = given.availability;
  options.protocol = protocol_setting(given.protocol);
  return options;
}

TestPlan plan_of(const MaelstromOptions& given) {
  maelstrom::Options options = node_options(given);
  TestPlan plan = maelstrom_defaults();
  plan.workload = our_workload(given.workload_in_short.value_or(given.workload));
  set_nodes(given, plan, options);
  plan.settings = to_settings(options);
  plan.time_limit = parse_seconds("--time-limit", given.time_limit);
  plan.rate = parse_rate(given.rate);
  plan.concurrency = parse_processes(given.concurrency, plan.nodes);
  plan.nemeses = parse_names("--nemesis", given.nemesis);
  plan.nemesis_interval = parse_seconds("--nemesis-interval", given.nemesis_interval);
  const bool has_levels = plan.workload == "append" || plan.workload == "wr";
  const std::string level = has_levels ? strongest_level(given.consistency) : "";
  if (has_levels && level != transactions::kStrictest) plan.consistency = level;
  if (given.key_count) {
    plan.key_count = static_cast<int>(parse_whole("--key-count", *given.key_count, 1, kMostSteps));
  }
  plan.max_txn_length =
      static_cast<int>(parse_whole("--max-txn-length", given.max_txn_length, 1, kMostSteps));
  plan.max_writes_per_key = static_cast<int>(
      parse_whole("--max-writes-per-key", given.max_writes_per_key, 1, UINT16_MAX));
  plan.seed = parse_whole("--seed", given.seed, 0, UINT64_MAX / 2);
  plan.environment = given.environment.value_or(plan.environment);
  check_names(plan);
  return complete_maelstrom_plan(plan);
}

class MaelstromRuns {
 public:
  explicit MaelstromRuns(const MaelstromOptions& given) : given_(given), plan_(plan_of(given)) {}

  RunTally run() {
    const std::uint64_t count = parse_whole("--test-count", given_.test_count, 1, kMostRuns);
    require<UsageError>(assemble_now());
    choose_environment();
    print_heading();
    RunTally tally;
    Runner runner({});
    const auto test_at = [this](std::size_t position) {
      ScheduledTest test{plan_, {}, true};
      test.plan.seed += position;
      return std::optional(test);
    };
    const auto print = [&](const ScheduleRuns& test) {
      const StoredRun& done = test.decisive;
      print_messages(done.run, given_.log);
      fmt::print("seed {}: {}\n", test.plan.seed, run_line(done));
      print_judgement(done.judgement, test.plan, done.run);
      flush_output();
      if (!done.judgement.unsaved.empty()) throw SystemError(done.judgement.unsaved);
      tally.add(done.judgement.report.verdict);
      return tally.invalid == 0;
    };
    SeriesRunner(runner, given_.results, true).run({count, test_at, nullptr, print});
    tally.missing = count - tally.runs();
    return tally;
  }

 private:
  // Reports options that do not fit together, before anything runs.
  Result<void> assemble_now() const {
    const auto parts = assemble(plan_);
    if (!parts) return parts.error();
    return {};
  }

  void print_heading() const {
    fmt::print("{} on {}, {}, {} s{}\n", given_.workload_in_short.value_or(given_.workload),
               counted(static_cast<std::size_t>(plan_.nodes), "node"),
               counted(static_cast<std::size_t>(plan_.concurrency), "client"),
               seconds_text(plan_.time_limit),
               plan_.is_in_virtual_time() ? " of virtual time" : " of real time");
    fmt::print("Maelstrom's store/latest is {}/latest here, with the logs of the nodes\n",
               given_.results);
    flush_output();
  }

  // Nodes run in virtual time unless the user says otherwise, or this machine has none.
  void choose_environment() {
    if (given_.environment) return;
    const local::Finding finding = look_at_virtual_time();
    if (finding.works) return;
    fmt::print(
        "note: virtual time does not work on this machine ({}); trying real time, where the same "
        "seed may give another run\n",
        finding.detail);
    plan_.environment = "local";
    plan_ = complete_maelstrom_plan(plan_);
  }

  const MaelstromOptions& given_;
  TestPlan plan_;
};

void add_load(MaelstromOptions& options, Command& command) {
  command.add_value("--node-count", options.node_count, "N", "number of nodes: n0, n1, ...");
  command.add_value("--nodes", options.nodes, "NAMES", "the nodes by their names");
  command.add_value("--time-limit", options.time_limit, "SECONDS", "how long clients run");
  command.add_value("--rate", options.rate, "N", "requests per second of all clients together");
  command.add_value("--concurrency", options.concurrency, "N",
                    "number of clients; 4n: four for each node");
  command.add_value("--latency", options.latency, "MS", "mean latency between nodes");
  command.add_value("--latency-dist", options.latency_dist, "NAME",
                    "its distribution: constant, uniform or exponential");
  command.add_value("--nemesis", options.nemesis, "NAMES",
                    "faults to inject: partition, kill, pause, packet; see: list nemeses");
  command.add_value(
      "--nemesis-interval", options.nemesis_interval, "SECONDS",
      "mean time from one fault or heal to the next; at most a tenth of the time limit");
  command.add_value("--seed", options.seed, "N", "seed of all random choices");
  command.add_value("--test-count", options.test_count, "N",
                    "number of runs, each with the next seed; stops at the first invalid one");
  command.add_value("--env", options.environment, "NAME",
                    "virtual, or local for real time (default: virtual where the machine can)");
}

void add_workload(MaelstromOptions& options, Command& command) {
  command.add_value("--topology", options.topology, "NAME",
                    "neighbours in broadcast: line, grid, tree, tree2, tree3, tree4 or total");
  command.add_value("--availability", options.availability, "SHARE",
                    "share of the requests that must succeed: total, or a number from 0 to 1");
  command.add_value("--protocol", options.protocol, "NAME",
                    "check the rules of raft or paxos; or a file with a mapping of the messages");
  command.add_value("--consistency-models", options.consistency, "LEVELS",
                    "isolation that transactions must have; see: list consistency");
  command.add_value("--key-count", options.key_count, "N",
                    "keys that transactions use at a time (default: 10)");
  command.add_value("--max-txn-length", options.max_txn_length, "N",
                    "maximum number of steps in a transaction");
  command.add_value("--max-writes-per-key", options.max_writes_per_key, "N",
                    "writes of transactions to a key before a new one replaces it");
}

void add_output(MaelstromOptions& options, Command& command) {
  const auto in_group = [](Option& option) { option.group = kOutputOptions; };
  in_group(command.add_flag("--log-stderr", options.log.errors,
                            "print what nodes wrote to standard error"));
  in_group(command.add_flag("--log-net-send", options.log.sent, "print all messages as sent"));
  in_group(
      command.add_flag("--log-net-recv", options.log.received, "print all messages as received"));
  add_verbose_option(command);
  in_group(command.add_value("--results", options.results, "DIR", "where runs are stored"));
}

// Returns the options, which the command fills in when its arguments are read.
std::shared_ptr<const MaelstromOptions> add_maelstrom_test(Command& maelstrom) {
  auto options = std::make_shared<MaelstromOptions>();
  Command& command = maelstrom.add_command("test", "Test a program that speaks the protocol");
  command.examples = {
      {"maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10", "one node"},
      {"maelstrom test -w broadcast --bin ./node --node-count 5 --rate 10 --nemesis partition",
       "five nodes, whose network is cut now and then"}};
  command.common = {"--workload", "--bin",         "--node-count", "--time-limit",
                    "--rate",     "--concurrency", "--latency",    "--nemesis",
                    "--topology", "--seed",        "--test-count", "--env"};
  command.add_value("--workload", options->workload, "WORKLOAD",
                    "what clients do, and what must hold; the same as -w");
  command.add_value("-w", options->workload_in_short, "WORKLOAD", "the same").group = "";
  command.add_value("--bin", options->program, "FILE", "the program that is a node").required =
      true;
  add_load(*options, command);
  add_workload(*options, command);
  add_output(*options, command);
  command.add_value("arguments", options->arguments, "WORD",
                    "the arguments of the node's program, after --");
  command.run = [options] {
    try {
      return MaelstromRuns(*options).run().exit_code();
    } catch (const EnvironmentLost& lost) {
      throw SystemError(lost.what());
    }
  };
  return options;
}

}  // namespace

TestPlan plan_of_maelstrom(const std::string& arguments) {
  Command program{"faultline", ""};
  const auto options = add_maelstrom_test(program.add_command("maelstrom", ""));
  read_arguments(program, shell_words(arguments));
  return plan_of(*options);
}

void add_maelstrom_command(Command& program) {
  Command& command =
      program.add_command("maelstrom", "Test programs that speak Maelstrom's protocol");
  command.examples = {{"maelstrom test -w echo --bin ./echo.py --node-count 1", "see its --help"},
                      {"maelstrom serve", "browse the stored runs"}};
  command.run = []() -> int {
    throw UsageError("maelstrom: expected test or serve; see " +
                     own_command("maelstrom test --help"));
  };
  add_maelstrom_test(command);
  add_serve_command(command);
}

}  // namespace faultline::cli
