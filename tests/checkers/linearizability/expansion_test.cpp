// How a history is compiled for the search, and which operations the search then tries, in order.
#include "checkers/linearizability/expansion.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::expansion_test {
namespace {

// A search that stands at the first return.
struct Start {
  explicit Start(ScenarioObject of, const Reductions& reductions = kAsRecorded)
      : scenario(std::move(of)),
        in(scenario, reductions),
        expansion(in.problem, in.table, in.usages, reductions),
        window(in.problem) {}

  std::string candidates(const Configuration& at = {}) {
    std::vector<Candidate> all;
    expansion.candidates(at, window, all);
    std::string text;
    for (const Candidate& one : all) {
      const bool crashed = one.what == Candidate::What::crashed;
      const std::uint32_t op = crashed ? in.problem.crash_classes[one.which].front() : one.which;
      text += text.empty() ? "" : ", ";
      text += crashed ? "crashed " : one.what == Candidate::What::pass ? "skip " : "";
      text += scenario.model.describe(scenario.object.call_of(op)).label;
    }
    return text;
  }

  ScenarioObject scenario;
  CompiledScenario in;
  Expansion expansion;
  Window window;
};

TEST(Compilation, EqualCallsAreStoredOnceAndUnreadWritesAreOfOneKind) {
  const ScenarioObject writes("register", "0 write 1; 0 write 1; 0 write 2");
  EXPECT_EQ(writes.object.calls.size(), 2U);
  EXPECT_EQ(compile(writes.object, writes.model, {}).kinds.size(), 1U);
}

TEST(Compilation, ACrashedCasIsListedOnlyUnderTheValueThatItNeeds) {
  const Start start({"cas-register", "1 cas [nil 1] info; 0 read -> 1"});
  const ValueRules& rules = start.in.problem.rules.value();
  EXPECT_EQ(rules.uses[0].crashed_needing.size(), 1U);
  EXPECT_TRUE(rules.crashed_writes.empty());
}

TEST(Compilation, PutsAreIndexedForReadsAloneAndOnlyIfThatIsCheap) {
  const std::string end = "0 append b; 0 get -> ab";
  const Start few({"kv", "key 1; 0 put a;" + end});
  const std::vector<std::vector<std::uint32_t>> makers = {{}, {}, {0}};
  EXPECT_EQ(few.in.problem.state_reads.value().makers, makers);
  EXPECT_FALSE(Start({"kv", "key 1;" + numbered(2100, "0 put a;") + end}).in.problem.state_reads);
}

TEST(SearchWindow, MovingBackForgetsTheCrashedOperationsOfLater) {
  Start start({"register", "0 write 1; 1 write 2 info; 0 write 3"});
  const std::uint32_t first = start.window.position();
  start.window.advance();
  EXPECT_EQ(start.window.crash_classes().size(), 1U);
  start.window.move_to(first);
  EXPECT_TRUE(start.window.crash_classes().empty());
}

TEST(UsageOfCrashedOperations, TheSameUseAgainCostsNoMemory) {
  CrashUsage usages;
  const std::uint32_t once = usages.use(0, 3);
  const std::size_t bytes = usages.memory_bytes();
  EXPECT_EQ(usages.use(0, 3), once);
  EXPECT_EQ(usages.memory_bytes(), bytes);
}

TEST(Candidates, ACrashedOperationIsTriedOnlyWhereItCanHelp) {
  for (const char* history : {
           "1 cas [nil 5] info; 0 write 1",               // Nobody needs its value.
           "1 write 1 info; 0 write 1; 0 read -> 1",      // An open write does the same.
           "1 write nil info; 0 write 1; 0 read -> nil",  // It changes nothing.
       }) {
    EXPECT_EQ(Start({"cas-register", history}).candidates(), "write 1") << history;
  }
}

TEST(Candidates, AWriteComesFirstWhileACasLeadsFromItToTheValueThatIsRead) {
  Start start({"cas-register",
               "1 write 5 ...; 2 write 1 ...; 3 cas [1 2] ...; 0 read -> 2;"
               "1 -> 5; 2 -> 1; 3 -> [1 2]"});
  EXPECT_EQ(start.candidates(), "write 1, write 5");
  // Once the cas is used neither write is preferred, so they keep the order of the history.
  Configuration cas_used;
  cas_used.add(start.in.problem.ops[2].slot);
  EXPECT_EQ(start.candidates(cas_used), "write 5, write 1");
}

TEST(Candidates, ACasComesBeforeAWriteWhichFitsAnywhere) {
  Start start({"cas-register", "1 write 5 ...; 2 cas [nil 6] ...; 0 write 1; 1 -> 5; 2 -> [nil 6]"},
              {.merge_values = false, .tighten = false, .look_ahead = false});
  EXPECT_EQ(start.candidates(), "write 1, cas nil->6, write 5");
}

TEST(Candidates, AnOptionalOperationIsSkippedBeforeOthersAreTried) {
  ScenarioObject relaxed("register", "0 write 1 ...; 1 write 2 ...; 0 -> 1; 1 -> 2");
  relaxed.object.ops[0].optional = true;
  relaxed.object.freedom = ObjectHistory::Freedom{};
  EXPECT_EQ(Start(relaxed).candidates(), "write 1, skip write 1, write 2");
}

TEST(Candidates, ACrashedAppendComesLastEvenIfItLeadsStraightToTheRead) {
  Start start({"kv-append", "key 1; 1 append ab info; 2 append a ...; 0 get -> ab; 2 -> a"});
  EXPECT_EQ(start.candidates(), R"(append "a", crashed append "ab")");
}

TEST(Candidates, ReadsAreLinearizedGreedilyUnlessThatIsTurnedOff) {
  for (const bool greedy : {true, false}) {
    Start start({"register", "1 read ...; 2 read ...; 0 write 1; 1 -> nil; 2 -> 1"},
                {.greedy_pure = greedy, .tighten = false});
    Configuration at;
    Trace trace;
    start.expansion.absorb_invoked(at, 0, start.window, trace);
    const Candidate write{2, start.in.table.step(0, start.in.problem.ops[2].kind)};
    start.expansion.apply(at, write, start.window, trace);
    EXPECT_EQ(trace, (greedy ? Trace{0, 2, 1} : Trace{2}));
  }
}

}  // namespace
}  // namespace faultline::expansion_test
