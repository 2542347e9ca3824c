#include "harness/plan/options.hpp"

#include <algorithm>

#include "harness/plan/option_readers.hpp"

namespace faultline {
namespace option_table {
namespace {

using enum PlanOption::Trait;
using enum PlanOption::Group;

constexpr std::uint64_t kMaxOps = 1'000'000;  // a second, or on a key
constexpr std::uint64_t kMaxKeys = 1000;      // in use at a time, or steps of a transaction

constexpr int kMaxRoundsOfWalk = 1000;

template <std::optional<std::string> Request::*Member>
constexpr PlanOption of_machines(const char* flag, const char* value, const char* doc) {
  return {flag, "", {}, none, machines, value, doc, read_member<Member>};
}

// A default that depends on another one, or on the seed, is said in words.
constexpr PlanOption kPlanOptions[] = {
    {"--target", "target", &TestPlan::target, of_cluster | shows_default, usual, "NAME",
     "system to test: a name, or the folder of your own system", read_word},
    {"--env", "environment", &TestPlan::environment, of_cluster | varies, usual, "NAME",
     "where nodes run: sim, a simulation; local, real processes; virtual, the same in virtual "
     "time; containers; or ssh (default: sim; local for targets that are not built in)",
     read_word},
    {"--compose", "compose", &TestPlan::compose, later | of_cluster, containers, "FILE",
     "test the running containers of this Compose file, or with --env virtual its images",
     read_compose},
    {"--containers", "containers", &TestPlan::containers, later | of_cluster, containers, "NAMES",
     "test these running containers, or those with a label: app=kv; with --compose: services",
     read_containers},
    {"--nodes", "machines", &TestPlan::machines, later | of_system},
    of_machines<&Request::nodes_file>(
        "--nodes-file", "FILE",
        "the machines that are the nodes: [user@]host[:port], one per line (implies --env ssh)"),
    of_machines<&Request::ssh_user>(
        "--ssh-user", "NAME",
        "the user to log in as (this and the options below default to what ssh uses, including "
        "~/.ssh/config)"),
    of_machines<&Request::ssh_port>("--ssh-port", "N", "the port of sshd"),
    {"--ssh-key", "ssh-key", &TestPlan::ssh_key, later | of_cluster, machines, "FILE",
     "the private key (default: the keys of the agent, and those in ~/.ssh)", read_word},
    {"--ssh-jump", "ssh-jump", &TestPlan::ssh_jump, later | of_cluster, machines, "HOST",
     "connect through this jump host: [user@]host[:port]", read_word},
    {"--ssh-known-hosts", "ssh-known-hosts", &TestPlan::ssh_known_hosts, later | of_cluster,
     machines, "FILE", "the file of known host keys, or none to accept any key", read_word},
    {"--walk", "walk", &TestPlan::walk, optional | after_start | random_faults | no_sweep, cluster,
     "ROUNDS",
     "take a random walk of so many faults; 0: inject faults until the time limit (default: 0; in "
     "virtual a walk, unless the faults, the rate or the time are given)",
     read_whole<0, kMaxRoundsOfWalk>},
    {"--scenario", "scenario", &TestPlan::scenario_name, optional | after_start},
    {"--scenario", "steps", &TestPlan::scenario, optional | after_start},
    {"--schedule", "requires-waits", &TestPlan::requires_waits, optional},
    {"--survey", "survey", &TestPlan::survey, optional | after_start, experiments, nullptr,
     "list the points that each step of the scenario reaches in survey.jsonl"},
    {"--first-strike", "first-strike", &TestPlan::first_strike, optional | only_virtual | no_sweep,
     experiments, "STRIKE",
     "kill and restart a node at a point of its first start, as in 'kill-after n1 1 write log "
     "starting' (virtual only)",
     read_word},
    {"--swarm", "swarm", &TestPlan::swarm, random_faults | varies, cluster, nullptr,
     "let the seed choose the cluster, load and faults (default in sim)", nullptr,
     "use the usual settings for every seed, and in a timed run the usual faults and load (default "
     "for one run of real programs without --seed)"},
    {"--workload", "workload", &TestPlan::workload, of_cluster | of_workload | varies, usual,
     "NAME", "what clients do and what must hold (default: the target's own, usually register)",
     read_word},
    {"--consistency", "consistency", &TestPlan::consistency,
     later | of_cluster | of_workload | varies, promises, "LEVEL",
     "the consistency level to check, if the system promises less than linearizability; see: list "
     "consistency (default: what the target promises; without --workload it implies rw-register, "
     "or append for transactions)",
     read_word},
    {"--versions", "versions", &TestPlan::versions, optional | of_cluster | repeatable | varies,
     upgrades, "OLD,NEW",
     "start with the first version and upgrade to the others: names from target.json, releases of "
     "its first program, installed, folders, .deb files, or images such as image:kv:2",
     read_list},
    {"--data", "data", &TestPlan::data, optional | of_cluster | of_workload | no_sweep | timed,
     upgrades, "DIR",
     "start from the data that the run in DIR kept, and check that none of it is lost", read_data},
    {"--keep-data", "keep-data", &TestPlan::keep_data,
     optional | of_cluster | of_workload | no_sweep | timed, upgrades, nullptr,
     "store the nodes' data with the run, so that --data can start from it"},
    {"--avoid", "avoided", &TestPlan::avoided, optional | after_start | of_search | repeatable,
     experiments, "NAMES",
     "the seed does not draw these: a nemesis, SETTING=VALUE, lost-writes, point:FAULT, file:NAME, "
     "workload:NAME, call:NAME, argument:NAME or nodes:N; a search chooses them after frequent "
     "failures, unless this is none",
     read_list},
    {"--nemesis", "nemeses", &TestPlan::nemeses, random_faults | varies, usual, "NAMES",
     "faults to inject, separated by commas, or none (default: random; with --no-swarm "
     "partition,kill,pause)",
     read_nemeses},
    {"--bug", "bugs", &TestPlan::bugs, of_cluster | repeatable, usual, "NAMES",
     "known bugs to switch on in the target; see: list bugs", read_list},
    {"--set", "settings", &TestPlan::settings, of_system | repeatable, cluster, "NAME=VALUE",
     "a setting of the target, or none; see: list settings", read_list},
    {"--seed", "seed", &TestPlan::seed, shows_default, usual, "N",
     "seed of all random choices: a number, or random", read_seed},
    {"--nodes", "nodes", &TestPlan::nodes, of_system | varies, cluster, "N",
     "number of nodes, or their names: n1,n2,...; with --env ssh, the machines: "
     "[user@]host[:port],... (default: from target.json, else random; 5 with --no-swarm)",
     read_nodes},
    {"--concurrency", "concurrency", &TestPlan::concurrency, after_start | of_workload | varies,
     cluster, "N",
     "number of client processes; 2n: two for each node (default: random; with --no-swarm 2n, and "
     "at least 6)",
     read_concurrency},
    {"--rate", "rate", &TestPlan::rate, after_start | timed | varies, cluster, "N",
     "operations per second (default: random; with --no-swarm 500, sim 200, virtual 100)",
     read_whole<1, kMaxOps>},
    {"--sequences", "sequences", &TestPlan::sequences,
     optional | after_start | random_faults | no_sweep | timed, cluster, "PERCENT",
     "chance that the faults of a timed run come as a short walk, aimed at roles such as the "
     "leader (default: 0; in virtual without --nemesis, 50)",
     read_whole<0, 100>},
    {"--burst", "burst", &TestPlan::burst,
     optional | after_start | random_faults | no_sweep | timed, cluster, "N",
     "clients send about N operations at that rate around each fault and heal, and 5 a second in "
     "between; 0: a steady load (default: 0; in virtual without --rate, random)",
     read_whole<0, kMaxOps>},
    {"--time-limit", "time-limit-ns", &TestPlan::time_limit, timed | varies, usual, "SECONDS",
     "how long clients run and faults are injected, or a step of a scenario may wait (default: 60; "
     "in virtual without --nemesis and --rate, random)",
     read_seconds<>},
    {"--nemesis-interval", "nemesis-interval-ns", &TestPlan::nemesis_interval,
     after_start | random_faults | no_sweep | timed | varies, cluster, "SECONDS",
     "mean time from one fault or heal to the next (default: random; with --no-swarm 1)",
     read_seconds<kMillisecond>},
    {"--recovery-bound", "recovery-bound-ns", &TestPlan::recovery_bound,
     of_system | shows_default | varies, promises, "SECONDS",
     "how soon the system must work again after the last fault is healed", read_seconds<>},
    {"--latency", "latency-ns", &TestPlan::latency, only_virtual | of_system, cluster, "SECONDS",
     "mean latency of messages in sim and virtual (default: random; with --no-swarm 0.0015)",
     read_seconds<>},
    {"--resend-interval", "resend-interval-ns", &TestPlan::resend_interval,
     optional | only_virtual | varies, cluster, "SECONDS",
     "in virtual, TCP resends a lost packet at this interval, from 0.01 to 1; with 0 it backs off "
     "(default: random, or 0 if --nemesis is given)",
     read_resend_interval},
    {"--switches", "switches", &TestPlan::switches, optional | only_virtual | no_sweep, cluster,
     "N",
     "the nemesis hold also switches between the threads of a node, in bursts of up to N switches "
     "(default: random, or 0 if --nemesis is given)",
     read_whole<0, 1000>},
    {"--power-failure", "power-failure", &TestPlan::power_failure,
     later | only_virtual | of_system | varies, cluster, "WHAT",
     "which unsynced writes a kill may lose: none, last, torn, any or posix (virtual only)",
     read_word},
    {"--gentle-kills", "gentle-kills", &TestPlan::kills_gently,
     optional | after_start | only_virtual | varies, cluster, nullptr,
     "a kill loses no write, and power fails only at a strike (virtual only; default in a scenario "
     "that does not need power-failures)"},
    {"--threads-per-key", "threads-per-key", &TestPlan::threads_per_key,
     after_start | of_workload | timed | varies, cluster, "N",
     "clients that use the same key at a time (default: random; with --no-swarm as many as nodes, "
     "and at least 3)",
     read_whole<1, kMostProcesses>},
    {"--ops-per-key", "ops-per-key", &TestPlan::ops_per_key, after_start | varies, cluster, "N",
     "operations on each key (default: random; with --no-swarm 400)", read_whole<1, kMaxOps>},
    {"--values", "values", &TestPlan::values, after_start | varies, cluster, "N",
     "number of different values written to a key (default: random; with --no-swarm 5)",
     read_whole<1, kMaxOps>},
    {"--key-count", "key-count", &TestPlan::key_count, later | after_start, cluster, "N",
     "number of keys in use at a time (transactions only)", read_whole<1, kMaxKeys>},
    {"--max-txn-length", "max-txn-length", &TestPlan::max_txn_length, later | after_start, cluster,
     "N", "maximum number of steps in a transaction (transactions only; default: 4)",
     read_whole<1, kMaxKeys>},
    {"--max-writes-per-key", "max-writes-per-key", &TestPlan::max_writes_per_key,
     later | after_start, cluster, "N",
     "number of writes to a key before a new one replaces it (transactions only)",
     read_whole<1, kMaxOps>},
    {"--branches", "branches", &TestPlan::branches,
     later | after_start | random_faults | no_sweep | timed, experiments, "TIME:FAULTS:SEED",
     "from TIME on, use other faults and another seed; campaign --guided prints this option",
     read_branches},
    {"--start-seed", "start-seed", &TestPlan::start_seed, optional | only_virtual | of_search,
     experiments, "N",
     "seed for the start of the cluster (virtual only; default: the same as --seed)",
     read_start_seed},
    {"--reseed", "reseeds", &TestPlan::reseeds, optional | after_start | only_virtual | no_sweep,
     experiments, "TIME:SEED", "from TIME on, make random choices with SEED (sim and virtual only)",
     read_reseeds},
    {"--lose", "lost-messages", &TestPlan::lost_messages,
     optional | after_start | only_virtual | no_sweep, experiments, "TIME:FROM:TO",
     "lose the next message from FROM to TO after TIME; all:all loses all messages for 2 s (sim "
     "and virtual only)",
     read_lost_messages},
    {"--prefer", "preferred", &TestPlan::preferred,
     optional | after_start | no_sweep | of_search | timed, experiments, "POINT:FAULT",
     "faults that the nemesis point tries first", read_preferred},
    {"--syscall-limit", "syscall-limit", &TestPlan::syscall_limit,
     optional | after_start | only_virtual | of_search, experiments, "N",
     "end the faults of a random run once its programs have made N system calls (virtual only; "
     "default: no limit; a campaign with --for or --cpu chooses one)",
     read_whole<0, 1'000'000'000>},
    {"--fail-fast", "fail-fast", &TestPlan::fail_fast, after_start, promises, nullptr, nullptr,
     nullptr, "let a run go on after its first violation"},
    {"--all-lead", "all-lead", &TestPlan::all_lead, later | of_system | varies, promises, nullptr,
     "repeat the final reads with each node as the leader, even if leaders must be stopped; the "
     "workload api also restarts all nodes",
     nullptr, "do the final reads only once, under the current leader"},
    {"--compare", "compare", &TestPlan::compare, later | of_system, promises, nullptr, nullptr,
     nullptr, "do not compare the data of the nodes at the end"},
    {"--agreement", "agreement", &TestPlan::agreement, later | of_system | varies, promises,
     nullptr, nullptr, nullptr, "do not check the internal state of simulated nodes"},
    {"--protocol", "protocol", &TestPlan::protocol, optional | of_system | varies, promises,
     nullptr, nullptr, nullptr,
     "do not check the rules of Raft or Paxos on the messages between nodes"},
    {"--point-kinds", "point-kinds", &TestPlan::point_kinds, optional | varies, retired, nullptr,
     nullptr, nullptr,
     "name the points of messages by their first bytes and size, as older runs do"},
    {"--lean", "lean", &TestPlan::lean, optional | varies, retired, nullptr, nullptr, nullptr,
     "open a connection for each question to a node, and start clients late, as older runs do"},
    {"--warm-start", "warm-start", &TestPlan::warm_start, optional | varies, retired, nullptr,
     "start four programs of clients for each node with the cluster (default in virtual, except "
     "for a scenario file that names a seed)",
     nullptr,
     "start at most two programs of clients for each node with the cluster, as older runs do"},
    {"--serializable", "serializable", &TestPlan::serializable, of_system | of_workload, promises,
     nullptr, "read from any node: stale reads are allowed (etcd only)"},
    {"--pin-clients", "pin-clients", &TestPlan::pins_clients, optional | varies, cluster, nullptr,
     "a client of raft, paxos or etcd does not turn to other nodes if its own fails (default in "
     "scenarios)"},
    {"--capture", "capture", &TestPlan::capture, none, output, nullptr,
     "record the packets of nodes and clients: network.pcap (local only)"},
    {"--trace", "trace", &TestPlan::trace, only_virtual, output, nullptr,
     "record messages between nodes, for report.html (sim and virtual only)"},
    {"--require", "requirements", &TestPlan::requirements,
     later | of_workload | no_sweep | repeatable | timed, promises, "LIMITS",
     "limits for latency, throughput, errors and outages: 'p99(read) < 1s, throughput > 9, errors "
     "< 1%, outage < 5s'",
     read_requirements},
    {"--failed-with", "failed-with", &TestPlan::failed_with, optional | after_start, promises,
     "FINDING", "the failure that a regression test was made for; shrink writes this option",
     read_word},
    {"--failed-in", "failed-in", &TestPlan::failed_in, optional | after_start, promises, "RATE",
     "how often that test failed, as in '9 of 10 runs'", read_failure_rate},
};

}  // namespace
}  // namespace option_table

std::span<const PlanOption> plan_options() {
  return option_table::kPlanOptions;
}

std::size_t PlanOption::row() const {
  static_assert(std::size(option_table::kPlanOptions) <= OptionSet().size());
  return static_cast<std::size_t>(this - option_table::kPlanOptions);
}

const PlanOption& option_of(const PlanOption::Field& field) {
  return *std::ranges::find(option_table::kPlanOptions, field, &PlanOption::field);
}

OptionSet option_set(const PlanOption::Field& field) {
  return field == PlanOption::Field() ? OptionSet() : OptionSet().set(option_of(field).row());
}

OptionSet options_with(int traits) {
  OptionSet all;
  for (const PlanOption& option : plan_options()) all[option.row()] = option.has(traits);
  return all;
}

}  // namespace faultline
