// The command that repeats a run gives the same plan. Random options are parsed into a plan; its
// command is printed, split into words as a shell does it, and parsed again.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/cli/commands/maelstrom_command.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/planning/maelstrom_plans.hpp"
#include "harness/planning/plan_defaults.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/planning/request_checks.hpp"
#include "tests/harness/registry/folders.hpp"

namespace faultline::repeat_test {
namespace {

using Texts = std::vector<std::string>;

struct RandomOption {
  std::string flag;
  Texts values = {};  // empty for a flag without a value
  std::uint32_t percent = 15;
};

std::string draw_options(Rng& rng, const std::vector<RandomOption>& options) {
  std::string text;
  for (const RandomOption& option : options) {
    if (!rng.chance(option.percent, 100)) continue;
    text += " " + option.flag;
    if (!option.values.empty()) text += "=" + shell_word(rng.pick(option.values));
  }
  return text;
}

// Each has other defaults: workloads in another order, nodes, settings that are drawn, a leader.
std::string random_folder(Rng& rng, const std::filesystem::path& folder) {
  Texts known{"register", "set", "echo", "rw-register", "append"};
  rng.shuffle(known);
  std::string fields = fmt::format(R"("workloads": ["{}", "{}"])", known[0], known[1]);
  if (rng.chance(2, 3)) fields += fmt::format(R"(, "nodes": {})", rng.between(1, 4));
  if (rng.chance(1, 2)) fields += R"(, "leader": {"run": ["true"]})";
  fields += fmt::format(R"(, "settings": {{"mode": {{"choices": ["a", "it's$x"], "drawn": {}}}}})",
                        rng.chance(1, 2));
  return write_folder(folder, fields);
}

std::vector<RandomOption> options_of_target(const std::string& name) {
  const TargetEntry target = *find_target(name);
  Texts bugs{"none"};
  for (const Bug& bug : target.bugs) bugs.emplace_back(bug.name);
  Texts settings{"none"};
  for (const Setting& setting : target.settings) {
    for (const std::string_view value : setting.values) {
      settings.push_back(fmt::format("{}={}", setting.name, value));
    }
  }
  Texts versions{"none"};
  if (name == "raft") versions.insert(versions.end(), {"1,2", "2"});
  return {{"--target", {name}, 100},
          {"--bug", bugs, 40},
          {"--set", settings, 30},
          {"--set", settings},
          {"--versions", versions}};
}

const std::vector<RandomOption>& common_options() {
  static const std::vector<RandomOption> kOptions{
      {"--workload", {"register", "register", "rw-register", "append", "set", "lock"}, 40},
      {"--consistency", {"linearizable", "session", "serializable"}},
      {"--nemesis", {"none", "kill", "partition,kill,pause", "kill,pause", "upgrade,kill"}, 30},
      {"--time-limit", {"0.5", "7", "2m", "1.000000001"}, 30},
      {"--recovery-bound", {"3", "10"}},
      {"--require", {"p99(read) < 1s, errors < 1%", "outage < 5s, outage < 5s"}},
      {"--latency", {"0.0015", "0.02"}},
      {"--power-failure", {"any", "torn"}},
      {"--concurrency", {"3", "10", "2n"}, 30},
      {"--rate", {"100", "200", "500", "7"}},
      {"--threads-per-key", {"1", "5"}},
      {"--ops-per-key", {"10", "400"}},
      {"--values", {"3", "5"}},
      {"--key-count", {"4"}},
      {"--max-txn-length", {"4"}},
      {"--max-writes-per-key", {"9"}},
      {"--nemesis-interval", {"0.05", "1"}},
      {"--prefer", {"none", "3fa2c1:eio,00beef:kill-before"}},
      {"--avoid", {"none", "kill,lost-writes,point:eio,file:log"}},
      {"--sequences", {"0", "50"}},
      {"--resend-interval", {"0", "0.2"}},
      {"--burst", {"0", "7"}},
      {"--branches", {"none", "12.345678:17:99,20:30:7"}},
      {"--start-seed", {"none", "0", "17"}},
      {"--reseed", {"none", "12.345678:99,20:7"}},
      {"--lose", {"none", "1.5:n1:n2,20:n2:n1"}},
      {"--swarm"},
      {"--no-swarm"},
      {"--all-lead"},
      {"--no-all-lead"},
      {"--serializable"},
      {"--switches", {"0", "50"}},
      {"--pin-clients"},
      {"--no-fail-fast"},
      {"--no-compare"},
      {"--no-agreement"},
      {"--no-protocol"},
      {"--no-point-kinds"},
      {"--no-lean"},
      {"--warm-start"},
      {"--no-warm-start"},
      {"--keep-data"},
      {"--data", {"/"}, 5},
      {"--trace"},
      {"--capture"}};
  return kOptions;
}

// No machine is contacted for a plan.
std::string draw_place(Rng& rng) {
  if (rng.chance(5, 6)) {
    return draw_options(rng, {{"--env", {"sim", "local", "virtual"}, 50},
                              {"--nodes", {"1", "2", "3", "5", "7", "n1,n2"}, 40}});
  }
  return draw_options(rng, {{"--nodes", {"127.0.0.1", "me@127.0.0.1:22,[::1]:2222"}, 100},
                            {"--env", {"ssh"}, 50},
                            {"--ssh-user", {"root"}, 50},
                            {"--ssh-port", {"2200"}},
                            {"--ssh-key", {"my 'key'", "--key"}, 30},
                            {"--ssh-jump", {"127.0.0.2"}},
                            {"--ssh-known-hosts", {"none", "~/hosts"}}});
}

// Returns the options in which the plans differ, as the first one has them.
std::string difference_of(const TestPlan& a, const TestPlan& b) {
  return a == b ? "" : arguments(Request::of(a, differences(a, b)));
}

class RandomTests {
 public:
  RandomTests() {
    Rng rng(1);
    for (const char* name : {"a", "b", "c", "d", "with blank", "it's", "$HOME", "raft"}) {
      targets_.push_back(random_folder(rng, scratch_ / name));
    }
  }

