// The options of `test`: their names, what --help says of them, and how each is read.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/cli/flag_values.hpp"
#include "harness/cli/plan_options.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/requirement.hpp"

namespace faultline::cli {
namespace {

constexpr std::uint64_t kMostOps = 1'000'000;  // a second, or on a key
constexpr std::uint64_t kMostKeys = 1000;      // in use at a time, or steps of a transaction
constexpr Duration kShortestInterval = kMillisecond;

std::vector<std::string> parse_nemeses(const std::string& text) {
  std::vector<std::string> names = parse_names("--nemesis", text);
  const bool none = std::find(names.begin(), names.end(), "none") != names.end();
  if (none && names.size() > 1) refuse("--nemesis", text, "none to stand alone");
  return names;
}

// Reads a list of branches, reseeds or lost messages.
template <class Turn>
std::vector<Turn> parse_turns(const char* flag, const std::string& text,
                              Result<Turn> (*parse)(std::string_view), const char* expected) {
  std::vector<Turn> turns;
  if (text == "none") return turns;
  for (const std::string& name : parse_names(flag, text)) {
    const auto turn = parse(name);
    if (!turn) refuse(flag, text, expected);
    turns.push_back(*turn);
  }
  return turns;
}

// Reads the lists of a flag that may be given more than once; "none" is an empty list.
std::vector<std::string> parse_lists(const char* flag, const std::vector<std::string>& given) {
  if (given.empty() || given == std::vector<std::string>{"none"}) return {};
  for (const std::string& text : given) parse_names(flag, text);
  return parse_names(flag, fmt::format("{}", fmt::join(given, ",")));
}

std::vector<std::string> parse_requirements(const char* flag,
                                            const std::vector<std::string>& given) {
  std::vector<std::string> texts;
  for (const std::string& text : parse_lists(flag, given)) {
    auto requirement = parse_requirement(text);
    if (!requirement) {
      throw UsageError(
          fmt::format("{} '{}': {}", flag, printable(text), requirement.error().message));
    }
    // "errors < 1%, errors < 1%" differ by a blank, which the plan does not keep.
    if (std::ranges::count(texts, requirement->text) == 0) texts.push_back(requirement->text);
  }
  return texts;
}

// These read the text behind an option into a field of the plan.
using Read = std::function<void(const char* flag, const std::string& text, TestPlan& plan)>;
using ReadList = std::vector<std::string> (*)(const char* flag,
                                              const std::vector<std::string>& given);

Read word(std::string TestPlan::*field) {
  return [field](const char*, const std::string& text, TestPlan& plan) { plan.*field = text; };
}

Read whole(int TestPlan::*field, std::uint64_t most) {
  return [=](const char* flag, const std::string& text, TestPlan& plan) {
    plan.*field = static_cast<int>(parse_whole(flag, text, 1, most));
  };
}

Read seconds(Duration TestPlan::*field, Duration least = 0) {
  return [=](const char* flag, const std::string& text, TestPlan& plan) {
    plan.*field = parse_seconds(flag, text, least);
  };
}

}  // namespace

// A default that depends on another one, or on the seed, is said in words.
class PlanOptions::Adder {
 public:
  Adder(PlanOptions& options, Command& command) : options_(options), command_(command) {}

  void add_all() {
    add_main();
    add_promises();
    add_upgrades();
    group_ = "Containers";
    text("--compose", "FILE",
         "test the running containers of this Compose file, or with --env virtual its images");
    text("--containers", "NAMES",
         "test these running containers, or those with a label: app=kv; with --compose: services");
    add_images_option(command_, "Containers");
    group_ = "Machines reached over SSH";
    add_machine_options(
        [this](const char* flag, const char* value, const char* doc) { text(flag, value, doc); });
    add_cluster();
    add_experiments();
    group_ = kOutputOptions;
    flag("--trace", "record messages between nodes, for report.html (sim and virtual only)",
         &TestPlan::trace);
    flag("--capture", "record the packets of nodes and clients: network.pcap (local only)",
         &TestPlan::capture);
  }

