#include "targets/engine/folder/leadership.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/tools/all_of.hpp"
#include "targets/engine/folder/members.hpp"

namespace faultline::folder {
namespace {

// Returns how long an answer is reused. A command costs a process on each node. An answer that the
// messages confirm is reused only briefly, so that the nodes' terms are still sampled.
Duration interval_of(const Question& question, bool is_confirmed) {
  if (!question.run.empty()) return kSecond;
  return question.client.empty() && !is_confirmed ? 0 : 200 * kMillisecond;
}

}  // namespace

Leadership::Leadership(Asked asked, bool reads_protocol)
    : asked_(asked),
      messages_(reads_protocol ? dynamic_cast<MessagePower*>(asked.environment->powers().processes)
                               : nullptr) {}

Task<std::optional<Leader>> Leadership::leader() {
  const Time now = asked_.environment->clock().now();
  const std::optional<Leader> shown =
      messages_ != nullptr ? messages_->shown_leader() : std::nullopt;
  const bool is_confirmed = shown && leader_ && shown->node == leader_->node;
  const bool is_news = std::exchange(shown_, shown) != shown && shown;
  Duration interval = 0;
  bool can_ask = false;
  for (NodeId node = 0; node < asked_.environment->size(); ++node) {
    const Question& question = asked_.places->role_of(node).leader;
    interval = std::max(interval, interval_of(question, is_confirmed));
    can_ask |= !question.empty();
  }
  if (!can_ask) {
    why_no_leader_ = "no node has sent the messages of a leader";
    co_return asked_.environment->size() == 1 ? Leader(0) : shown;
  }
  if (!is_news && asked_at_ && now < *asked_at_ + interval) co_return leader_;
  asked_at_ = now;
  std::vector<Task<Answer>> questions;
  for (NodeId node = 0; node < asked_.environment->size(); ++node)
    questions.push_back(ask(node, now));
  why_no_leader_.clear();
  const std::vector<Answer> answers = co_await all_of(std::move(questions));
  leader_ = combine(answers);
  if (!leader_ && why_no_leader_.empty()) why_no_leader_ = "the nodes name different leaders";
  co_return leader_;
}

Task<> Leadership::await_leader(Time deadline) {
  constexpr Duration kInterval = 40 * kMillisecond;
  Clock& clock = asked_.environment->clock();
  while (clock.now() < deadline) {
    const std::optional<Leader> elected = co_await leader();
    if (elected) break;
    co_await sleep_until(clock, clock.now() + kInterval);
  }
}

// The nodes of each role vote on one leader, and every node that a list names leads some part.
std::optional<Leader> Leadership::combine(const std::vector<Answer>& answers) const {
  std::map<std::string, std::vector<std::optional<Leader>>> votes;
  std::set<NodeId> leaders;
  for (NodeId node = 0; node < std::ssize(answers); ++node) {
    const Answer& answer = answers[static_cast<std::size_t>(node)];
    // A number may be the code of a role. The node that it seems to name then names no leader.
    const Answer& named = answers[static_cast<std::size_t>(answer.one ? answer.one->node : node)];
    const bool is_denied = answer.is_number && named.is_number && !named.one;
    votes[asked_.places->role_of(node).name].push_back(is_denied ? std::nullopt : answer.one);
    leaders.insert(answer.several.begin(), answer.several.end());
  }
  std::optional<Leader> result;
  for (const auto& [role, said] : votes) {
    const std::optional<Leader> elected = leader_of(said, claims_);
    if (elected) leaders.insert(elected->node);
    if (!result) result = elected;
  }
  if (leaders.empty()) return std::nullopt;
  if (!result) result = Leader(*leaders.begin());
  leaders.erase(result->node);
  result->others.assign(leaders.begin(), leaders.end());
  return result;
}

Task<Leadership::Answer> Leadership::ask(NodeId node, Time round) {
  Answer result;
  const Question& question = asked_.places->role_of(node).leader;
  if (question.empty()) co_return result;
  Asked asked = asked_;
  if (question.http.empty()) asked.timeout = kSecond;
  const Clock& clock = asked.environment->clock();
  const Time begin = clock.now();
  const auto answer = co_await ask_node(asked, question, node);
  if (!answer) {
    why_no_leader_ = answer.error().message;
    co_return result;
  }
  const std::optional<std::uint64_t> term = number_in(*answer, question.number);
  // A node that is starting may say 0 until it has read its term.
  if (term > 0U) terms_.push_back({node, *term, begin, clock.now()});
  const std::string named = part_of_answer(*answer, question.json).value_or("");
  const std::vector<std::string> addresses = addresses_of(*asked.environment);
  const int first = asked.places->first_number();
  result.is_number = !named.empty() && named.find_first_not_of("-0123456789") == std::string::npos;
  if (!question.of_leader.empty()) {
    if (named == question.of_leader) result.one = Leader(node, term);
  } else if (named.starts_with('[')) {
    result.several = nodes_in(named, addresses, first).value_or(std::vector<NodeId>());
  } else if (const std::optional<NodeId> found = node_in(named, node, addresses, first)) {
    result.one = Leader(*found, term);
  }
  if (result.one && result.one->node == node) {
    claims_.emplace(node, round);
  } else {
    claims_.erase(node);
  }
  if (!result.one && result.several.empty()) {
    why_no_leader_ =
        fmt::format("{}: expected {}{}{}", told_by(node, *answer),
                    question.of_leader.empty() ? "the name, number or address of a node, or true"
                                               : question.of_leader,
                    question.json.empty() ? "" : " at " + question.json,
                    named.empty() || !question.of_leader.empty()
                        ? ""
                        : R"(; if that is a role, give the leader's in "is")");
  }
  co_return result;
}

}  // namespace faultline::folder
