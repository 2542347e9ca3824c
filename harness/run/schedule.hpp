// Schedule: everything that happened in a run by decision: the ops that were invoked, the clients'
// and the nemesis's, each with its time. With the plan it gives, in sim, the same history again,
// because all other chance comes from streams of the plan's seed that no op draws from. Plain
// values; a file of them is written and read by harness/recordings/schedule_file.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/core/generator.hpp"
#include "harness/core/op.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

// Ops of one phase, in the order of their times. A client's goes to the thread that ran its
// process: the process itself may have been retired earlier, or not yet.
struct ScheduledPhase {
  std::vector<Op> ops;
  Time end = 0;  // the phase is not over sooner
  friend bool operator==(const ScheduledPhase&, const ScheduledPhase&) = default;
};

// Between the phases whatever is broken is healed, by the controller.
struct Schedule {
  // A run in virtual time can leave out its last steps. It is then incomplete, and never valid.
  enum class Ending : std::uint8_t {
    whole,
    after_reads,  // Nodes are not compared, none is made to lead, and none is waited for.
    at_once,      // Nothing follows the main phase, not even the heal.
  };

  ScheduledPhase main;
  std::optional<ScheduledPhase> last;  // nothing: the final phase is the workload's own
  Ending ending = Ending::whole;
  friend bool operator==(const Schedule&, const Schedule&) = default;
};

// A test as a value, as it is kept in a file.
struct ScheduledTest {
  TestPlan plan;
  Schedule schedule;
  bool random = false;  // the seed decides on operations and faults: there is no schedule
  int runs = 1;         // with seeds in a row; the test ends at the first that is invalid

  const Schedule* given() const { return random ? nullptr : &schedule; }
};

// What a nemesis is told to do: as it was then ("the leader"), or what it did by that ("n3").
enum class Aims { as_given, as_hit };

// The schedule of a recorded run. What the nemesis was told but did not do is left out of
// Aims::as_hit.
Schedule schedule_of(const History& history, Aims aims);

// A schedule as one list, as it is written down, and back: a mark f::kHealed says when the main
// phase ends, f::kFinished when the last one does. Without the former the final phase is the
// workload's own (and the latter speaks of the main phase). The ops of a phase are put in the order
// of their times. The value of f::kFinished names the ending, unless that is whole.
std::vector<Op> to_ops(const Schedule& schedule);
Schedule schedule_from(std::vector<Op> ops);

// Returns the ending that a value of f::kFinished names, or nullopt if it names none.
std::optional<Schedule::Ending> ending_named(const Value& value);

// The error of f::kFinished in a run whose schedule left out its last steps.
inline const Symbol kCutShort = Symbol::of("cut-short");
// Returns whether the run ended with its main phase, because its schedule said so.
bool ended_at_once(const History& history);

// Gives the ops of `phase` at their times, each to the thread of its process; if that is busy, as
// soon as it is free. If it is first asked after the time of the first op, all times are later by
// as much. Draws no chance.
Gen scheduled(const ScheduledPhase& phase);
// The same for a phase that may be replaced meanwhile, by one with the same ops up to that time.
// `current` must outlive the generator.
Gen scheduled(const std::shared_ptr<const ScheduledPhase>* current);

}  // namespace faultline
