// Instead of virtual_recording.cpp where the processor is none of x86-64's: --env virtual says so.
#include <memory>

#include "harness/environments/local/local_environment.hpp"
#include "harness/session/virtual_recording.hpp"

namespace faultline {
namespace {

constexpr const char* kWhyNot = "--env virtual needs an x86-64 processor; --env local does not";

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
                       const std::function<void()>&) -> Result<void> { return Error{kWhyNot}; }};
}

}  // namespace faultline
