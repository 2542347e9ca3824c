#include "targets/engine/folder/leadership.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/tools/all_of.hpp"
#include "targets/engine/folder/members.hpp"

namespace faultline::folder {
namespace {

// Returns how long an answer is reused. A command costs a process on each node.
Duration interval_of(const Question& question) {
  if (!question.run.empty()) return kSecond;
  return question.client.empty() ? 0 : 200 * kMillisecond;
}

}  // namespace

Task<std::optional<Leader>> Leadership::leader() {
  const Time now = asked_.environment->clock().now();
  if (now < valid_until_) co_return leader_;
  std::vector<Task<Answer>> questions;
  for (NodeId node = 0; node < asked_.environment->size(); ++node) {
    valid_until_ = std::max(valid_until_, now + interval_of(asked_.places->role_of(node).leader));
    questions.push_back(ask(node, now));
  }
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
    votes[asked_.places->role_of(node).name].push_back(answer.one);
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
  if (named.starts_with('[')) {
    result.several = nodes_in(named, addresses).value_or(std::vector<NodeId>());
  } else if (const std::optional<NodeId> found = node_in(named, node, addresses)) {
    result.one = Leader(*found, term);
  }
  if (result.one && result.one->node == node) {
    claims_.emplace(node, round);
  } else {
    claims_.erase(node);
  }
  if (!result.one && result.several.empty()) {
    why_no_leader_ =
        fmt::format("{}: expected the name or address of a node, or true{}", told_by(node, *answer),
                    question.json.empty() ? "" : " at " + question.json);
  }
  co_return result;
}

}  // namespace faultline::folder
