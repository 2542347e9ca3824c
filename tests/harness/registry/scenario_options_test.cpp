// A scenario file has the options of its run, also if an older version has written it.
#include <gmock/gmock.h>

#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/scenario_tests.hpp"
#include "harness/store/atomic_file.hpp"
#include "tests/harness/registry/folders.hpp"

namespace faultline::scenario_options_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class ScenarioOptions : public testing::Test {
 protected:
  TestPlan played(const std::string& text, const std::string& typed = "") const {
    require(replace_file(scratch_ / "test.yaml", text));
    return open_scenario(scratch_ / "test.yaml", cli::request_of("test " + typed)).test.plan;
  }
  TestPlan with_options(const std::string& options, const std::string& typed = "") const {
    return played("target: " + target_ + "\nenv: virtual\nsteps: [kill: n1]\n" + options, typed);
  }

 private:
  const ScratchDirectory scratch_;
  const std::string target_ = write_folder(scratch_ / "kv", R"("workloads": ["register"],
      "settings": {"batch": {"choices": ["large", "small"], "drawn": true},
                   "mode": {"choices": ["a", "b"]}})");
};

// Stored scenario files rely on these values.
TEST_F(ScenarioOptions, LeaveTheSettingsToTheSeedOfTheFileUnlessThatIsOne) {
  EXPECT_THAT(with_options("seed: 1021").settings, ElementsAre("batch=small"));
  EXPECT_THAT(with_options("seed: 1").settings, IsEmpty());
  EXPECT_THAT(with_options("").settings, IsEmpty());
  EXPECT_THAT(with_options("seed: 1", "--seed 1021").settings, ElementsAre("batch=small"));
}

TEST_F(ScenarioOptions, AreNotReadIfTheCommandLineOverridesThem) {
  EXPECT_EQ(with_options("nodes: 0", "--nodes 3").nodes, 3);
}

TEST_F(ScenarioOptions, OfARunGiveItsPlanAgain) {
  for (const char* typed :
       {"", "--seed 1", "--seed 7", "--seed 7 --no-swarm", "--seed 7 --set mode=b --no-swarm",
        "--recovery-bound 50 --time-limit 60", "--survey --power-failure any", "--no-lean",
        "--concurrency 2n --no-compare"}) {
    const TestPlan plan = with_options("", typed);
    EXPECT_EQ(played(scenario_text(plan)), plan) << typed << "\n" << scenario_text(plan);
  }
}

TEST(OptionsText, OfARunWithoutItsRequestHasWhatChangesThePromise) {
  TestPlan plan = cli::plan_of("test --seed 3 --bug stale-read --recovery-bound 0.2");
  plan.requested = {};
  EXPECT_EQ(options_text(plan), "--bug stale-read --recovery-bound 0.2");
}

}  // namespace
}  // namespace faultline::scenario_options_test
