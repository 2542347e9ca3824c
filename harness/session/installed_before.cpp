#include "harness/session/installed_before.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <exception>
#include <string>

#include "harness/core/tools/once.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

Task<bool> leaves_nothing(Environment& environment, Target& target) {
  const Result<void> installed = co_await target.install(environment);
  if (!installed) co_return false;  // the run says why
  for (NodeId node = 0; node < environment.size(); ++node) {
    const ProgramStart look{.host = node, .argv = {"sh", "-c", "test -z \"$(ls -A)\""}};
    const auto looked = co_await run_command(*environment.powers().programs, environment.clock(),
                                             look, 10 * kSecond);
    if (!looked || looked->status != 0) co_return false;
  }
  co_return true;
}

Task<> install(const Parts& parts, bool& all) {
  all = co_await leaves_nothing(*parts.environment, *parts.target);
}

bool install_now(const TestPlan& wanted) {
  TestPlan plan = with_only(wanted, ~options_with(PlanOption::only_virtual));
  plan.environment = "local";
  plan.machines.clear();
  plan.nemeses = {"none"};
  bool all = false;
  try {
    const ScratchFolder folder("install");
    const auto parts = assemble(plan);
    if (!parts || !parts->environment->prepare(folder.path())) return false;
    parts->environment->run(install(*parts, all));
  } catch (const std::exception&) {
    return false;  // as above
  }
  return all;
}

}  // namespace

bool has_installation(const TestPlan& plan) {
  if (!traits_of(plan.environment).runs_programs || has_own_programs(plan)) return false;
  const auto target = find_target(plan.target);
  return target && target->installs && std::getenv("HOME") != nullptr;
}

bool installed_before(const TestPlan& plan) {
  if (!has_installation(plan)) return false;
  const auto target = find_target(plan.target);
  const std::string key = fmt::format("install {} {} {}", target->folder,
                                      fmt::join(plan.settings, " "), fmt::join(plan.versions, ","));
  return once(key, [&] { return std::string(install_now(plan) ? "yes" : "no"); }) == "yes";
}

}  // namespace faultline
