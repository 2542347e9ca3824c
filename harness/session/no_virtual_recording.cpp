// Takes the place of virtual time on other processors than x86-64. Whatever needs it says so.
#include <memory>

#include "harness/core/errors.hpp"
#include "harness/environments/local/local_environment.hpp"
#include "harness/environments/virtual/command/command_streams.hpp"
#include "harness/environments/virtual/command/command_variables.hpp"
#include "harness/environments/virtual/loading/image.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/session/job_trial.hpp"
#include "harness/session/virtual_recording.hpp"

namespace faultline {
namespace {

constexpr const char* kWhyNot = "virtual time needs an x86-64 processor; --env local does not";

}  // namespace

Result<void> try_virtual_time() {
  return Error{kWhyNot};
}

local::Finding look_at_virtual_time() {
  return {"virtual time", false, kWhyNot, "use --env local", false};
}

EnvironmentEntry virtual_environment() {
  return {.name = "virtual",
          .doc = "unmodified programs in virtual time; not on this processor",
          .make = [](const TestPlan& plan) -> std::unique_ptr<Environment> {
            return std::make_unique<local::LocalEnvironment>(
                local::LocalOptions{.nodes = plan.nodes}, Rng(plan.seed));
          },
          .record = [](const TestPlan&, const std::string&,
                       const std::function<void()>&) -> Result<void> { throw UsageError(kWhyNot); },
          .check = [](const TestPlan&) { return try_virtual_time(); }};
}

void control_job_trial() {
  throw UsageError(kWhyNot);
}

namespace virtual_time {

Result<VirtualEnd> run_in_virtual_time(const VirtualRun& /*run*/,
                                       const std::function<bool()>& /*should_stop*/) {
  return Error{kWhyNot};
}

// `faultline run` calls this first.
std::string variables_to_store() {
  throw UsageError("run needs virtual time, and so an x86-64 processor");
}

void pass_streams_through() {}

void search_code_ahead() {}

}  // namespace virtual_time
}  // namespace faultline
