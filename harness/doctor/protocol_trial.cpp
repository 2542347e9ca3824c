#include "harness/doctor/protocol_trial.hpp"

#include <algorithm>
#include <set>

#include "harness/core/protocol/message_power.hpp"
#include "harness/core/protocol/rules.hpp"
#include "harness/doctor/api_trial.hpp"
#include "harness/doctor/diagnosis.hpp"
#include "harness/run/last_marks.hpp"
#include "harness/session/look_out.hpp"
#include "targets/engine/early_death.hpp"

namespace faultline::doctor {
namespace {

Grudge isolation_of(NodeId node, int nodes) {
  Grudge links;
  for (NodeId other = 0; other < nodes; ++other) {
    if (other != node) links.insert(links.end(), {{node, other}, {other, node}});
  }
  return links;
}

// The messages show a leader even if the nodes that can be asked disagree.
Task<std::optional<NodeId>> await_shown_leader(const ProtocolTrial& trial, MessagePower& messages,
                                               std::optional<NodeId> old) {
  Clock& clock = trial.parts.environment->clock();
  for (const Time deadline = clock.now() + trial.patience; clock.now() < deadline;) {
    const std::optional<Leader> leader = messages.shown_leader();
    if (leader && leader->node != old) co_return leader->node;
    co_await sleep_until(clock, clock.now() + kRetryInterval);
  }
  co_return std::nullopt;
}

// A follower misses some entries, and comes back just as the leader is cut off. So it is refused
// votes, and refuses entries. The old leader takes further entries, which must be replaced.
Task<> provoke_refusals(const ProtocolTrial& trial, MessagePower& messages) {
  constexpr Duration kCalm = 3 * kSecond;  // Most election timeouts are shorter.
  Environment& environment = *trial.parts.environment;
  NetworkPower* const network = environment.powers().network;
  Clock& clock = environment.clock();
  const int nodes = trial.plan.nodes;
  const std::optional<NodeId> old = co_await await_shown_leader(trial, messages, std::nullopt);
  if (!old || network == nullptr) co_return;
  co_await trial.clients.send_samples(*old);
  network->cut(isolation_of((*old + 1) % nodes, nodes));
  co_await trial.clients.send_samples(*old);
  co_await sleep_until(clock, clock.now() + kCalm);
  network->cut(isolation_of(*old, nodes));
  co_await trial.clients.send_samples(*old);
  const std::optional<NodeId> next = co_await await_shown_leader(trial, messages, old);
  if (next) co_await trial.clients.send_samples(*next);
  co_await sleep_until(clock, clock.now() + kCalm);
  network->heal();
  co_await sleep_until(clock, clock.now() + kCalm);
}

// The trial has no history, so this drops what its earlier steps may excuse.
void drop_excused(const ProtocolTrial& trial, ProtocolReport& report) {
  const bool has_changed_members =
      !trial.entry.folder.empty() &&
      trial.parts.target->membership(*trial.parts.environment) != nullptr;
  std::set<std::string> dropped;
  std::erase_if(report.breaches, [&](const RuleBreach& breach) {
    const bool needs_members = breach.caveat == RuleBreach::Caveat::voters ||
                               rule::named(breach.rule)->has(ProtocolRule::needs_memory);
    const bool is_excused =
        !report.tally.wiping_faults.empty() || (has_changed_members && needs_members);
    if (is_excused) dropped.insert(breach.rule);
    return is_excused;
  });
  if (dropped.empty()) return;
  report.tally.gaps.push_back({{dropped.begin(), dropped.end()},
                               "they seem broken, but a wipe or a change of the members in this "
                               "trial may be the cause"});
}

}  // namespace

Task<std::vector<local::Finding>> try_protocol(ProtocolTrial trial) {
  Environment& environment = *trial.parts.environment;
  auto* const messages = dynamic_cast<MessagePower*>(environment.powers().processes);
  if (messages == nullptr || !messages->interim_report()) co_return std::vector<local::Finding>();
  const bool is_named = trial.entry.protocol != nullptr;
  if (is_named && trial.plan.nodes >= 3 && !trial.entry.survival.excludes(kMinorityDown) &&
      !early_death(environment, trial.entry.name) && missing_in(trial.earlier).empty())
    co_await provoke_refusals(trial, *messages);
  ProtocolReport report = messages->protocol_report().value();
  if (!is_named) co_return protocol_suggestions(report.tally);
  drop_excused(trial, report);
  const Report verdict = judge_marks(trial.plan, {}, marks_of(report), 0).value();
  std::vector<local::Finding> findings = protocol_findings(report.tally, verdict);
  // The known bugs of a bundled target are no reason not to test it.
  for (local::Finding& one : findings)
    one.needed &= one.name != kRulesStep || !is_bundled(trial.entry);
  co_return findings;
}

}  // namespace faultline::doctor