  // Returns the arguments of a test, or nullopt if the options that were drawn are refused.
  std::optional<std::string> draw(std::uint64_t seed) const {
    Rng rng(seed);
    std::string text = fmt::format("test --seed {}", rng.between(1, 20));
    text += draw_options(rng, options_of_target(rng.pick(targets_)));
    text += draw_place(rng);
    text += draw_options(rng, common_options());
    try {
      cli::plan_of(text);
    } catch (const UsageError&) {
      return std::nullopt;
    }
    return text;
  }

 private:
  ScratchDirectory scratch_;
  Texts targets_{"raft", "raft", "paxos", "dynamo", "dynamo", "etcd"};
};

TEST(Repeat, GivesTheSamePlan) {
  const RandomTests tests;
  std::map<std::string, int> changed;  // how often a field is not the usual one
  const auto usual = to_json(TestPlan());
  for (std::uint64_t seed = 0, tried = 0; tried < 500; ++seed) {
    const auto typed = tests.draw(seed);
    if (!typed) continue;
    ++tried;
    const TestPlan plan = cli::plan_of(*typed);
    const std::string repeat = repeat_arguments(plan);
    SCOPED_TRACE(fmt::format("seed {}: {}\nrepeat: {}", seed, *typed, repeat));
    ASSERT_EQ(difference_of(cli::plan_of(repeat), plan), "");
    ASSERT_EQ(repeat, arguments(Request::of(plan, plan.requested))) << "it needs no other option";
    const auto json = to_json(plan);
    // A run that was stored without its request has all options in its command.
    TestPlan older = cli::plan_of(repeat_arguments(*plan_from_json(json)));
    older.swarm = plan.swarm;
    ASSERT_EQ(difference_of(older, plan), "");
    for (const auto& [name, value] : json.items()) {
      if (!usual.contains(name) || usual[name] != value) ++changed[name];
    }
  }
  // Containers have a test of their own.
  for (const auto& [name, value] : usual.items()) {
    EXPECT_EQ(changed[name] > 0, name != "compose" && name != "containers") << name;
  }
}

TEST(Repeat, OfASeriesGivesTheSamePlansForLaterSeeds) {
  const RandomTests tests;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    const auto typed = tests.draw(seed);
    if (!typed) continue;
    const Request first = cli::request_of(*typed);
    const std::string repeat = arguments(settled(first));
    SCOPED_TRACE(fmt::format("seed {}: {}\nrepeat: {}", seed, *typed, repeat));
    const Request again = cli::request_of(repeat);
    ASSERT_EQ(difference_of(plan_for(again), plan_for(first)), "");
    ASSERT_EQ(difference_of(plan_of_seed(again, 77), plan_of_seed(first, 77)), "");
  }
}

TEST(Repeat, NamesAWorkloadThatIsNotTheDefaultOfItsTarget) {
  const ScratchDirectory scratch;
  const std::string test =
      "test --target " + write_folder(scratch / "kv", R"("workloads": ["set", "register"])");
  EXPECT_EQ(repeat_arguments(cli::plan_of(test + " --workload register")),
            test + " --no-swarm --workload register --seed 1");
}

// Only Docker could count the containers, so the request has their number.
TEST(Repeat, OfContainersGivesTheSamePlan) {
  for (std::uint64_t seed = 0, tried = 0; tried < 100; ++seed) {
    Rng rng(seed);
    const std::string typed =
        fmt::format("test --target etcd --containers app=kv --nodes 3 --seed {}{}", seed,
                    draw_options(rng, common_options()));
    std::optional<TestPlan> plan;
    try {
      plan = require<UsageError>(complete_plan(cli::request_of(typed)));
    } catch (const UsageError&) {
      continue;
    }
    ++tried;
    const Request again = cli::request_of(repeat_arguments(*plan));
    ASSERT_EQ(difference_of(complete_plan(again).value(), *plan), "") << typed;
  }
}

TEST(Repeat, OfMaelstromGivesTheSamePlan) {
  Texts names;
  for (const MaelstromWorkload& workload : maelstrom_workloads()) names.emplace_back(workload.name);
  const std::vector<RandomOption> options{
      {"--workload", names, 80},
      {"--node-count", {"1", "3", "5"}, 40},
      {"--nodes", {"n0,n1", "n1,n2,n3", "n1,n2,n3,n4,n5"}},
      {"--time-limit", {"0.5", "60", "200"}, 40},
      {"--rate", {"0", "2.5", "5", "100"}},
      {"--concurrency", {"5", "2n", "4n"}, 30},
      {"--latency", {"0", "100"}},
      {"--latency-dist", {"constant", "exponential"}},
      {"--nemesis", {"none", "partition", "kill,partition"}, 30},
      {"--nemesis-interval", {"0.1", "10", "15"}, 30},
      {"--seed", {"0", "12"}},
      {"--env", {"local", "virtual"}},
      {"--topology", {"grid", "tree4"}},
      {"--availability", {"total", "0.5"}},
      {"--consistency-models", {"strict-serializable", "read-committed,serializable"}, 40},
      {"--key-count", {"3", "10"}},
      {"--max-txn-length", {"1", "4"}},
      {"--max-writes-per-key", {"16", "99"}}};
  const Texts rests{"", " -- -v", " -- a,b '' 'two words' --seed -- 'it'\\''s'"};
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Rng rng(seed);
    std::string typed = "maelstrom test --bin /bin/sh" + draw_options(rng, options);
    typed += rng.pick(rests);
    const TestPlan plan = cli::plan_of_maelstrom(typed);
    const std::string repeat = maelstrom_target().arguments(plan);
    SCOPED_TRACE(fmt::format("seed {}: {}\nrepeat: {}", seed, typed, repeat));
    ASSERT_EQ(difference_of(cli::plan_of_maelstrom(repeat), plan), "");
  }
}

TEST(Repeat, OfMaelstromNodesThatTestHasRunIsACommandOfTest) {
  const TestPlan plan = cli::plan_of("test --target maelstrom --set bin=/bin/sh --ops-per-key 7");
  EXPECT_EQ(cli::plan_of(maelstrom_target().arguments(plan)), plan);
}

}  // namespace
}  // namespace faultline::repeat_test
