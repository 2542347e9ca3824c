#include "harness/cli/test_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>

#include "harness/cli/judgement_output.hpp"
#include "harness/cli/run_line.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/session/judge.hpp"

namespace faultline::cli {
namespace {

std::string nodes_and_clients(const TestPlan& plan) {
  return fmt::format("{}, {}", counted(static_cast<std::size_t>(plan.nodes), "node"),
                     counted(static_cast<std::size_t>(plan.concurrency), "client process"));
}

std::string faults(const TestPlan& plan) {
  return plan.nemeses.empty() ? "none" : fmt::format("{}", fmt::join(plan.nemeses, ", "));
}

std::string walk_of(const TestPlan& plan) {
  return fmt::format("{} with the faults {}",
                     counted(static_cast<std::size_t>(plan.walk), "random round"), faults(plan));
}

// The rest of what a swarm draws.
std::string load(const TestPlan& plan) {
  const std::string settings =
      plan.settings.empty() ? "" : fmt::format(", {}", fmt::join(plan.settings, ", "));
  return fmt::format("{} ops/s; on each key {}, {} and {}; a fault or heal every {} s{}", plan.rate,
                     counted(static_cast<std::size_t>(plan.threads_per_key), "process"),
                     counted(static_cast<std::size_t>(plan.ops_per_key), "op"),
                     counted(static_cast<std::size_t>(plan.values), "value"),
                     seconds_text(plan.nemesis_interval), settings);
}

}  // namespace

void print_heading(const TestPlan& plan, bool drawn, bool alone, bool random_faults) {
  fmt::print("{}{} ({}), workload {}, ", plan.target,
             plan.bugs.empty() ? "" : fmt::format(" with {}", fmt::join(plan.bugs, ", ")),
             plan.environment, plan.workload_and_level());
  const std::string limit = seconds_text(plan.time_limit);
  if (plan.is_walk()) {
    fmt::print("{}, {}\n", nodes_and_clients(plan), walk_of(plan));
  } else if (plan.has_steps()) {
    fmt::print("{}, scenario {}\n", nodes_and_clients(plan), printable(plan.scenario_name));
  } else if (drawn && !alone) {
    fmt::print("{} s; options that are not given are random, by the seed\n", limit);
  } else {
    fmt::print("{}, faults {}, {} s\n", nodes_and_clients(plan),
               random_faults && !alone ? "random, by the seed" : faults(plan), limit);
  }
  if (drawn && alone) fmt::print("random, by the seed: {}\n", load(plan));
}

void print_varied_run(const TestPlan& plan) {
  if (plan.is_walk())
    return fmt::print("{}, {}, {}\n", plan.workload, nodes_and_clients(plan), walk_of(plan));
  fmt::print("{}, {}, faults {}{}, {} ops/s{}, {} s\n", plan.workload, nodes_and_clients(plan),
             faults(plan), plan.sequences > 0 ? " in sequences" : "", plan.rate,
             plan.burst > 0 ? " in bursts" : "", seconds_text(plan.time_limit));
}

void print_run(const ScheduleRuns& runs, bool drawn, bool alone, bool is_brief) {
  const auto& [plan, done, count, planned, seconds, was_cut_short] = runs;
  const Judgement& judgement = done.judgement;
  if (drawn && !alone) {
    fmt::print("{}, faults {}, {}\n  ", nodes_and_clients(plan), faults(plan), load(plan));
  }
  fmt::print("{}seed {}: {}", last_of_runs(runs), plan.seed, run_line(done));
  fmt::print("{}\n", alone ? "" : fmt::format(": {}", to_string(judgement.report.verdict)));
  if (!runs.is_whole()) {
    fmt::print("\n{}\n", verdict_line(Verdict::unknown, "interrupted after " + runs_text(runs)));
  } else if (alone || judgement.report.verdict != Verdict::valid ||
             !judgement.meets_requirements()) {
    is_brief ? print_briefly(judgement, done.run) : print_judgement(judgement, plan, done.run);
  }
}

}  // namespace faultline::cli
