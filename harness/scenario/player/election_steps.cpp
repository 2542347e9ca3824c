// The part of the Player that steers elections by dropping some messages: `stand` and `elect`.
#include <fmt/format.h>

#include <algorithm>

#include "harness/core/election_time.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/message_rules.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {
namespace {

constexpr std::string_view kBindingKinds = "vote prepare";

std::string text_of_defeat(NodeId node, bool has_stood, Duration waited) {
  return fmt::format("{} {} in {} s", node_name(node),
                     has_stood ? "stood for election, but did not win"
                               : "got no request for a vote through to another node",
                     seconds_text(waited / kMillisecond * kMillisecond));
}

}  // namespace

// The others refuse a pre-vote while they hear from a leader. So `stand` goes on to silence the
// leader, but only for a few elections, since a node with a stale log is refused anyway.
Task<Player::Outcome> Player::steer_election(const Step& step, const Roles& roles, Time begin) {
  const NodeSet favourites = roles.at("nodes").front();
  Outcome outcome{false, "it names more than one node"};
  if (favourites.size() != 1) co_return outcome;
  const NodeId node = *favourites.begin();
  const bool must_win = step.verb == Verb::elect;
  const Time deadline = stage_.now() + patience_of(step, begin);
  knows_leader_ = false;
  co_await await_leader(0);
  const std::optional<Leader> before = cast_.leader();
  if (knows_leader_ && before && before->node == node) {
    outcome = {must_win, node_name(node) + " leads already"};
    co_return outcome;
  }
  co_await stage_.await_nemesis();
  if (before && cast_.up().contains(before->node)) former_ = before;
  take_messages();
  needs_.counts_messages = true;
  forget_events();
  const Time start = stage_.now();
  std::vector<MessageRule> rules = election_rules(node, cast_.all(), must_win);
  const std::vector<MessageRule> none;
  co_await change_election_rules(none, rules);
  MessageLog::Watch votes =
      messages_.open({words_of(kBindingKinds), {node}}, MessageLog::Since::now);
  Task<Outcome> wait =
      must_win ? await_election(node, deadline) : await_request(node, kCandidateKinds, deadline);
  outcome = co_await std::move(wait);
  const bool has_asked = messages_.take(votes).has_value();
  messages_.close(votes, false);
  if (!must_win && outcome.has_happened && !has_asked && should_get_to_vote(step, node)) {
    const Duration election = election_time(traits_of(setup_.plan.environment).runs_programs, 0);
    const Duration patience = 5 * std::max(election, stage_.now() - start);
    const bool insists = step.has("until") || step.get("expect") == Value("fail");
    const std::vector<MessageRule> old =
        std::exchange(rules, election_rules(node, cast_.all(), true));
    co_await change_election_rules(old, rules);
    const Outcome asked = co_await await_request(
        node, kBindingKinds, insists ? deadline : std::min(deadline, stage_.now() + patience));
    if (!asked.has_happened)
      outcome = {!insists, node_name(node) + " stands, but gets no further than pre-votes",
                 insists};
  }
  co_await change_election_rules(rules, none);
  cast_.see_event(node);
  co_return outcome;
}

// A scenario with a limit may mean that a pre-vote does not disturb the leader. And the step cannot
// get further if the scenario itself keeps the pre-votes from a majority.
bool Player::should_get_to_vote(const Step& step, NodeId node) const {
  if (step.has("until")) return step.get("until") == Value("vote");
  if (step.get("expect") == Value("fail")) return true;
  MessageFilter filter;
  filter.set_rules(cast_.rules().lasting);
  const auto passes = [&](const char* kind, NodeId from, NodeId to) {
    return filter.decide(std::vector<std::string>{kind}, from, to) == MessageFilter::Action::pass;
  };
  const auto may_consent = [&](NodeId other) {
    return other == node ||
           (passes("pre-vote", node, other) && passes("pre-vote-reply", other, node));
  };
  const NodeSet voters = without(cast_.all(), cast_.with(Harm::removed));
  return !needs_.has_limits &&
         2 * std::ranges::count_if(cast_.up(), may_consent) > std::ssize(voters);
}

// The rules in force are read anew each time, since a step beside this one may change them.
Task<> Player::change_election_rules(std::vector<MessageRule> old, std::vector<MessageRule> fresh) {
  co_await stage_.await_nemesis();
  RuleList list = cast_.rules();
  for (const MessageRule& rule : old) {
    const auto found = std::ranges::find(list.temporary, rule);
    if (found != list.temporary.end()) list.temporary.erase(found);
  }
  list.temporary.insert(list.temporary.end(), fresh.begin(), fresh.end());
  cast_.set_temporary_rules(list.temporary);
  const Op op = list.op();
  co_await stage_.inject(op);
  take_messages();
}

Task<Player::Outcome> Player::await_request(NodeId node, std::string_view kinds, Time deadline) {
  MessageLog::Watch requests = messages_.open({words_of(kinds), {node}}, MessageLog::Since::now);
  const Time begin = stage_.now();
  Outcome outcome{false};
  while (!outcome.has_happened && stage_.now() < deadline) {
    co_await await_next_count(begin, deadline);
    take_messages();
    outcome.has_happened = messages_.take(requests).has_value();
  }
  messages_.close(requests, false);
  outcome.is_unmet = !outcome.has_happened;
  outcome.text = outcome.has_happened ? node_name(node) + " stands for election"
                                      : text_of_defeat(node, false, stage_.now() - begin);
  co_return outcome;
}

// A deposed leader may still send heartbeats. So a node that has not stood since the step began
// counts as elected only if the target confirms that.
Task<Player::Outcome> Player::await_election(NodeId node, Time deadline) {
  const bool can_ask = setup_.parts.target->has_leader();
  const ClusterWait victory{"leader", {node}};
  MessageLog::Watch requests =
      messages_.open({words_of(kCandidateKinds), {node}}, MessageLog::Since::now);
  MessageLog::Watch orders =
      messages_.open({words_of(kLeaderKinds), {node}}, MessageLog::Since::now);
  const auto takes_any = [this](MessageLog::Watch& watch) {
    const std::size_t before = watch.taken.size();
    while (messages_.take(watch)) continue;
    return watch.taken.size() > before;
  };
  const Time begin = stage_.now();
  bool has_stood = false;
  bool has_won = false;
  for (;; take_messages()) {
    has_stood |= takes_any(requests);
    if (takes_any(orders)) {
      has_won = has_stood || !can_ask;
      if (has_won && can_ask) cast_.see_leader(node);
      if (has_won && !(can_ask && needs_.follows_leaders)) break;
      const Outcome confirmed = co_await await_cluster(victory, 0);  // This learns the term, too.
      has_won |= confirmed.has_happened;
    }
    if (has_won || stage_.now() >= deadline) break;
    co_await await_next_count(begin, deadline);
  }
  messages_.close(requests, false);
  messages_.close(orders, false);
  Outcome outcome{true, node_name(node) + " leads"};
  if (!has_won) outcome = {false, text_of_defeat(node, has_stood, stage_.now() - begin), true};
  outcome.is_denied = has_stood;
  co_return outcome;
}

}  // namespace faultline::scenario
