#include "targets/engine/folder/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/core/tools/all_of.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::folder {
namespace {

using Nodes = std::vector<NodeId>;
using VotersAndLearners = std::pair<Nodes, Nodes>;

// These may stand between the nodes of an answer.
constexpr const char* kBetweenNodes = " \t\r\n,[]\"";

// Go, for example, writes an empty list as null.
bool is_empty_list(const std::string& answer) {
  const std::size_t first = answer.find_first_not_of(kBetweenNodes);
  if (first == std::string::npos) return true;
  return answer.substr(first, answer.find_last_not_of(kBetweenNodes) + 1 - first) == "null";
}

bool is_listed_by_all(const std::vector<Result<VotersAndLearners>>& lists, NodeId node) {
  return std::ranges::all_of(lists, [node](const Result<VotersAndLearners>& list) {
    return !list ||
           std::ranges::count(list->first, node) + std::ranges::count(list->second, node) > 0;
  });
}

// Of a question by HTTP: a node that is paused or cut off keeps everybody waiting.
constexpr Duration kPatience = kSecond;

class CommandedMembers final : public MembershipPower {
 public:
  CommandedMembers(const Members& members, Asked asked) : members_(members), asked_(asked) {}

  bool can(Change change) const override { return !command_for(change).empty(); }

  // Returns the list that most nodes give, since one that is cut off may not know better. A node
  // that was removed may never learn of that, so it counts less if another one leaves it out.
  Task<std::optional<Membership>> members() override {
    std::vector<Task<Result<VotersAndLearners>>> questions;
    for (NodeId node = 0; node < asked_.environment->size(); ++node) {
      questions.push_back(members_at(node));
    }
    const std::vector<Result<VotersAndLearners>> said = co_await all_of(std::move(questions));
    std::map<VotersAndLearners, int> votes;
    answering_.clear();
    const auto size = static_cast<int>(said.size());
    for (NodeId node = 0; node < size; ++node) {
      const Result<VotersAndLearners>& list = said[static_cast<std::size_t>(node)];
      if (!list) continue;
      votes[*list] += is_listed_by_all(said, node) ? size : 1;
      answering_.push_back(node);
    }
    if (votes.empty()) {
      why_no_members_ = said.front().error().message;
      co_return std::nullopt;
    }
    const auto most = std::ranges::max_element(votes, {}, &decltype(votes)::value_type::second);
    Membership found{most->first.first, most->first.second};
    for (const NodeId learner : unlisted_learners_) {
      std::erase(found.voters, learner);
      found.learners.push_back(learner);
    }
    co_return found;
  }

  std::string why_no_members() const override { return why_no_members_; }

  Task<Result<void>> change(Change change, NodeId member) override {
    const NodeId host = host_for(member);
    return run_once(asked_.places->fill(command_for(change), host, member), host, change, member);
  }

  // The command runs on that node, which also comes first in each list of nodes. A command without
  // the member's address may look it up in such a list, so the member then keeps its position.
  Task<Result<void>> change_through(NodeId asked, Change wanted, NodeId member) override {
    const Command& command = command_for(wanted);
    const NodeId fixed = uses_placeholder(command, "member_address") ? kClients : member;
    return run_once(asked_.places->with_first(asked, fixed).fill(command, asked, member), asked,
                    wanted, member);
  }

 private:
  // A command that fails may have done it, so it is given once.
  Task<Result<void>> run_once(std::vector<std::string> argv, NodeId host, Change change,
                              NodeId member) {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    if (argv.empty()) {
      done = Error{"there is no command for it"};
      co_return done;
    }
    const auto said = co_await run_on_node(asked_, std::move(argv), host);
    if (!said) done = said.error();
    if (change == Change::add_voter || (said && change != Change::lead))
      std::erase(unlisted_learners_, member);
    if (said && change == Change::add_learner && members_.learners.empty())
      unlisted_learners_.push_back(member);
    co_return done;
  }

  const Command& command_for(Change change) const {
    static const Command kNone;
    switch (change) {
      case Change::add_voter: return members_.add;
      case Change::remove: return members_.remove;
      case Change::lead: return members_.lead;
      case Change::add_learner: return members_.add_learner;
    }
    return kNone;
  }

  // The list of the members may or may not have the learners.
  Task<Result<VotersAndLearners>> members_at(NodeId node) const {
    const Result<Nodes> listed = co_await listed_by(node, members_.list, false);
    if (!listed) co_return listed.error();
    VotersAndLearners found{*listed, {}};
    if (members_.learners.empty()) co_return found;
    const Result<Nodes> learners = co_await listed_by(node, members_.learners, true);
    if (!learners) co_return learners.error();
    found.second = *learners;
    for (const NodeId learner : found.second) std::erase(found.first, learner);
    co_return found;
  }

  Task<Result<Nodes>> listed_by(NodeId node, const Question& question, bool may_be_empty) const {
    Asked asked = asked_;
    if (!question.http.empty()) asked.timeout = std::min(asked.timeout, kPatience);
    const auto answer = co_await ask_node(asked, question, node);
    if (!answer) co_return answer.error();
    const std::string& pointer = question.json;
    const auto part = part_of_answer(*answer, pointer);
    auto nodes =
        part ? nodes_in(*part, addresses_of(*asked_.environment), asked_.places->first_number())
             : std::nullopt;
    if (part && may_be_empty && is_empty_list(*part)) nodes.emplace();
    Result<Nodes> listed;
    if (nodes) {
      listed = std::move(*nodes);
    } else {
      listed = Error{fmt::format("{}: expected names or addresses of nodes{}",
                                 told_by(node, *answer), pointer.empty() ? "" : " at " + pointer)};
    }
    co_return listed;
  }

  // Where a command about it runs: on another node that answered last time, and each time on the
  // next of them, since who answers may still refuse.
  NodeId host_for(NodeId member) {
    Nodes hosts = answering_;
    std::erase(hosts, member);
    for (NodeId node = 0; hosts.empty() && node < asked_.environment->size(); ++node) {
      if (node != member) hosts.push_back(node);
    }
    return hosts.empty() ? member : hosts[next_++ % hosts.size()];
  }

  const Members& members_;
  const Asked asked_;
  Nodes answering_;  // when they were asked last
  Nodes unlisted_learners_;  // These were made learners, and the target has no list that says so.
  std::string why_no_members_;
  std::size_t next_ = 0;
};

}  // namespace

std::optional<std::vector<NodeId>> nodes_in(const std::string& answer,
                                            const std::vector<std::string>& addresses,
                                            std::optional<int> first_number) {
  std::vector<NodeId> nodes;
  for (std::size_t at = answer.find_first_not_of(kBetweenNodes); at != std::string::npos;) {
    const std::size_t end = std::min(answer.find_first_of(kBetweenNodes, at), answer.size());
    const auto node = node_in(answer.substr(at, end - at), kClients, addresses, first_number);
    if (!node || *node == kClients) return std::nullopt;
    if (std::ranges::count(nodes, *node) == 0) nodes.push_back(*node);
    at = answer.find_first_not_of(kBetweenNodes, end);
  }
  if (nodes.empty()) return std::nullopt;
  std::ranges::sort(nodes);
  return nodes;
}

std::unique_ptr<MembershipPower> make_members(const Members& members, Asked asked) {
  return std::make_unique<CommandedMembers>(members, asked);
}

}  // namespace faultline::folder
