// TestPlan: everything that decides a run. A value: in virtual time the same plan gives the same
// history.
// Stored as test.json in the run directory.
#pragma once

#include <bitset>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"
#include "harness/plan/branch.hpp"
#include "harness/plan/steps.hpp"

namespace faultline {

// Says what decides the faults and the load of a run that has no schedule.
enum class RunKind : std::uint8_t {
  timed,    // The nemeses draw faults until the time limit.
  walk,     // The seed draws the steps.
  scenario  // A file has the steps.
};

// Options of a plan, by their rows in the table of options.hpp.
using OptionSet = std::bitset<128>;

struct TestPlan {
  std::string target = "raft";
  std::string environment = "sim";
  std::string compose;                  // a Compose file, whose containers are the nodes
  std::vector<std::string> containers;  // that are the nodes: names, or a label
  std::vector<std::string> machines;    // that are the nodes: [user@]host[:port]
  std::string ssh_key;                  // a file, as is the next but one
  std::string ssh_jump;                 // through which machine
  std::string ssh_known_hosts;          // none: any key will do
  bool swarm = false;                   // what was not given was drawn from the seed (draw.hpp)
  std::string workload = "register";
  std::string consistency = "linearizable";  // that rw-register holds each key to
  std::vector<std::string> nemeses = {"partition", "kill", "pause"};
  std::vector<std::string> bugs;      // switched on in the target
  std::vector<std::string> settings;  // of the target: "name=value"
  std::vector<std::string> versions;  // of the target, as given; nodes begin with the first
  std::string data;                   // a run on whose kept data the nodes begin; or empty
  bool keep_data = false;             // the nodes' data are stored with the run
  std::uint64_t seed = 1;
  int nodes = 5;
  int concurrency = 10;                     // client processes at a time
  int rate = 200;                           // invocations a second, all processes together
  Duration time_limit = 60 * kSecond;       // of the main phase
  Duration nemesis_interval = 1 * kSecond;  // mean time between two faults or cures
  Duration recovery_bound = 10 * kSecond;   // after the last heal
  Duration latency = 1'500 * kMicrosecond;  // of a message, on average; in virtual time only
  // Says which writes a kill may lose that were not synced: none, last, torn or any (virtual only).
  std::string power_failure = "any";
  int threads_per_key = 5;  // processes that work on the same key at a time
  int ops_per_key = 400;
  int values = 5;  // that are written to a key: 0, 1, ...
  // For workloads of transactions. With 0 the workload decides.
  int key_count = 0;             // keys in use at a time
  int max_txn_length = 0;        // steps of a transaction, at most
  int max_writes_per_key = 0;    // after so many another key takes its place
  std::vector<Branch> branches;  // in the order in which they begin
  bool fail_fast = true;         // the main phase ends when a violation is found
  bool all_lead = false;         // when all is healed each node leads, and all is read under each
  bool compare = true;           // when all is healed nodes are asked what they hold
  bool agreement = false;        // nodes are looked into for promises that they break, in sim
  bool serializable = false;     // reads need not be linearizable, if the target has others
  bool capture = false;          // of the packets between nodes, if the environment has them
  bool trace = false;            // of the messages between nodes, if the environment has them
  std::vector<std::string> requirements = {};  // how well it must serve (requirement.hpp)
  // The pairs of a point and a fault that the nemesis `point` tries first; see PointPair.
  std::vector<std::string> preferred = {};
  // The cluster starts as it does with this seed, so that many runs can share one start.
  std::optional<std::uint64_t> start_seed = {};
  std::vector<Reseed> reseeds = {};
  std::vector<LostMessage> lost_messages = {};
  std::vector<std::string> avoided = {};  // The seed does not draw these; see core/avoided.hpp.
  // Clients send about so many operations around each fault (bursts.hpp). 0 is a steady load.
  int burst = 0;
  // When all is healed, a timed run takes a short walk with this chance in percent.
  int sequences = 0;
  // Virtual TCP resends a lost packet so often. With 0 it waits twice as long each time.
  Duration resend_interval = 0;
  // The main phase plays these steps, if there are any. `time_limit` is then the longest wait of a
  // step.
  Steps scenario = {};
  std::string scenario_name = {};  // as --scenario was given
  // A built-in client asks only its own node, and the leader to which that one redirects it.
  bool pins_clients = false;
  // A person wrote the schedule, so the run is unknown if one of its waits gives up.
  bool requires_waits = false;
  bool survey = false;            // The run lists the points of each step; see scenario/survey.hpp.
  bool kills_gently = false;      // A kill only ends processes, and power fails only at a strike.
  std::string first_strike = {};  // It comes during the first start; see run/traps.hpp.
  // The search for holds also switches threads, up to so many times in a burst (core/hold.hpp).
  int switches = 0;
  bool protocol = false;  // The messages between the nodes are held to the rules of their protocol.
  bool point_kinds = false;  // The point of a message is named by its kind, and not by its shape.
  // The start includes the first election and the clients' programs, and the controller asks and
  // waits less. Older runs lack this, and must replay as they were.
  bool lean = false;
  // The seed draws `scenario` with so many rounds (scenario/random/walk.hpp). With 0 it does not.
  int walk = 0;
  // A lean start also includes more clients, and the programs that answer questions about nodes.
  bool warm_start = false;
  // The finding that a regression test was made for, and how often it came (failure_rate.hpp).
  std::string failed_with = {};
  std::string failed_in = {};
  // Faults end once the programs have made so many system calls; see run/syscall_budget.hpp.
  int syscall_limit = 0;
  // The request of the run had these options. None are known of a schedule, or of an older run.
  OptionSet requested = {};

  RunKind kind() const {
    return walk > 0 ? RunKind::walk : has_steps() ? RunKind::scenario : RunKind::timed;
  }
  bool is_walk() const { return kind() == RunKind::walk; }
  // A walk has none until its plan is complete, and none in a schedule that was made of it.
  bool has_steps() const { return !scenario.empty(); }
  // Returns how many clients have their programs started with the cluster.
  int clients_at_start(int nodes_with_clients) const;
  bool is_in_virtual_time() const;                              // see environment_traits.hpp
  std::string name() const { return target + "-" + workload; }  // of the folder under results/
  // The workload and what it holds the target to, if that is not the usual: "rw-register (session)"
  std::string workload_and_level() const;
  bool operator==(const TestPlan& other) const;  // It does not matter what was requested.
};

// Returns the plan whose target and environment start the cluster: it has the seed of the start.
TestPlan plan_of_start(TestPlan plan);

nlohmann::ordered_json to_json(const TestPlan& plan);
// test.json also has this field, with the names of the requested options.
inline constexpr const char* kRequestField = "request";
std::vector<std::string> names_of_requested(const TestPlan& plan);
// Returns whether to_json() leaves out the field of that name if it has its default.
bool is_optional_field(std::string_view name);
// Error: names the field that is missing or of the wrong kind. What older versions did not know may
// be missing: it has its default.
Result<TestPlan> plan_from_json(const nlohmann::ordered_json& json);

// "60", "1.5": seconds for a command line, without trailing zeros.
std::string seconds_text(Duration duration);

}  // namespace faultline
