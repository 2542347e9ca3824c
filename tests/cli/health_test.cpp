// Small nodes that do not come back, tested as a user tests them. Clients notice none of this.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline::health {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

// The setting says what n2 does when it finds that it has run before. Its term is the number of
// seconds for which it has lived, in all lives unless it forgets.
constexpr const char* kNode = R"sh(
how=$1 node=$2
if [ "$node" = n2 ] && [ -e began ]; then
  case $how in
    refuses) echo "the key is not mine" >&2; exit 4 ;;
    hangs) echo "replaying"; exec sleep 100000 ;;
    ends-later) echo serving; sleep 1; exit 0 ;;
    ends-late) echo serving; sleep 7; echo "the cache is gone"; exit 1 ;;
    once) [ -e tried ] || { touch tried; sync; echo "the lock is taken"; exit 1; } ;;
    unsynced) [ -s secret ] || { echo "the secret is empty"; exit 1; } ;;
    forgets) echo 1 >term ;;
  esac
fi
[ -e began ] || { echo 1 >term; touch began; sync; }
[ "$how" != unsynced ] || [ -e secret ] || echo 12345 >secret
echo serving
[ "$how" = well ] || [ "$how" = forgets ] || exec sleep 100000
while sleep 1; do echo $(($(cat term) + 1)) >next; sync; mv next term; sync; done
)sh";

constexpr const char* kTarget = R"json({
  "start": ["sh", "{target}/node.sh", "{set:how}", "{node}"],
  "nodes": 3,
  "ready": {"log": "serving"},
  "client": ["sed", "-u", "s/\"f\":\"echo\"/\"type\":\"ok\"/"],
  "workloads": ["echo"],
  "settings": {"how": {"choices": ["well", "refuses", "hangs", "ends-later", "once", "unsynced",
                                   "forgets", "ends-late"]}}
})json";

// Only the tests of terms have it, since each question starts a process.
constexpr const char* kLeader =
    R"json("leader": {"run": ["sed", "s/.*/[\"n1\",&]/", "term"], "json": "/0", "term": "/1"})json";

class HealthTest : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directory(program_.path("store"));
    program_.write("store/node.sh", kNode);
    program_.write("store/target.json", kTarget);
    if (!program_.has_environment("virtual")) GTEST_SKIP() << program_.diagnosis();
  }

  // Runs a schedule with these faults, in which a client is answered before them and at `last`.
  Ended run(const std::string& how, const std::vector<std::string>& faults, int seed = 1,
            int last = 6) const {
    const json plan{{"faultline", "schedule"},
                    {"version", 1},
                    {"target", "store"},
                    {"environment", "virtual"},
                    {"workload", "echo"},
                    {"nodes", 3},
                    {"nemeses", {"kill", "partition"}},
                    {"settings", {"how=" + how}},
                    {"seed", seed}};
    std::string text = plan.dump() + "\n" + R"([1000000000,0,"invoke","echo",null,1])" + "\n";
    for (const std::string& fault : faults) text += fault + "\n";
    text += "[" + std::to_string(last) + R"(000000000,0,"invoke","echo",null,2])" + "\n";
    program_.write("schedule.jsonl", text);
    return program_.run("test --schedule schedule.jsonl");
  }
  Ended restart_n2(const std::string& how, int seed = 1) const {
    return run(how, {R"([4000000000,"nemesis","invoke","restart",null,"n2"])"}, seed);
  }
  void add_to_target(const std::string& field) const {
    program_.write("store/target.json", "{" + field + "," + std::string(kTarget).substr(1));
  }
  json results() const { return json::parse(slurp(program_.latest("results.json"))); }

  const Program program_;
};

TEST_F(HealthTest, ANodeThatEndsSecondsAfterTheLastOperationIsInvalid) {
  const Ended ended = restart_n2("ends-late");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("the cache is gone"));
}

TEST_F(HealthTest, DoctorShowsTheTermThatItReads) {
  add_to_target(kLeader);
  const Ended ended = program_.run("doctor --target store");
  EXPECT_THAT(ended.out, HasSubstr("n1, in term ")) << ended.err;
}

TEST_F(HealthTest, ANodeThatComesBackIsValidEvenAtTheSecondTry) {
  add_to_target(kLeader);
  for (const char* how : {"well", "once"}) {
    const Ended ended = restart_n2(how);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }
  EXPECT_THAT(slurp(program_.latest("history.jsonl")), HasSubstr(R"("restarted",null,"n2")"));
}

TEST_F(HealthTest, ANodeThatNeverStartsAgainIsInvalidEverywhere) {
  const Ended ended = restart_n2("refuses");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("INVALID: n2 does not stay up after all faults were healed: it "
                                   "exited with status 4; it printed last: the key is not mine\n"));
  EXPECT_THAT(ended.out, Not(HasSubstr("a fault may explain")));
  EXPECT_EQ(results().at("findings").at(0).at("line"), "store echo health: node-down: status 4");
  EXPECT_EQ(program_.run("analyze").code, 1);
  EXPECT_THAT(program_.run("replay").out, HasSubstr("the same history byte for byte"));
  add_to_target(R"("may_stay_down": ["kill"])");
  const Ended allowed = restart_n2("refuses");
  EXPECT_EQ(allowed.code, 0) << allowed.out << allowed.err;
  EXPECT_THAT(allowed.out, HasSubstr("the target allows that"));
  add_to_target(R"("may_stay_down": ["kil"])");
  EXPECT_THAT(restart_n2("refuses").err, HasSubstr("/may_stay_down: there is no nemesis 'kil'"));
}

TEST_F(HealthTest, ANodeMustBeReadyInItsLatestLifeAndStayUp) {
  EXPECT_THAT(restart_n2("hangs").out,
              HasSubstr("INVALID: n2 is not ready 60 s after all faults were healed: it has not "
                        "printed 'serving'; it printed last: replaying\n"));
  EXPECT_THAT(restart_n2("ends-later").out, HasSubstr("INVALID: n2 does not stay up"));
  add_to_target(R"("restart": true)");
  EXPECT_THAT(restart_n2("refuses").out, HasSubstr("INVALID: n2 does not stay up"));
}

TEST_F(HealthTest, TheFilesThatLostWritesAreNamed) {
  Ended ended;
  for (int seed = 1; seed <= 20 && ended.code != 1; ++seed) ended = restart_n2("unsynced", seed);
  EXPECT_THAT(ended.out, HasSubstr("it printed last: the secret is empty; a power failure lost "
                                   "writes to secret\n"));
}

TEST_F(HealthTest, ATermMustNotFall) {
  add_to_target(kLeader);
  const Ended ended = restart_n2("forgets");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_EQ(results().at("findings").at(0).at("kind"), "term-fell");
}

TEST_F(HealthTest, AfterALongCutAllIsHealedOnlyWhenTcpSendsAgain) {
  const Ended ended =
      run("unsynced", {R"([2000000000,"nemesis","invoke","start-partition",null,["x","n1>n2"]])"},
          1, 16);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  std::vector<std::int64_t> seconds;
  for (const std::string& line : lines_of(slurp(program_.latest("history.jsonl")))) {
    const json op = json::parse(line);
    if (op.is_array() && op.at(3) == "healed") {
      seconds.push_back(op.at(0).get<std::int64_t>() / 1'000'000'000);
    }
  }
  EXPECT_THAT(seconds, testing::ElementsAre(16, 30));
}

}  // namespace
}  // namespace faultline::health
