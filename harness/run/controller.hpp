// The life of a test: start the target, run the workload under faults, heal, wait for recovery,
// read once more, wait until every node is back. Everything that happens goes to the journal;
// judging it is another matter.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>

#include "harness/core/api_driver.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/nemesis.hpp"
#include "harness/core/target.hpp"
#include "harness/core/workload.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/director.hpp"
#include "harness/run/own_ops/own_ops.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

// What a test is made of. The environment comes first: the others refer to it.
struct Parts {
  std::unique_ptr<Environment> environment;
  std::unique_ptr<Target> target;
  std::unique_ptr<Workload> workload;
  std::unique_ptr<Nemesis> nemesis;
  bool uses_tcp = false;  // between the nodes, so that it backs off during a cut
  bool needs_only_majority = false;     // The target takes writes while a minority is down.
  std::string snapshot_line = {};       // A node logs this when it takes a snapshot.
  std::unique_ptr<Director> (*make_director)(const DirectorSetup&) = nullptr;
  OwnOps own_ops = {};
  int walk_abilities = 0;                    // See scenario::WalkSetup.
  std::unique_ptr<ApiDriver> api = nullptr;  // Only the workload `api` has one.

  // These are about all operations of the nemesis's process: faults, and the controller's own.
  std::vector<Symbol> functions() const { return own_ops.functions(*nemesis); }
  bool has(Symbol f) const { return std::ranges::count(functions(), f) > 0; }
  std::string objection(const Op& op) const { return own_ops.objection(*nemesis, op); }
  Task<Op> invoke(Op op) const { return own_ops.invoke(*nemesis, std::move(op)); }
};

struct RunHooks {
  // Runs before the target is started; its error is that of the run. Null: nothing does.
  std::function<Task<Result<void>>()> prepare;
  std::function<void()> started = [] {};  // the target is up
  std::function<void(const Op&)> record;  // every event, in order; throws if it cannot
  // Takes a line for each step of a scenario that has ended.
  std::function<void(const std::string&)> note_step = [](const std::string&) {};
  // Takes the lines of a survey.
  std::function<void(const std::string&)> note_sites = [](const std::string&) {};
  // Why the main phase should end early (kInterrupted, kViolation); empty as long as it should not.
  std::function<Symbol()> should_stop = [] { return Symbol(); };
  // Is added to the keys that clients are asked for, since nodes have data under smaller ones.
  std::int64_t first_key = 0;
  // Runs after the last op of the history, while the nodes are still there. Null: nothing does.
  std::function<Task<>()> finished;
  // Is called where the run may have gone on from a checkpoint as another run: when the target is
  // up, and in the main phase. It changes the plan that run_test() was given, and returns that
  // run's schedule, or null. The first time it makes the workload and the nemesis again, too. Null:
  // the run has no checkpoints.
  std::function<const Schedule*(bool is_start)> adopt;
};

// Runs the test to its end, which the last op of the history marks (f::kFinished; with the
// reason as its error if it was stopped early). Error: the target does not start. Throws what
// record, a generator or the nemesis throws, after everything was healed. With a schedule the ops
// are those there instead of the workload's and the nemesis's own.
Result<void> run_test(const TestPlan& plan, Parts& parts, const RunHooks& hooks,
                      const Schedule* schedule = nullptr);

// The stream of chance of a run that `consumer` draws from.
Rng rng_for(const TestPlan& plan, std::string_view consumer);

}  // namespace faultline
