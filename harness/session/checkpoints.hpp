// Checkpoints: lets runs in --env virtual share their beginnings. A run that uses them goes on from
// the latest saved world whose past is its own, and is otherwise an ordinary run: it has the same
// files as one that began at the start. In other environments they do nothing.
//
// Two runs share the start of their cluster if their plans differ only in the seed (with the same
// seed of the start), the faults, the rate and the schedule. They share the time up to a moment in
// the main phase if their plans differ only in later reseeds, and their schedules have the
// same ops up to then. One thread, and workers that are forked from it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {

namespace virtual_time {
class Shelf;
}

// A run is the same as one of this plan up to a time, although its own plan is another one.
struct SharedPast {
  TestPlan plan;
  Time until = 0;
};

class Checkpoints {
 public:
  static constexpr Time kStart = 0;  // stands for the moment at which the cluster is up

  // `max_bytes` limits their memory; with 0 there are none. Up to `jobs` runs use them at a time,
  // each in a world of its own. Make them before the workers are forked. A worker that is killed
  // takes the checkpoints of its world with it, so let it end by itself, or by SIGTERM.
  Checkpoints(std::uint64_t max_bytes, std::size_t jobs);
  ~Checkpoints();  // Ends all saved worlds.
  Checkpoints(const Checkpoints&) = delete;
  Checkpoints& operator=(const Checkpoints&) = delete;

  // Returns half of the memory that is free.
  static std::uint64_t default_max_bytes();

  // While a Use exists, the runs of this process use the checkpoints. They save the world at the
  // start, and at these times of their main phase (whole microseconds), if they come by there.
  // Saving and restoring three small nodes costs about as much as half a second of their run.
  class Use {
   public:
    explicit Use(Checkpoints& checkpoints, std::vector<Time> saves = {},
                 std::optional<SharedPast> past = {});
    ~Use();
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

    static const Use* current();      // null: there is none
    static std::uint64_t restores();  // so far, in this process; 0 if there is no Use
    Checkpoints& checkpoints() const { return checkpoints_; }
    virtual_time::Shelf* shelf() const { return checkpoints_.shelf_.get(); }
    const std::vector<Time>& saves() const { return saves_; }
    const std::optional<SharedPast>& past() const { return past_; }

   private:
    Checkpoints& checkpoints_;
    const std::vector<Time> saves_;
    const std::optional<SharedPast> past_;
    const Use* const outer_;
  };

  // Returns a line such as "15 of 16 runs went on from a checkpoint", or an empty text if none did.
  std::string summary() const;
  std::string costs() const;  // "2 saved in 9 ms each, 16 restored in 21 ms each"
  // Prints to standard error why a world could not be saved, once for each reason.
  void print_notes();

 private:
  std::unique_ptr<virtual_time::Shelf> shelf_;  // null: there are no checkpoints
  std::set<std::string> printed_;
};

bool may_have_checkpoints(const TestPlan& plan);

// Returns a text that is the same for two tests if they are the same run up to that moment, or an
// empty one if the test has no checkpoint there. The schedule may be null.
std::string key_of_past(const TestPlan& plan, const Schedule* schedule, Time moment);

}  // namespace faultline
