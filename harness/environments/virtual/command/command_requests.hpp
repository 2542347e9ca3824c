// Both ends of the controller's requests about a tested command.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/core/tested_command.hpp"

namespace faultline::virtual_time {

class Supervisor;
struct Process;

class RequestedCommand : public CommandPower {
 private:
  void set_pace(const Pace& pace) override;
  Task<CommandEnd> run_command(const TestedCommand& command, Duration time_limit) override;
};

nlohmann::json answer_about_command(Supervisor& supervisor, const Process& controller,
                                    const nlohmann::json& request);

}  // namespace faultline::virtual_time
