// What shrink tries: a test, and from it one that is smaller in some respect. Pure functions; none
// knows whether what it makes still fails.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

// Of both phases.
std::vector<Op> ops_of(const ScheduledTest& test);
std::vector<Value> keys_of(const ScheduledTest& test);   // of client ops, in order; nothing is one
std::vector<int> threads_of(const ScheduledTest& test);  // of clients, as they appear

// With these ops in the main phase, which ends with them. A test that ends at once keeps a wait
// after its last op, since nothing else gives a node the time to fail.
ScheduledTest with_ops(const ScheduledTest& test, std::vector<Op> ops);
// Only with the ops that `keep` wants, in both phases.
ScheduledTest keeping(const ScheduledTest& test, const std::function<bool(const Op&)>& keep);
ScheduledTest with_keys(const ScheduledTest& test, const std::map<Value, Value>& names);

// The threads are numbered from 0, as they appear, and there are no others. By home: the nodes are
// named anew, too, so that each client still begins with the node it began with.
ScheduledTest numbered(const ScheduledTest& test);
ScheduledTest numbered_by_home(const ScheduledTest& test);
// One thread does the ops of another, too. The plan and all other threads stay as they are.
ScheduledTest moved(const ScheduledTest& test, int from, int to);
// One thread does the ops of another, too; those behind are numbered anew.
ScheduledTest merged(const ScheduledTest& test, int from, int to);

// All nodes, those that faults name most often first.
std::vector<NodeId> nodes_by_use(const ScheduledTest& test);
// Without the other nodes; faults do without them, too.
ScheduledTest with_nodes(const ScheduledTest& test, const std::set<NodeId>& kept);

// Returns the test in which the strike at this position of the main phase hits its point the first
// time that the node gets there. Returns nullopt if it does so already, or if the op is no strike.
std::optional<ScheduledTest> with_first_visit(const ScheduledTest& test, std::size_t position);

// Returns the test in which the hold at this position waits for its thread as long as usual.
// Returns nullopt if it does so already, or if the op is not a hold.
std::optional<ScheduledTest> with_patient_hold(const ScheduledTest& test, std::size_t position);

// Between an op of the main phase and the one before it; before the first one: since 0.
Duration gap_before(const ScheduledTest& test, std::size_t position);
ScheduledTest with_gap(const ScheduledTest& test, std::size_t position, Duration gap);
ScheduledTest started_at_once(const ScheduledTest& test);
// Returns the test whose first op is at `begin` or earlier, and whose gaps are at most `most`.
ScheduledTest without_idle_time(const ScheduledTest& test, Time begin, Duration most);
bool are_multiples(const ScheduledTest& test, Duration unit);     // the times of the main phase
ScheduledTest rounded(const ScheduledTest& test, Duration unit);  // down: it becomes no longer

// Returns the time before which both tests have the same ops; 0 if their clusters differ.
Time first_difference(const ScheduledTest& a, const ScheduledTest& b);
// Returns the test that has the random choices of another seed from `reseed.time` on.
ScheduledTest reseeded(const ScheduledTest& test, Reseed reseed);

// Writes down the settings that only a bug switches on, so that the system is the same without it.
void name_settings_of_bugs(TestPlan& plan);

}  // namespace faultline
