#include "targets/engine/folder/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/core/tools/all_of.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::folder {
namespace {

using Nodes = std::vector<NodeId>;

// Of a question by HTTP: a node that is paused or cut off keeps everybody waiting.
constexpr Duration kPatience = kSecond;

class CommandedMembers final : public MembershipPower {
 public:
  CommandedMembers(const Members& members, Asked asked) : members_(members), asked_(asked) {}

  bool can(Change change) const override { return !command_for(change).empty(); }

  // As most of the nodes have it that answer: one that is cut off may not know better.
  Task<std::optional<Membership>> members() override {
    std::vector<Task<Result<Nodes>>> questions;
    for (NodeId node = 0; node < asked_.environment->size(); ++node) {
      questions.push_back(listed_by(node));
    }
    const std::vector<Result<Nodes>> said = co_await all_of(std::move(questions));
    std::map<Nodes, int> votes;
    answering_.clear();
    for (NodeId node = 0; node < asked_.environment->size(); ++node) {
      const Result<Nodes>& list = said[static_cast<std::size_t>(node)];
      if (!list) continue;
      ++votes[*list];
      answering_.push_back(node);
    }
    if (votes.empty()) {
      why_no_members_ = said.front().error().message;
      co_return std::nullopt;
    }
    const auto most = std::ranges::max_element(votes, {}, &std::pair<const Nodes, int>::second);
    co_return Membership{most->first, {}};
  }

  std::string why_no_members() const override { return why_no_members_; }

  Task<Result<void>> change(Change change, NodeId member) override {
    const NodeId host = host_for(member);
    return run_once(asked_.places->fill(command_for(change), host, member), host);
  }

  // The command runs on that node, which also comes first in each list of nodes. A command without
  // the member's address may look it up in such a list, so the member then keeps its position.
  Task<Result<void>> change_through(NodeId asked, Change wanted, NodeId member) override {
    const Command& command = command_for(wanted);
    const NodeId fixed = uses_placeholder(command, "member_address") ? kClients : member;
    return run_once(asked_.places->with_first(asked, fixed).fill(command, asked, member), asked);
  }

 private:
  // A command that fails may have done it, so it is given once.
  Task<Result<void>> run_once(std::vector<std::string> argv, NodeId host) const {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    if (argv.empty()) {
      done = Error{"there is no command for it"};
      co_return done;
    }
    const auto said = co_await run_on_node(asked_, std::move(argv), host);
    if (!said) done = said.error();
    co_return done;
  }

  const Command& command_for(Change change) const {
    static const Command kNone;
    switch (change) {
      case Change::add_voter: return members_.add;
      case Change::remove: return members_.remove;
      case Change::lead: return members_.lead;
      case Change::add_learner: break;
    }
    return kNone;
  }

  Task<Result<Nodes>> listed_by(NodeId node) const {
    Asked asked = asked_;
    if (!members_.list.http.empty()) asked.timeout = std::min(asked.timeout, kPatience);
    const auto answer = co_await ask_node(asked, members_.list, node);
    if (!answer) co_return answer.error();
    const std::string& pointer = members_.list.json;
    const auto part = part_of_answer(*answer, pointer);
    auto nodes = part ? nodes_in(*part, addresses_of(*asked_.environment)) : std::nullopt;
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
  std::string why_no_members_;
  std::size_t next_ = 0;
};

}  // namespace

std::optional<std::vector<NodeId>> nodes_in(const std::string& answer,
                                            const std::vector<std::string>& addresses) {
  std::vector<NodeId> nodes;
  constexpr const char* kBetween = " \t\r\n,[]\"";
  for (std::size_t at = answer.find_first_not_of(kBetween); at != std::string::npos;) {
    const std::size_t end = std::min(answer.find_first_of(kBetween, at), answer.size());
    const auto node = node_in(answer.substr(at, end - at), kClients, addresses);
    if (!node || *node == kClients) return std::nullopt;
    if (std::ranges::count(nodes, *node) == 0) nodes.push_back(*node);
    at = answer.find_first_not_of(kBetween, end);
  }
  if (nodes.empty()) return std::nullopt;
  std::ranges::sort(nodes);
  return nodes;
}

std::unique_ptr<MembershipPower> make_members(const Members& members, Asked asked) {
  return std::make_unique<CommandedMembers>(members, asked);
}

}  // namespace faultline::folder
