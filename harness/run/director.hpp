// Director: decides what clients and the nemesis do in the main phase of a run that has no
// schedule. harness/scenario has the two that exist. On the run's event loop.
#pragma once

#include <functional>
#include <string>

#include "harness/core/generator.hpp"
#include "harness/core/target.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {

struct Parts;  // controller.hpp

// All of this outlives the director.
struct DirectorSetup {
  const TestPlan& plan;
  Parts& parts;
  Duration start_took = 0;  // The cluster needed so long to come up.
  asio::any_io_executor executor;
  std::function<void()> wake;                    // Makes the interpreter ask the generator again.
  std::function<Gen(Gen)> with_quiet_periods;    // Lets test commands suspend these faults.
  std::function<void(const std::string&)> note;  // Takes a line about a step that has ended.
  std::function<void(const std::string&)> note_sites = {};  // Takes the lines of a survey.
};

class Director {
 public:
  virtual ~Director() = default;
  // Is called once. The director must outlive the generator.
  virtual Gen main_phase() = 0;
  // Takes every event of clients and of the nemesis in the main phase, in order.
  virtual void see(const Op& op) = 0;
  virtual void see_leader([[maybe_unused]] const Leader& leader) {}
  virtual void see_death() {}
};

}  // namespace faultline
