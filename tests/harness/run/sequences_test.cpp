// Tests the grammar of sequences with the real nemeses, and whole runs with it in the simulator.
#include "harness/run/sequences.hpp"

#include <gmock/gmock.h>

#include <set>

#include "harness/cli/plan_options.hpp"
#include "harness/core/fault_kinds.hpp"
#include "harness/core/point.hpp"
#include "harness/core/slow_disk_op.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::sequences_test {
namespace {

class Killer final : public Nemesis {
 public:
  std::vector<Symbol> known{Symbol::of("kill"), Symbol::of("start")};

  std::vector<Symbol> functions() const override { return known; }
  std::optional<Op> propose(Rng& /*rng*/) const override { return std::nullopt; }
  Task<Op> invoke(Op op) override { co_return op; }
  std::vector<Op> healing() const override { return {}; }
};

Op done(const char* f, Value value) {
  Op op = invocation(Symbol::of(f), std::move(value));
  op.process = kNemesis;
  return completion(op, OpType::info);
}

// The node n1 leads.
std::vector<Op> moves_of(std::uint64_t seed, const std::vector<NodeId>& victims, int count) {
  const Killer killer;
  Sequences sequences(killer, victims);
  sequences.begin(Rng(seed).split("habits"));
  sequences.see_leader(0);
  Rng rng(seed);
  std::vector<Op> ops;
  while (std::ssize(ops) < count) {
    const Sequences::Move move = sequences.draw_move(rng);
    EXPECT_TRUE(sequences.has_majority() || move.when != Sequences::When::after_writes);
    Op& op = ops.emplace_back(sequences.draw_op(move.what, rng));
    op.process = kNemesis;
    sequences.see(completion(op, OpType::info));
  }
  return ops;
}

TEST(Sequences, KillOnlyVictimsThatRunAndStartOnlyDeadOnes) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    std::vector<NodeId> victims{1, 2, 3, 4, 5};
    victims.resize(1 + seed % 5);
    std::set<std::string> dead;
    for (const Op& op : moves_of(seed, victims, 30)) {
      for (const std::string& node : nodes_in(op.value)) {
        EXPECT_NE(node, "n1");
        EXPECT_TRUE(is_cure(op.f) ? dead.erase(node) == 1 : dead.insert(node).second) << seed;
      }
    }
  }
}

TEST(Sequences, GoOnIfSomebodyElseHasHealedTheirFaults) {
  const Killer killer;
  Rng rng(1);
  EXPECT_EQ(Sequences(killer, {0, 1, 2}).draw_op(Sequences::What::bring_back, rng).f.name(),
            "kill");
}

TEST(Sequences, OftenReplaceTheLeaderByANodeThatLags) {
  int count = 0;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    const std::vector<Op> ops = moves_of(seed, {0, 1, 2}, 3);
    const bool kills_leader = !is_cure(ops[1].f) && ops[1].value == Value("n1");
    count += kills_leader && ops[2].value == ops[0].value ? 1 : 0;
  }
  EXPECT_GT(count, 50);
}

TEST(Sequences, AnOperatorOftenTriesAgainWhileANodeIsOut) {
  const Killer killer;
  Sequences sequences(killer, {0, 1, 2});
  const Op handover = done("begin-change", Value::List{"lead", "n2"});
  Rng rng(1);
  int retries = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    sequences.begin(Rng(seed));
    sequences.see(done("kill", "n2"));
    sequences.see(handover);
    const Sequences::Move move = sequences.draw_move(rng);
    retries += sequences.draw_op(move.what, rng).value == handover.value ? 1 : 0;
  }
  EXPECT_GT(retries, 20);
}

TEST(Sequences, SlowDownANodeThatIsBackAndMoveOnWhileItWaits) {
  const Killer killer;
  Sequences sequences(killer, {0, 1, 2});
  sequences.see(done("kill", "n2 n3"));
  sequences.see(done("start", "n2"));
  Rng rng(1);
  const Value::List aim = sequences.draw_op(Sequences::What::slow_down, rng).value.items();
  EXPECT_THAT(aim, testing::ElementsAre(Value("amid"), Value("n2"), testing::_, Value("delay")));
  sequences.see(done("strike", Strike{{Effect::delay}, "sync log", "n2", 1, kSecond}.value()));
  EXPECT_TRUE(sequences.has_majority()) << "a slow node is not out";
  EXPECT_EQ(sequences.draw_move(rng).when, Sequences::When::soon);
}

TEST(Sequences, OftenGiveASlowDiskToANodeThatIsBack) {
  Killer killer;
  killer.known.push_back(kSlowDisk);
  Sequences sequences(killer, {0, 1, 2});
  Rng rng(1);
  int count = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    sequences.begin(Rng(seed));
    sequences.see(done("kill", "n2"));
    sequences.see(done("start", "n2"));
    const Op op = sequences.draw_op(sequences.draw_move(rng).what, rng);
    if (op.f != kSlowDisk) continue;
    ++count;
    EXPECT_THAT(op.value.text(), testing::StartsWith("n2="));
    sequences.see(done("slow-disk", op.value));
    EXPECT_NE(sequences.draw_move(rng).what, Sequences::What::slow_down);
  }
  EXPECT_GT(count, 40);
}

TEST(Sequences, WaitForNoElectionWhileAllNodesAreUp) {
  const Killer killer;
  const Sequences sequences(killer, {0});
  Rng rng(1);
  for (int i = 0; i < 20; ++i) {
    EXPECT_THAT(sequences.draw_op(Sequences::What::strike, rng).value.items().at(0).text(),
                testing::AnyOf("common", "message"));
  }
}

TEST(Sequences, LeaveACorrectSystemValidAndReplayFromTheirSchedule) {
  for (int seed = 1; seed <= 20; ++seed) {
    TestPlan plan = cli::plan_of(
        "test --sequences 100 --time-limit 10 --rate 50 --no-swarm --nemesis "
        "kill,pause,partition,point --nemesis-interval 0.2 --seed " +
        std::to_string(seed));
    plan.nodes = 2 + seed % 4;
    const RunInMemory run = run_in_memory(plan);
    EXPECT_EQ(run.report.verdict, Verdict::valid) << seed << ": " << run.report.reason;
    const Schedule schedule = schedule_of(run.history, Aims::as_given);
    EXPECT_TRUE(run_in_memory(plan, &schedule).history == run.history) << seed;
    plan.sequences = 0;
    EXPECT_FALSE(run_in_memory(plan).history == run.history) << seed;
  }
}

}  // namespace
}  // namespace faultline::sequences_test
