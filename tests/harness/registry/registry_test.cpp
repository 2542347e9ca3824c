// The registries: what is entered there must be known elsewhere, too.
#include "harness/registry/registry.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "targets/engine/folder/ok_value.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

TEST(Registry, TheSchemaOfResultsHasTheCheckerOfEachWorkload) {
  std::ifstream file(source_root() + "/harness/report/results.schema.json");
  const nlohmann::json known = nlohmann::json::parse(file)["$defs"]["checker"]["enum"];
  TestPlan plan;
  plan.concurrency = plan.threads_per_key = 10;
  for (const WorkloadEntry& entry : workloads()) {
    const auto workload = entry.make(plan);
    ASSERT_TRUE(workload) << entry.name << ": " << workload.error().message;
    const Report report = (*workload)->checker()->check({});
    for (const Report& part : report.parts.empty() ? std::vector{report} : report.parts) {
      EXPECT_EQ(std::count(known.begin(), known.end(), part.checker), 1)
          << entry.name << ": " << part.checker;
    }
  }
}

// An answer of another shape would be judged as what the system did.
TEST(Registry, ClientsOfFoldersCanBeHeldToWhatEachFunctionReturns) {
  std::ifstream file(source_root() + "/targets/target.schema.json");
  const nlohmann::json http = nlohmann::json::parse(
      file)["$defs"]["client"]["anyOf"][1]["properties"]["http"]["properties"];
  for (const WorkloadEntry& entry : workloads()) {
    const auto workload = entry.make(TestPlan());
    ASSERT_TRUE(workload) << entry.name << ": " << workload.error().message;
    for (const Symbol f : (*workload)->functions()) {
      const Value nonsense(Value::List{Value::List{"no", "sense"}});
      EXPECT_FALSE(folder::ok_value((*workload)->object(), invocation(f), nonsense))
          << entry.name << ": " << f.name();
      EXPECT_TRUE(http.contains(f.name())) << f.name();
    }
  }
}

}  // namespace
}  // namespace faultline
