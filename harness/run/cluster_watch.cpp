#include "harness/run/cluster_watch.hpp"

#include <algorithm>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/image_power.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/interruption.hpp"

namespace faultline {
namespace {

// A scheduler such as Slurm ends a job by sending its signals to all processes, the nodes included.
bool may_be_by_our_signal(const std::string& how) {
  const std::optional<ProgramEnd> end = ProgramEnd::of(how);
  if (!end || !has_seen_signal()) return false;
  const int signal = end->signal != 0 ? end->signal : ProgramEnd::of_shell(end->status).signal;
  return end->is_shutdown() || signal == SIGINT || signal == SIGHUP || signal == SIGKILL;
}

}  // namespace

ClusterWatch::ClusterWatch(Target& target, Environment& environment, Listener listener)
    : target_(target),
      environment_(environment),
      listener_(std::move(listener)),
      nodes_(static_cast<std::size_t>(environment.size())) {}

Task<> ClusterWatch::run(Duration between_questions, Duration interval) {
  Clock& clock = environment_.clock();
  between_questions_ = std::max(between_questions_, between_questions);
  while (!stopped_) {
    // A term that has fallen shows only until the node has heard from the others.
    const bool has_new_node = std::ranges::any_of(
        nodes_, [&](const Node& node) { return clock.now() < node.life.started + 2 * interval; });
    if (has_new_node || clock.now() >= next_question_) {
      next_question_ = clock.now() + (is_healed_ ? 4 : 1) * between_questions_;
      const std::optional<Leader> leader = co_await target_.leader(environment_);
      if (stopped_) co_return;
      if (leader && leader != leader_) listener_.leads(*leader);
      if (leader) leader_ = leader;
    }
    look_at_terms();
    look_for_deaths();
    start_dead_nodes();
    co_await sleep_until(clock, clock.now() + interval);
  }
}

void ClusterWatch::look_for_deaths() {
  LaunchingPower* launching = environment_.powers().launching;
  if (launching == nullptr) return;
  for (NodeId node = 0; node < std::ssize(nodes_); ++node) {
    Node& known = nodes_[static_cast<std::size_t>(node)];
    std::string how = launching->death(node);
    if (how == known.how || may_be_by_our_signal(how)) continue;
    known.how = std::move(how);
    known.life.is_dead = !known.how.empty();
    known.life.changed = environment_.clock().now();
    if (known.life.is_dead) {
      known.life.has_died = true;
      listener_.died(node, known.how);
    } else {
      known.life.started = known.life.changed;  // somebody else has started it
    }
  }
}

void ClusterWatch::see(const Op& completion) {
  const FaultKind* const kind = fault_kind_of(completion.f);
  if (kind == nullptr || !kind->has(FaultKind::starts_nodes)) return;
  for (const NodeId node : nodes_named(completion)) {
    if (node >= std::ssize(nodes_)) continue;
    Life& life = nodes_[static_cast<std::size_t>(node)].life;
    life.started = life.changed = completion.time;
  }
  // If a dead node was started, and ends in the same way at once, that is to be reported again.
  if (std::ranges::any_of(nodes_, [](const Node& node) { return node.life.is_dead; })) {
    look_for_deaths();
  }
}

void ClusterWatch::see_success(Time now) {
  constexpr Duration kShortestElection = 500 * kMillisecond;
  if (now - std::exchange(served_, now) >= kShortestElection) next_question_ = 0;
}

bool ClusterWatch::restarts(NodeId node) const {
  return target_.restarts_nodes() || has_restart_policy(environment_, node);
}

void ClusterWatch::start_dead_nodes() {
  constexpr int kMaxDoublings = 3;
  ProcessPower* processes = environment_.powers().processes;
  if (processes == nullptr) return;
  const Time now = environment_.clock().now();
  for (NodeId node = 0; node < std::ssize(nodes_); ++node) {
    Node& known = nodes_[static_cast<std::size_t>(node)];
    Life& life = known.life;
    if (!life.is_dead || known.is_given_up || (!is_healed_ && !restarts(node))) continue;
    // Each try costs a start, so there are fewer of them where the target expects none.
    const int doublings = restarts(node) ? 0 : std::min(life.late_starts, kMaxDoublings);
    if (now < life.changed + (kSecond << doublings)) continue;
    if (!processes->start(node)) continue;
    known.how.clear();  // if it ends in the same way at once, that is reported again
    life = {false, true, now, now, life.late_starts + (is_healed_ ? 1 : 0)};
    listener_.restarted(node);
  }
}

// A node may report a term just before it has stored it, and lose it in a power failure. So a term
// counts only once the node has kept it for a while. Answers to questions that overlap may arrive
// in any order, so they are not compared.
void ClusterWatch::look_at_terms() {
  constexpr Duration kTimeToStore = 200 * kMillisecond;
  for (const ReportedTerm& now : target_.take_terms()) {
    Node& node = nodes_[static_cast<std::size_t>(now.node)];
    if (node.durable && now.term < node.durable->term && now.asked >= node.confirmed) {
      listener_.term_fell({node_name(now.node), static_cast<std::int64_t>(node.durable->term),
                           static_cast<std::int64_t>(now.term), node.durable->answered});
      node.durable.reset();
    }
    if (!node.latest || now.term < node.latest->term) {
      node.latest = now;
    } else if (now.asked >= node.latest->answered + kTimeToStore) {
      if (!node.durable || node.latest->term > node.durable->term) {
        node.durable = node.latest;
        node.confirmed = now.answered;
      }
      node.latest = now;
    }
  }
}

}  // namespace faultline