 private:
  void add_main();
  void add_promises();
  void add_upgrades();
  void add_cluster();
  void add_virtual_time();
  void add_experiments();

  Option& text(const char* flag, const char* value, const char* doc, const Read& read = nullptr) {
    if (read) {
      options_.readers_.emplace_back([=](const PlanOptions& typed, TestPlan& plan) {
        if (const auto& text = typed.texts_.at(flag)) read(flag, *text, plan);
      });
    }
    return in_group(command_.add_value(flag, options_.texts_[flag], value, doc));
  }
  void list(const char* flag, const char* value, const char* doc,
            std::vector<std::string> TestPlan::*field, ReadList read = parse_lists) {
    options_.readers_.emplace_back([=](const PlanOptions& typed, TestPlan& plan) {
      plan.*field = read(flag, typed.lists_.at(flag));
    });
    in_group(command_.add_value(flag, options_.lists_[flag], value, doc));
  }
  // `value`: what the field is if the flag is given.
  void flag(const char* name, const char* doc, bool TestPlan::*field = nullptr, bool value = true) {
    if (field != nullptr) {
      options_.readers_.emplace_back([=](const PlanOptions& typed, TestPlan& plan) {
        if (typed.switches_.at(name)) plan.*field = value;
      });
    }
    in_group(command_.add_flag(name, options_.switches_[name], doc));
  }
  Option& in_group(Option& option) const {
    option.group = group_;
    return option;
  }

