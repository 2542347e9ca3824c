// QuietPeriods: a test command can ask for some seconds without faults, by running the program that
// ANTITHESIS_STOP_FAULTS names. That program leaves a request in the directory of the clients, and
// ends when the controller removes it, which is when all faults are healed. On the run's event
// loop.
#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "harness/core/generator.hpp"
#include "harness/run/controller.hpp"

namespace faultline {

class QuietPeriods {
 public:
  // The parts must outlive it, and it must outlive its generator. `wake` has the generator asked
  // again.
  QuietPeriods(Parts& parts, std::function<void()> wake) : parts_(parts), wake_(std::move(wake)) {}

  // Installs the program and takes requests from now on, if the workload has test commands.
  void begin();
  void stop() { folder_.clear(); }

  // Takes every event of the nemesis, in order.
  void see(const Op& op);

  // Returns a generator that is `faults`, except that it heals all and then waits when asked to.
  Gen around(Gen faults) const;

 private:
  class Guard;

  void look();

  Parts& parts_;
  const std::function<void()> wake_;
  std::filesystem::path folder_;  // of the requests; empty: none are taken
  bool is_asked_ = false;         // a request waits for faults to be healed
  bool is_nemesis_busy_ = false;
  Time next_heal_ = 0;  // a heal that has failed is not tried again before
  Time end_ = 0;        // of the latest quiet period
};

}  // namespace faultline
