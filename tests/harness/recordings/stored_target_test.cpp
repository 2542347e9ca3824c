#include "harness/recordings/stored_target.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"

namespace faultline::stored_target_test {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(TargetRules, AreReadFromTheStoredFile) {
  const TargetRules rules = rules_in(R"({"restart": true, "leader": {"run": ["who"]}, // asks
      "failures": {"log": ["torn page"], "ignore": ["bye"]}, "may_stay_down": ["disk"],
      "client": {"http": {"write": {"fail": {"409": "mismatch", "503": "no-leader"}}}},})");
  EXPECT_TRUE(rules.is_folder && rules.restarts && rules.has_leader);
  EXPECT_FALSE(rules.has_ready || rules.may_stay_down);
  EXPECT_THAT(rules.patterns.also, ElementsAre("torn page"));
  EXPECT_THAT(rules.patterns.ignore, ElementsAre("bye"));
  EXPECT_THAT(rules.may_stay_down_after, ElementsAre("disk"));
  EXPECT_THAT(rules.doubtful_statuses, ElementsAre(Pair("no-leader", "503")));
  EXPECT_TRUE(rules_in(R"({"may_stay_down": true})").may_stay_down);
  EXPECT_TRUE(rules_in("{ torn").is_folder);
}

TEST(FaultKinds, AreTheNemesesOfTheRegistry) {
  std::vector<std::string_view> listed{"none"};
  for (const FaultKind& kind : fault_kinds()) listed.push_back(kind.name);
  std::vector<std::string_view> registered;
  for (const NemesisEntry& entry : nemeses()) registered.push_back(entry.name);
  EXPECT_EQ(listed, registered);
}

TEST(FaultKinds, KnowTheFunctionsOfTheirNemeses) {
  TestPlan plan;
  for (const Pool::Nemesis& drawn : pool_for(plan).nemeses) {
    plan.nemeses = {drawn.name};
    const Result<Parts> parts = assemble(plan);
    ASSERT_TRUE(parts) << parts.error().message;
    for (const Symbol f : parts->nemesis->functions()) {
      if (!is_fault_or_cure(f)) continue;
      ASSERT_NE(fault_kind_of(f), nullptr) << f.name();
      EXPECT_EQ(fault_kind_of(f)->name, drawn.name);
    }
  }
}

}  // namespace
}  // namespace faultline::stored_target_test
