// Crossroads: the moments at which a run in virtual time may take another way. At a checkpoint it
// may become another run with the same past, and at a reseed it gets other random choices. A
// message may be lost, too. In real time nothing happens here. On the run's event loop.
#pragma once

#include <memory>
#include <vector>

#include "harness/core/checkpoint_power.hpp"
#include "harness/run/controller.hpp"
#include "harness/run/interpreter.hpp"

namespace faultline {

// A LostMessage from and to this name stands for a blackout: all that nodes and clients send is
// lost for a while.
inline constexpr const char* kAllEnds = "all";
inline constexpr Duration kBlackout = 2 * kSecond;

class Crossroads {
 public:
  // All arguments outlive it. The schedule may be null.
  Crossroads(const TestPlan& plan, Environment& environment, const RunHooks& hooks,
             const Schedule* schedule);

  const Schedule* schedule() const { return schedule_; }  // of the run that this one is now
  Gen scheduled_main_phase() const { return scheduled(&main_phase_); }

  // Call it when the target is up. Afterwards the plan, the workload and the nemesis may be others.
  void pass_start();
  void begin_main_phase(Interpreter& interpreter);
  void end_main_phase() { is_in_main_phase_ = false; }

 private:
  void follow(const Schedule* schedule);
  void await_checkpoint();
  void await_turns();
  void await_turn(Time time);
  void black_out(Time end);

  const TestPlan& plan_;
  Environment& environment_;
  Clock& clock_;
  const RunHooks& hooks_;
  CheckpointPower* const power_;  // null: the environment has none
  const Schedule* schedule_ = nullptr;
  std::shared_ptr<const ScheduledPhase> main_phase_;
  Interpreter* interpreter_ = nullptr;
  bool is_in_main_phase_ = false;
  Time next_checkpoint_ = kNever;
  std::vector<Time> awaited_;  // A timer for reseeds and lost messages is set for each of these.
};

}  // namespace faultline