  PlanOptions& options_;
  Command& command_;
  const char* group_ = kMainOptions;
  const TestPlan standard_;
};

void PlanOptions::Adder::add_main() {
  text("--target", "NAME", "system to test: a name, or the folder of your own system").standard =
      standard_.target;
  text("--workload", "NAME",
       "what clients do and what must hold (default: the target's own, usually register)");
  text("--nemesis", "NAMES",
       "faults to inject, separated by commas, or none (default: random; with --no-swarm "
       "partition,kill,pause)",
       [](const char*, const std::string& names, TestPlan& plan) {
         plan.nemeses = parse_nemeses(names);
       });
  list("--bug", "NAMES", "known bugs to switch on in the target; see: list bugs", &TestPlan::bugs);
  text("--seed", "N", "seed of all random choices: a number, or random").standard =
      std::to_string(standard_.seed);
  text("--time-limit", "SECONDS",
       "how long clients run and faults are injected, or a step of a scenario may wait (default: "
       "60; in virtual without --nemesis and --rate, random)",
       seconds(&TestPlan::time_limit));
  text("--env", "NAME",
       "where nodes run: sim, a simulation; local, real processes; virtual, the same in virtual "
       "time; containers; or ssh (default: sim; local for targets that are not built in)");
}

void PlanOptions::Adder::add_promises() {
  group_ = "What must hold";
  text("--consistency", "LEVEL",
       "the consistency level to check, if the system promises less than linearizability; see: "
       "list consistency (default: what the target promises; without --workload it implies "
       "rw-register, or append for transactions)",
       word(&TestPlan::consistency));
  flag("--serializable", "read from any node: stale reads are allowed (etcd only)",
       &TestPlan::serializable);
  text("--recovery-bound", "SECONDS",
       "how soon the system must work again after the last fault is healed",
       seconds(&TestPlan::recovery_bound))
      .standard = seconds_text(standard_.recovery_bound);
  list("--require", "LIMITS",
       "limits for latency, throughput, errors and outages: 'p99(read) < 1s, throughput > 9, "
       "errors < 1%, outage < 5s'",
       &TestPlan::requirements, parse_requirements);
  flag("--no-fail-fast", "let a run go on after its first violation", &TestPlan::fail_fast, false);
  flag("--all-lead",
       "repeat the final reads with each node as the leader, even if leaders must be stopped",
       &TestPlan::all_lead);
  flag("--no-all-lead", "do the final reads only once, under the current leader");
  flag("--no-compare", "do not compare the data of the nodes at the end", &TestPlan::compare,
       false);
  flag("--no-agreement",
       "judge only by what clients see; do not check the internal state of simulated nodes");
}

void PlanOptions::Adder::add_upgrades() {
  group_ = "Upgrades";
  list(
      "--versions", "OLD,NEW",
      "start with the first version and upgrade to the others: names from target.json, "
      "releases of its first program, installed, folders, .deb files, or images such as image:kv:2",
      &TestPlan::versions);
  flag("--keep-data", "store the nodes' data with the run, so that --data can start from it",
       &TestPlan::keep_data);
  text("--data", "DIR",
       "start from the data that the run in DIR kept, and check that none of it is lost",
       [](const char* name, const std::string& path, TestPlan& plan) {
         // A link such as results/latest leads elsewhere as soon as the new run begins.
         std::error_code error;
         plan.data = std::filesystem::canonical(path, error).string();
         if (error) refuse(name, path, "the directory of a run, such as results/latest");
       });
}

void PlanOptions::Adder::add_virtual_time() {
  text("--latency", "SECONDS",
       "mean latency of messages in sim and virtual (default: random; with --no-swarm 0.0015)",
       seconds(&TestPlan::latency));
  text(
      "--resend-interval", "SECONDS",
      "in virtual, TCP resends a lost packet at this interval, from 0.01 to 1; with 0 it backs off "
      "(default: random, or 0 if --nemesis is given)",
      [](const char* flag, const std::string& value, TestPlan& plan) {
        const bool is_zero =
            value.starts_with('0') && value.find_first_not_of("0.s") == std::string::npos;
        plan.resend_interval = is_zero ? 0 : parse_seconds(flag, value, 0);
      });
  text("--switches", "N",
       "the nemesis hold also switches between the threads of a node, in bursts of up to N "
       "switches (default: random, or 0 if --nemesis is given)",
       [](const char* flag, const std::string& value, TestPlan& plan) {
         plan.switches = static_cast<int>(parse_whole(flag, value, 0, 1000));
       });
  text("--power-failure", "WHAT",
       "which unsynced writes a kill may lose: none, last, torn, any or posix (virtual only)",
       word(&TestPlan::power_failure));
  flag("--gentle-kills",
       "a kill loses no write, and power fails only at a strike (virtual only; default in a "
       "scenario that does not need power-failures)",
       &TestPlan::kills_gently);
}

void PlanOptions::Adder::add_cluster() {
  group_ = "Cluster, load and faults";
  flag("--swarm", "let the seed choose the cluster, load and faults (default in sim)",
       &TestPlan::swarm);
  flag("--no-swarm", "use the same defaults for every seed (default in local)");
  list("--set", "NAME=VALUE", "a setting of the target, or none; see: list settings",
       &TestPlan::settings);
  text("--nodes", "N",
       "number of nodes, or their names: n1,n2,...; with --env ssh, the machines: "
       "[user@]host[:port],... (default: from target.json, else random; 5 with --no-swarm)");
  add_virtual_time();
  text("--concurrency", "N",
       "number of client processes; 2n: two for each node (default: random; with --no-swarm 2n, "
       "and at least 6)");
  flag("--pin-clients",
       "a client of raft, paxos or etcd does not turn to other nodes if its own fails (default in "
       "scenarios)",
       &TestPlan::pins_clients);
  text("--rate", "N",
       "operations per second (default: random; with --no-swarm 500, sim 200, virtual 100)",
       whole(&TestPlan::rate, kMostOps));
  text("--burst", "N",
       "clients send about N operations at that rate around each fault and heal, and 5 a second "
       "in between; 0: a steady load (default: 0; in virtual without --rate, random)",
       [](const char* flag, const std::string& count, TestPlan& plan) {
         plan.burst = static_cast<int>(parse_whole(flag, count, 0, kMostOps));
       });
  text("--threads-per-key", "N",
       "clients that use the same key at a time (default: random; with --no-swarm as many as "
       "nodes, and at least 3)",
       whole(&TestPlan::threads_per_key, kMostProcesses));
  text("--ops-per-key", "N", "operations on each key (default: random; with --no-swarm 400)",
       whole(&TestPlan::ops_per_key, kMostOps));
  text("--values", "N",
       "number of different values written to a key (default: random; with --no-swarm 5)",
       whole(&TestPlan::values, kMostOps));
  text("--key-count", "N", "number of keys in use at a time (transactions only)",
       whole(&TestPlan::key_count, kMostKeys));
  text("--max-txn-length", "N",
       "maximum number of steps in a transaction (transactions only; default: 4)",
       whole(&TestPlan::max_txn_length, kMostKeys));
  text("--max-writes-per-key", "N",
       "number of writes to a key before a new one replaces it (transactions only)",
       whole(&TestPlan::max_writes_per_key, kMostOps));
  text("--sequences", "PERCENT",
       "chance that faults come as a sequence aimed at roles, such as the leader or a node that "
       "lags (default: 0; in virtual without --nemesis, random)",
       [](const char* flag, const std::string& percent, TestPlan& plan) {
         plan.sequences = static_cast<int>(parse_whole(flag, percent, 0, 100));
       });
  text("--nemesis-interval", "SECONDS",
       "mean time from one fault or heal to the next (default: random; with --no-swarm 1)",
       seconds(&TestPlan::nemesis_interval, kShortestInterval));
}

// Campaigns and `explain` use these options to let a run go differently from some moment on.
void PlanOptions::Adder::add_experiments() {
  text("--branches", "TIME:FAULTS:SEED",
       "from TIME on, use other faults and another seed; campaign --guided prints this option",
       [](const char* flag, const std::string& branches, TestPlan& plan) {
         plan.branches =
             parse_turns(flag, branches, parse_branch, "TIME:FAULTS:SEED, such as 12.345678:17:99");
       });
  text("--start-seed", "N",
       "seed for the start of the cluster (virtual only; default: the same as --seed)",
       [](const char* flag, const std::string& seed, TestPlan& plan) {
         if (seed != "none") plan.start_seed = parse_whole(flag, seed, 0, UINT64_MAX);
       });
  text("--reseed", "TIME:SEED",
       "from TIME on, make random choices with SEED (sim and virtual only)",
       [](const char* flag, const std::string& reseeds, TestPlan& plan) {
         plan.reseeds = parse_turns(flag, reseeds, parse_reseed, "TIME:SEED, such as 12.345678:99");
       });
  text("--lose", "TIME:FROM:TO",
       "lose the next message from FROM to TO after TIME; all:all loses all messages for 2 s (sim "
       "and virtual only)",
       [](const char* flag, const std::string& messages, TestPlan& plan) {
         plan.lost_messages = parse_turns(flag, messages, parse_lost_message,
                                          "TIME:FROM:TO, such as 12.345678:n1:n2");
       });
  text("--prefer", "POINT:FAULT", "faults that the nemesis point tries first",
       [](const char* flag, const std::string& pairs, TestPlan& plan) {
         plan.preferred = parse_lists(flag, {pairs});
         for (const std::string& pair : plan.preferred) {
           if (!PointPair::parse(pair)) refuse(flag, pair, "POINT:FAULT, such as 3fa2c1:eio");
         }
       });
  flag("--survey", "list the points that each step of the scenario reaches in survey.jsonl",
       &TestPlan::survey);
  text("--first-strike", "STRIKE",
       "kill and restart a node at a point of its first start, as in 'kill-after n1 1 write log "
       "starting' (virtual only)",
       word(&TestPlan::first_strike));
  list("--avoid", "NAMES",
       "the seed does not draw these: a nemesis, SETTING=VALUE, lost-writes, point:FAULT, "
       "file:NAME, workload:NAME or nodes:N; a search chooses them after frequent failures, unless "
       "this is none",
       &TestPlan::avoided);
}

void PlanOptions::add_to(Command& command) {
  Adder(*this, command).add_all();
}

std::vector<std::string> PlanOptions::given_versions() const {
  return parse_lists("--versions", lists_.at("--versions"));
}

}  // namespace faultline::cli
