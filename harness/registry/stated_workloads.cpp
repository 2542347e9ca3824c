#include "harness/registry/stated_workloads.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "harness/models/own_checker.hpp"
#include "harness/run/controller.hpp"
#include "targets/engine/folder/program_checker.hpp"
#include "workloads/commands.hpp"
#include "workloads/stated.hpp"

namespace faultline {
namespace {

using Words = std::vector<std::string>;

OwnWorkload workload_of(const folder::StatedDescription& stated, const FillCommand& fill) {
  const auto make = [stated, fill](const TestPlan& plan) -> Result<std::unique_ptr<Workload>> {
    StatedWorkload workload{stated.name, stated.table};
    const bool has_model = !stated.model.empty();
    workload.make_checker = [name = stated.name, has_model,
                             command = fill(has_model ? stated.model : stated.check, plan)] {
      if (!has_model) return make_program_checker(name, command);
      return make_own_checker(std::make_shared<OwnModel>(name, lines_of_program(command)), {});
    };
    if (!stated.run.empty()) {
      Words words = fill(stated.run, plan);
      words.insert(words.begin(), {"env", fmt::format("FAULTLINE_SEED={}", plan.seed)});
      workload.listed = [words = std::move(words)] { return operations_from_program(words); };
    }
    return make_stated_workload(std::move(workload));
  };
  return {stated.name, make};
}

OwnWorkload commands_of(const folder::StatedDescription& stated) {
  const auto make = [name = stated.name, functions = stated.table.functions()](
                        const TestPlan& plan) -> Result<std::unique_ptr<Workload>> {
    return make_commands_workload(
        {name, functions, plan.concurrency, 2 * plan.recovery_bound, plan.seed},
        rng_for(plan, "commands"));
  };
  return {stated.name, make};
}

}  // namespace

std::vector<OwnWorkload> stated_workloads(const folder::TargetDescription& description,
                                          const FillCommand& fill) {
  std::vector<OwnWorkload> all;
  for (const folder::StatedDescription& stated : description.stated) {
    all.push_back(stated.commands.empty() ? workload_of(stated, fill) : commands_of(stated));
  }
  return all;
}

}  // namespace faultline
