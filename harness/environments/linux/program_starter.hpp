// ProgramStarter: has a guardian start programs beside the nodes' own, each with its log in the
// run's directory. On the event loop.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/limited_log.hpp"

namespace faultline::local {

class ProgramStarter {
 public:
  // Both outlive it; the clock also what it starts.
  ProgramStarter(Guardian& guardian, const Clock& clock, std::string directory)
      : guardian_(guardian), clock_(clock), directory_(std::move(directory)) {}

  // As ProgramPower::start.
  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start);

 private:
  Guardian& guardian_;
  const Clock& clock_;
  const std::string directory_;
  std::map<std::string, std::shared_ptr<const LimitedLog>> logs_;  // by name
};

}  // namespace faultline::local
