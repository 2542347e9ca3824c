// PlanOptions: the texts that were given for the options of a plan (harness/plan/options.hpp), and
// how they become a TestPlan. A plain value.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "harness/plan/options.hpp"
#include "harness/planning/machine_options.hpp"

namespace faultline {

struct TargetEntry;

class PlanOptions {
 public:
  using Variable = std::variant<bool*, std::optional<std::string>*, std::vector<std::string>*>;

  PlanOptions();

  // Returns where a parser puts what was typed behind the flag. That is inside of this object.
  Variable variable(const std::string& flag);

  // Adds --target, --workload, --nemesis or --bug as if it had been typed, for several tests of one
  // command line.
  void give(const std::string& flag, const std::string& text);
  // Adds one of flags() unless it was typed. Settings are added unless one of their name was.
  // Returns an error if a flag without a value gets another text than "true" or "false".
  Result<void> give_default(const std::string& flag, const std::string& text);
  void give_scenario(std::string name, std::string steps);
  std::vector<std::string> flags() const;
  bool is_typed(const std::string& flag) const;

  // All throw UsageError naming the flag, what it was given, and what was expected.
  std::uint64_t seed() const;  // "random" is another one each time
  // Returns the plan with the options that were given, and with the defaults of that seed for the
  // rest. `avoided` is the default of --avoid.
  TestPlan plan(std::uint64_t seed, const std::vector<std::string>& avoided = {}) const;
  TestPlan plan() const { return plan(seed()); }
  Fields given() const;
  // Throws UsageError if an option can have no effect in the plan. The plan alone cannot show that,
  // since an option may ask for the default value.
  void refuse_idle_options(const TestPlan& plan) const;
  std::vector<std::string> given_versions() const;
  // Returns the plan without the settings that its seed has drawn.
  TestPlan with_given_settings(TestPlan plan) const;
  // Returns the arguments that give `first` again, and for later seeds the plans of these options.
  // They name all that was given, even if the first seed would have drawn the same.
  std::string arguments_from(const TestPlan& first) const;

 private:
  void read_option(const PlanOption& option, TestPlan& plan) const;
  TestPlan with_option(TestPlan plan, std::string_view flag) const;
  TestPlan given_values(std::uint64_t seed) const;
  void choose_environment(TestPlan& plan, const TargetEntry& target) const;
  void count_nodes(TestPlan& plan) const;

  std::string scenario_name_;
  std::string scenario_;
  // These hold what was typed, by flag.
  TypedTexts texts_;
  std::map<std::string, std::vector<std::string>, std::less<>> lists_;  // that may be repeated
  std::map<std::string, bool, std::less<>> switches_;
};

// Throws UsageError naming the flag if the plan names something that is in no registry.
void check_names(const TestPlan& plan);

// Reads the value of --seed, which may be "random". Throws UsageError.
std::uint64_t parse_seed(const std::string& text);

}  // namespace faultline
