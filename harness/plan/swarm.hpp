// Swarm testing: each run has its own mix of faults, load and size of cluster, drawn from its seed.
// A mix that has everything in it keeps a system from the states that a part of it would reach (no
// log grows long while nodes are killed every second), so many different mixes find more than the
// best single one: Groce, Zhang, Eide, Chen, Regehr: Swarm Testing, ISSTA 2012. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.hpp"

namespace faultline {

// A Pool holds what can be drawn for a target with its number of nodes in an environment.
struct Pool {
  struct Nemesis {
    std::string name;
    int percent = 50;  // of the runs that have it
    int share = 0;     // of the runs that have only one or two, relative to the others
    // It breaks nothing, as when an operator looks after the data. So it comes along with those
    // that do, and its share is of sixteen runs.
    bool is_upkeep = false;
  };
  std::vector<Nemesis> nemeses;                    // that can be used there
  std::vector<std::vector<std::string>> settings;  // of each setting that may be drawn, all choices
  bool hands_over = false;  // leadership, to whichever node it is told
  bool has_points = false;  // The nemesis `point` works there. It is not among `nemeses`.
  int min_threads_per_key = 2;  // With fewer, the workload's clients cannot contend for a key.
  bool loses_writes = true;     // A kill in virtual time may lose what was not synced.
  bool has_transactions = false;
  bool has_protocol = false;  // The target says which protocol its nodes speak.
  int nodes_with_clients = 0;
  bool needs_time = false;  // The system recovers slowly, or its workload runs commands.
  bool has_holds =
      false;  // The nemesis `hold` may be drawn in virtual time. It is not among `nemeses`.
  bool has_messages = false;  // The same goes for `message`, which the simulator has, too.
  bool has_own_load = false;  // The workload runs commands, which no step can direct.
  int walk_abilities = 0;     // See scenario::WalkSetup.
  bool has_api = false;       // The workload is `api`.
};

// `plan` with its fields `given`, and the defaults of that environment and seed in all others. With
// swarm (the default in sim) defaults are drawn, each from a stream of its own: to give one field
// changes no other, except that the number of processes fits how many work on a key. The faults are
// those of the pool, and the usual ones if it is empty. Where programs are real, only the nemeses
// are drawn, and seldom more than two that break something: few runs fit into an hour, and a third
// kind of fault hides what two of them show. In virtual time the options of dimensions.hpp are
// drawn, too, and the settings of the pool, which follow those that are given. What the plan avoids
// is not drawn, as long as something else is left.
TestPlan default_plan(const TestPlan& plan, const Fields& given, const Pool& whole_pool);

// Returns one of the given flags that only a timed run can obey, so that the seeds take no walks.
// It is empty if there is none.
std::string_view flag_of_timed_runs(const Fields& given);

// Whether default_plan() draws the nemeses, so that each seed may have others.
bool draws_nemeses(const TestPlan& plan, const Fields& given);
// Returns whether the seeds after the first draw the options of dimensions.hpp. They do in virtual
// time, unless the user has chosen the faults.
bool varies_dimensions(const TestPlan& plan, const Fields& given);
// Somebody who gives no seed should see the usual faults and settings. No other seed is special.
bool is_first_run(const TestPlan& plan);

}  // namespace faultline
