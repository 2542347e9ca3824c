// Completes the options of a folder's target from its description.
#include <algorithm>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "targets/engine/api/api_description.hpp"
#include "targets/engine/folder/folder_target.hpp"

namespace faultline::folder {
namespace {

// With the workload `api`, a client program has the calls as its functions.
FolderOptions fitted_to_api(FolderOptions options) {
  std::shared_ptr<const ApiDescription>& api = options.description.api;
  if (options.workload != kApiWorkload) api.reset();
  if (!api) return options;
  options.needs = {kApiWorkload, {}};
  for (const api::Call& call : api->calls) options.needs.functions.push_back(Symbol::of(call.name));
  if (!api->leader.empty()) options.description.roles.front().leader = api->leader;
  return options;
}

FolderOptions with_stated_timeouts(FolderOptions options) {
  const Timeouts& stated = options.description.timeouts;
  if (const Duration start = stated.start.in(options.settings)) options.start_timeout = start;
  if (const Duration answer = stated.answer.in(options.settings)) {
    options.answer_timeout = answer;
    options.command_timeout = std::max(options.command_timeout, answer + kSecond);
  }
  return options;
}

}  // namespace

FolderOptions completed(FolderOptions options) {
  return with_stated_timeouts(fitted_to_api(std::move(options)));
}

const ClientDescription* client_for(const TargetDescription& description,
                                    const std::string& workload, const Ability& needs) {
  const auto& services = description.services;
  auto found = std::ranges::find(services, workload, &Service::workload);
  if (found == services.end()) {
    found = std::ranges::find_if(services, [&](const Service& service) {
      return std::ranges::all_of(needs.functions, [&](Symbol function) {
        return can(std::span(&service.ability, 1), needs.object, function);
      });
    });
  }
  return found == services.end() ? nullptr : &description.clients[found->client];
}

}  // namespace faultline::folder
