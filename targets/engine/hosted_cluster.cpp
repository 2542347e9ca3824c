#include "targets/engine/hosted_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "targets/engine/early_death.hpp"
#include "targets/engine/readiness_by.hpp"

namespace faultline {
namespace {

constexpr Duration kPollInterval = 10 * kMillisecond;

Task<std::vector<std::optional<NodeStatus>>> statuses_of(Environment& environment) {
  return environment.powers().hosting->statuses(environment.size());
}

}  // namespace

Task<std::optional<Leader>> hosted_leader(Environment& environment) {
  if (environment.powers().hosting == nullptr) co_return std::nullopt;
  const auto statuses = co_await statuses_of(environment);
  std::optional<Leader> leader;
  for (NodeId node = 0; node < environment.size(); ++node) {
    const std::optional<NodeStatus>& status = statuses[static_cast<std::size_t>(node)];
    if (!status || !status->leader || (leader && status->term <= leader->term)) continue;
    leader = Leader(node, status->term);
  }
  co_return leader;
}

Task<bool> has_hosted_leader(Environment& environment) {
  const std::optional<Leader> leader = co_await hosted_leader(environment);
  co_return leader.has_value();
}

std::unique_ptr<ReadinessPower> hosted_readiness(Environment& environment, Duration start_timeout) {
  const Powers powers = environment.powers();
  if (powers.hosting == nullptr || powers.launching == nullptr) return nullptr;
  return readiness_by([powers](NodeId node) { return why_silent(*powers.hosting, node); },
                      start_timeout);
}

Task<std::string> why_silent(HostingPower& hosting, NodeId node) {
  const std::optional<NodeStatus> status = co_await hosting.status(node);
  co_return status ? "" : "it does not answer";
}

Task<bool> all_hosted_answer(Environment& environment) {
  const auto statuses = co_await statuses_of(environment);
  co_return std::ranges::all_of(statuses, [](const auto& status) { return status.has_value(); });
}

Task<Result<void>> start_hosted(Environment& environment, std::string name, HostedProgram program,
                                Readiness readiness, Duration timeout) {
  HostingPower* hosting = environment.powers().hosting;
  if (hosting == nullptr) {
    co_return Error{name + ": this environment cannot host built-in nodes"};
  }
  Result<void> installed = hosting->install(std::move(program));
  if (!installed) co_return installed;

  Clock& clock = environment.clock();
  const Time deadline = clock.now() + timeout;
  for (;;) {
    const bool ready = co_await readiness.reached(environment);
    if (ready) break;
    if (const auto died = early_death(environment, name)) co_return *died;
    if (clock.now() >= deadline) {
      co_return Error{fmt::format("{}: {} among {} nodes within {} s", name, readiness.missing,
                                  environment.size(), to_seconds(timeout))};
    }
    co_await sleep_until(clock, clock.now() + kPollInterval);
  }
  Result<void> up;  // named: g++ 12 takes the temporary for uninitialized
  co_return up;
}

}  // namespace faultline
