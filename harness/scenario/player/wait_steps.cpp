// The part of the Player that waits for the cluster.
#include <fmt/format.h>

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {

Duration Player::patience_of(const Step& step, Time begin) {
  if (!step.has("within") && !step.has("time")) return patience_;
  const Duration time = time_in(step.get("within", step.get("time")))->draw(rng_);
  return std::max<Duration>(0, begin + time - stage_.now());
}

// Returns the nodes that may lead now. The others may still believe that they do.
NodeSet Player::candidates() const {
  NodeSet nodes = cast_.up();
  for (NodeId node = 0; node < setup_.parts.environment->size(); ++node) {
    if (!cast_.all().contains(node)) nodes.insert(node);
  }
  return nodes;
}

Task<Player::Outcome> Player::await(const Step& step, const Roles& roles, Time begin) {
  const std::string& what = step.fields.front().name;
  const Duration patience = patience_of(step, begin);
  ClusterWait wait{what, roles.empty() ? cast_.up() : roles.begin()->second.front()};
  Outcome outcome;
  knows_leader_ = false;
  if (what == "time") {
    co_await stage_.sleep(patience);
  } else if (what == "log" || what == "snapshot") {
    if (roles.empty()) wait.nodes.clear();
    outcome = co_await await_line(step, wait.nodes, begin);
  } else if (what == "message") {
    outcome = co_await await_messages(step, roles, patience);
  } else if (what == "ready" || what == "caught-up") {
    if (what == "caught-up") wait.other = names_of(cast_.up());
    outcome = co_await await_nodes(step, wait, patience);
  } else if (setup_.parts.target->has_leader()) {
    wait.what = "leader";
    if (roles.empty()) wait.nodes = candidates();
    if (what == "new-leader" && step.get("expect") == Value("fail") && cast_.leader())
      former_ = cast_.leader();
    if (what == "new-leader" && former_)
      wait.other = LeaderMark{node_name(former_->node), former_->term}.value();
    outcome = co_await await_state(step, wait, patience);
    const auto is_up = [this](NodeId node) { return candidates().contains(node); };
    outcome.is_denied = !cast_.has_majority() || std::ranges::none_of(wait.nodes, is_up);
    if (what == "new-leader") former_ = cast_.leader();
  }
  co_return outcome;
}

// Not every target can be asked, and a step beside this one may still start a node.
Task<Player::Outcome> Player::await_nodes(const Step& step, ClusterWait wait, Duration patience) {
  const Time deadline = stage_.now() + patience;
  const std::function<bool()> do_all_run = [&] {
    NodeSet stopped = cast_.with(Harm::down);
    stopped.merge(cast_.with(Harm::paused));
    return !wait.nodes.empty() && std::ranges::find_first_of(stopped, wait.nodes) == stopped.end();
  };
  const bool all_run = co_await stage_.until(do_all_run, patience);
  if (step.has("within")) patience = std::max<Duration>(0, deadline - stage_.now());
  Outcome outcome{false, "a node is down or paused"};
  if (all_run) outcome = co_await await_state(step, wait, patience);
  co_return outcome;
}

// The last look of a wait comes before its end. So the system is blamed only after one more.
Task<Player::Outcome> Player::await_state(const Step& step, ClusterWait wait, Duration patience) {
  Outcome outcome = co_await await_cluster(wait, patience);
  outcome.is_unmet = !outcome.has_happened;
  if (outcome.has_happened || step.get("expect") != Value("ok")) co_return outcome;
  const Outcome last = co_await await_cluster(wait, 0);
  co_return last.has_happened ? last : outcome;
}

// The longer a wait lasts, the less often it asks.
Task<Player::Outcome> Player::await_cluster(ClusterWait wait, Duration patience) {
  const bool is_slow = traits_of(setup_.plan.environment).runs_programs;
  const Duration min_interval = (!is_slow ? 1 : wait.what == "leader" ? 40 : 100) * kMillisecond;
  const bool follows_cast = wait.what == "leader" && wait.nodes == candidates();
  const Time begin = stage_.now();
  Outcome outcome;
  for (Duration waited = 0; waited <= patience; waited = stage_.now() - begin + kMillisecond) {
    wait.patience = std::min(patience - waited, kMaxClusterWait);
    wait.interval = std::clamp(waited / 20, min_interval, kMaxClusterWait);
    co_await stage_.await_nemesis();
    if (follows_cast) wait.nodes = candidates();
    const Op op = invocation(kAwait, wait.value());
    const Op done = co_await stage_.inject(op);
    const ClusterWait result = *ClusterWait::of(done.value);
    if (result.found.is_nothing() && result.patience == 0) break;
    if (result.found.is_nothing()) continue;
    if (const std::optional<Leader> leader = result.leader()) {
      cast_.see_leader(*leader);
      knows_leader_ = true;
    }
    outcome.text = LeaderMark::of(result.found).text();
    co_return outcome;
  }
  const std::string lack = wait.what != "leader"     ? "not " + wait.what + ":"
                           : wait.other.is_nothing() ? "no leader among"
                                                     : "no new leader among";
  outcome = {false,
             fmt::format("{} {} after {} s{}", lack, names_of(wait.nodes), seconds_text(patience),
                         cast_.has_majority() ? "" : "; no node reaches a majority")};
  co_return outcome;
}

// Without a majority nobody is elected, so the last leader keeps its role.
Task<Player::Outcome> Player::await_leader(Duration patience) {
  Outcome outcome;
  if (knows_leader_ || !setup_.parts.target->has_leader()) co_return outcome;
  const bool is_last = !cast_.has_majority() && cast_.leader().has_value();
  if (is_last) patience = 0;
  const ClusterWait wait{"leader", candidates()};
  outcome = co_await await_cluster(wait, patience);
  outcome.has_happened |= is_last;
  co_return outcome;
}

void Player::take_lines() {
  std::ranges::move(setup_.parts.environment->take_log_lines(), std::back_inserter(lines_));
}

// This replaces a line that has ended a wait, since the next wait needs another one.
constexpr std::string_view kTakenLine = "\n";

// Without nodes, a line of any node counts. Snapshots come only after writes, so clients write.
Task<Player::Outcome> Player::await_line(const Step& step, NodeSet nodes, Time begin) {
  const bool is_snapshot = step.has("snapshot");
  const std::string wanted = is_snapshot ? setup_.parts.snapshot_line : plain_text(step.get("log"));
  const Duration patience = patience_of(step, begin);
  begin = stage_.now();
  take_lines();
  Outcome outcome;
  const Value usual = step.get("expect") == Value("fail") ? "now" : "";
  const bool is_fresh = is_snapshot || step.get("since", usual) == Value("now");
  // A node's line must follow the one with another text that has ended an earlier wait.
  auto bounds = awaited_lines_;
  for (std::size_t i = first_line_; i < lines_.size(); ++i) {
    const auto found = bounds.find(lines_[i].node);
    if (found != bounds.end() && found->second.first != wanted && lines_[i].text == kTakenLine)
      found->second.second = i;
  }
  const bool has_order = !step.has("since") && branches_ == 0;
  bool came_early = false;
  for (std::size_t next = is_fresh ? lines_.size() : first_line_;; take_lines()) {
    for (; next < lines_.size(); ++next) {
      LogLine& line = lines_[next];
      if ((!nodes.empty() && !nodes.contains(line.node)) || is_own_line(line.text)) continue;
      if (program_output_in(line.text).find(wanted) == std::string::npos) continue;
      const std::size_t bound = bounds[line.node].second;
      came_early |= has_order && next < bound;
      if (has_order && next < bound) continue;
      line.text = kTakenLine;
      awaited_lines_[line.node] = {wanted, bound};
      cast_.see_event(line.node);
      outcome.text = node_name(line.node);
      co_return outcome;
    }
    const Duration waited = stage_.now() - begin;
    if (waited >= patience) break;
    if (is_snapshot) {
      const NodeSet anywhere;
      const Duration left = step.has("within") ? patience - waited : patience;
      const Outcome written = co_await write(1, anywhere, left);
      if (!written.has_happened && left == patience) co_return written;
    }
    co_await stage_.sleep(kMillisecond + waited / 200);
  }
  outcome = {false,
             fmt::format("no line with '{}' was logged in {} s{}", wanted, seconds_text(patience),
                         came_early ? ", except before that of an earlier wait" : ""),
             !came_early};
  co_return outcome;
}

}  // namespace faultline::scenario
