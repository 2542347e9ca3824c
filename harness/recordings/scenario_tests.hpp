// Makes tests of scenarios: from a file or the catalogue, and from the options of the command line.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/request.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

struct ScenarioTest {
  Request request;     // The options of the command line override those of the file.
  ScheduledTest test;  // for a single run
};

// `name` is a file, or a scenario of the catalogue. Throws UsageError with the line and the column
// of the first mistake, or of the first step that the target cannot play.
ScenarioTest open_scenario(const std::string& name, const Request& typed);

// Returns the plan without checking that its target can play the steps. Throws UsageError.
TestPlan plan_of_options(const std::string& name, const Request& typed);

// One of the tests of a folder or of the catalogue.
struct NamedTest {
  std::string name;
  ScheduledTest test;
  // Returns the plan of a seed. If this is null, only the seed changes.
  std::function<TestPlan(std::uint64_t)> plan_of = nullptr;
  std::string why_skipped = {};
  std::string lacking_field = {};  // See StepObstacle.
  bool is_of_api = false;
};
NamedTest named_test(const std::string& name, const ScenarioTest& opened);

// Returns every scenario of the catalogue. Those are skipped that the target cannot play, or does
// not promise to survive. Throws UsageError if the options are wrong.
std::vector<NamedTest> catalogue_tests(const Request& typed, bool is_search = false);

}  // namespace faultline
