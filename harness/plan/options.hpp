// The one table of the options of a plan. A row has an option's flag, its field in TestPlan and in
// test.json, its traits, its help, and how its text is read. Its default is that of the field.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "harness/plan/plan.hpp"

namespace faultline {

inline constexpr int kMostProcesses = 10'000;

struct PlanOption {
  enum Trait : std::uint16_t {
    none = 0,
    later = 1 << 0,         // The test.json of an older version may lack it.
    optional = 1 << 1,      // test.json has it only if it differs from the default.
    after_start = 1 << 2,   // It has no effect before the cluster is up, so runs can share a start.
    only_virtual = 1 << 3,  // A run in real time is refused unless it has the default.
    of_cluster = 1 << 4,    // It decides which faults the cluster can have.
    of_system = 1 << 5,     // It changes the system or its promise, so a regression test keeps it.
    of_workload = 1 << 6,   // It may fit only one workload, so the seed draws none if it is given.
    random_faults = 1 << 7,  // It shapes random faults, which a scenario does not have.
    no_sweep = 1 << 8,       // A campaign that is given this has only random runs.
    of_search = 1 << 9,      // Like the seed, it only says where a search went.
    repeatable = 1 << 10,    // Its flag may be given several times.
    shows_default = 1 << 11  // --help adds the default to its text.
  };
  // --help has the groups in this order.
  enum class Group : std::uint8_t {
    usual,
    promises,
    upgrades,
    containers,
    machines,
    cluster,
    experiments,  // Searches use these to let a run go differently.
    output
  };
  // A flag without a field only changes what another flag means.
  using Field =
      std::variant<std::monostate, bool TestPlan::*, int TestPlan::*, Duration TestPlan::*,
                   std::uint64_t TestPlan::*, std::optional<std::uint64_t> TestPlan::*,
                   std::string TestPlan::*, std::vector<std::string> TestPlan::*,
                   std::vector<Branch> TestPlan::*, std::vector<Reseed> TestPlan::*,
                   std::vector<LostMessage> TestPlan::*, Steps TestPlan::*>;
  using Texts = std::vector<std::string>;  // It has one for each time that the flag was given.

  const char* flag;
  const char* stored = "";  // its name in test.json
  Field field = {};
  int traits = none;
  Group group = Group::usual;
  const char* value = nullptr;  // This stands for its value in --help. A switch has none.
  const char* doc = nullptr;    // Without it, the table does not add the flag to a command.
  // Puts the texts into the field, or throws UsageError. It is null if reading needs the target or
  // other options; see harness/planning/plan_options.hpp.
  void (*read)(const PlanOption& option, const Texts& texts, TestPlan& plan) = nullptr;

  bool has(int trait) const { return (traits & trait) != 0; }
};

// The rows are in the order of test.json. No option's default depends on one further down.
std::span<const PlanOption> plan_options();

// Returns the flags of the options that have one of these traits.
Fields flags_with(int traits);
// Returns the plan with the defaults in all options that have one of these traits.
TestPlan without_options(TestPlan plan, int traits);
// Returns the option's default as it would be typed.
std::string default_text(const PlanOption& wanted);

}  // namespace faultline
