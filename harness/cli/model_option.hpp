// The value of --model, if it is a user's program. Both functions throw UsageError if it is none.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"
#include "harness/models/own_checker.hpp"

namespace faultline::cli {

std::shared_ptr<OwnModel> model_of_program(const std::string& typed);

// `initial` is the value of --initial. All checks share one process of the program.
WorkloadChecker checker_of_program(const std::string& typed,
                                   const std::optional<std::string>& initial, OwnCheck how);

}  // namespace faultline::cli
