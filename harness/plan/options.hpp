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
inline constexpr int kMaxNodes = 99;

struct Request;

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
    random_faults = 1 << 7,   // It shapes random faults, which a scenario does not have.
    no_sweep = 1 << 8,        // A campaign that is given this has only random runs.
    of_search = 1 << 9,       // Like the seed, it only says where a search went.
    repeatable = 1 << 10,     // Its flag may be given several times.
    shows_default = 1 << 11,  // --help adds the default to its text.
    timed = 1 << 12,  // Only a timed run can obey it, so the seeds take no walks if it is given.
    varies = 1 << 13  // Even without a swarm, its default may differ from the constant.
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
    output,
    retired  // These only serve older runs, so --help does not have them.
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
  // Puts the texts into the request, or throws UsageError. A switch has none.
  void (*read)(const PlanOption& option, const Texts& texts, Request& request) = nullptr;
  const char* doc_if_off = nullptr;  // A switch has this for its flag with "--no-".

  bool has(int trait) const { return (traits & trait) != 0; }
  bool is_switch() const { return std::holds_alternative<bool TestPlan::*>(field); }
  std::size_t row() const;
};

// The rows are in the order of test.json.
std::span<const PlanOption> plan_options();
const PlanOption& option_of(const PlanOption::Field& field);

// Takes members of TestPlan, as in option_set(&TestPlan::rate, &TestPlan::burst).
OptionSet option_set(const PlanOption::Field& field);
template <class... Fields>
requires(sizeof...(Fields) > 1) OptionSet option_set(Fields... fields) {
  return (option_set(fields) | ...);
}
// Returns the options that have one of these traits.
OptionSet options_with(int traits);
OptionSet differences(const TestPlan& a, const TestPlan& b);

// Returns a plan that is like `plan` in these options, and like `others` in the rest.
TestPlan with_only(const TestPlan& plan, OptionSet options, TestPlan others = {});
// Returns the option's value as it would be typed.
std::string text_of(const PlanOption& wanted, const TestPlan& plan);

}  // namespace faultline
