#include "nemeses/member_changes.hpp"

#include <algorithm>
#include <stdexcept>

#include "harness/core/faults/fault_op.hpp"
#include "nemeses/victims.hpp"

namespace faultline::member_changes {
namespace {

using Named = std::pair<const char*, Change>;

NodeId one_node_in(const Value& value, int nodes) {
  const auto named = parse_nodes(value.text(), nodes);
  if (!named) throw std::runtime_error(named.error().message);
  if (named->size() != 1) throw std::runtime_error("a change of members names no node");
  return named->front();
}

}  // namespace

const char* name_of(Change change) {
  return std::ranges::find(kNames, change, &Named::second)->first;
}

// `shrink` may have taken the node after "via" out of the cluster.
Request read_request(Value::List parts, int nodes) {
  Request request;
  if (const std::optional<Value> via = take_via(parts)) {
    request.is_of_step = true;
    if (*via != Value("any") && *via != Value("")) request.via = one_node_in(*via, nodes);
  }
  if (parts.empty() || parts.size() % 2 != 0 || !std::ranges::all_of(parts, &Value::is_text))
    throw std::runtime_error("expected changes of members as [what, node, what, node, ...]");
  for (std::size_t i = 0; i < parts.size(); i += 2) {
    const auto named = std::ranges::find(kNames, parts[i].text(), &Named::first);
    if (named == kNames.end())
      throw std::runtime_error("'" + parts[i].text() + "' is not a change of members");
    request.wishes.push_back({named->second, one_node_in(parts[i + 1], nodes)});
  }
  return request;
}

bool takes_a_vote(const Membership& members, Wish wish) {
  return (wish.change == Change::remove || wish.change == Change::add_learner) &&
         std::ranges::count(members.voters, wish.node) > 0;
}

void apply(Wish wish, Membership& members) {
  if (wish.change == Change::lead) return;
  std::erase(members.voters, wish.node);
  std::erase(members.learners, wish.node);
  if (wish.change == Change::add_voter) members.voters.push_back(wish.node);
  if (wish.change == Change::add_learner) members.learners.push_back(wish.node);
}

bool is_shown_in(const Membership& members, Wish wish) {
  const bool votes = std::ranges::count(members.voters, wish.node) > 0;
  const bool learns = std::ranges::count(members.learners, wish.node) > 0;
  return wish.change == Change::lead || (votes == (wish.change == Change::add_voter) &&
                                         learns == (wish.change == Change::add_learner));
}

}  // namespace faultline::member_changes
