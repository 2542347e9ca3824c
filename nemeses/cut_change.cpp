#include "nemeses/cut_change.hpp"

#include <algorithm>
#include <cstdint>

#include "nemeses/context.hpp"

namespace faultline {

Nodes leaders_side(NodeId leader, MembershipPower::Change change, NodeId member, Nodes voters) {
  const int count = static_cast<int>(voters.size());
  const bool joins = change == MembershipPower::Change::add_voter && member != leader &&
                     std::ranges::count(voters, member) == 0;
  std::ranges::sort(voters);
  Nodes side{leader};
  for (const NodeId node : voters) {
    const bool has_room = std::ssize(side) < count - majority(count);
    if (has_room && node != leader && node != member) side.push_back(node);
  }
  if (joins) side.push_back(member);
  return side;
}

std::string objection_to_cut(const Value& value, int size) {
  constexpr std::int64_t kMaxCutMs = 60'000;
  const Value::List parts = value.items();
  if (parts.size() != 4 || (parts[0] != Value("remove") && parts[0] != Value("add-voter")) ||
      !parts[1].is_text() || !parts[2].is_text() || !parts[3].is_integer() ||
      parts[3].integer() < 0 || parts[3].integer() > kMaxCutMs) {
    return R"(expected remove or add-voter, a node, the nodes to cut off, and at most 60000 ms, )"
           R"(as in ["remove","n3","leader",4000] or ["add-voter","n4","n1 n4",4000])";
  }
  const auto member = parse_nodes(parts[1].text(), size);
  if (!member) return member.error().message;
  if (member->size() != 1) return "one member is changed at a time";
  if (parts[2].text() == kLeader) return {};
  const auto side = parse_nodes(parts[2].text(), size);
  if (!side) return side.error().message;
  return side->empty() ? "no node is named to be cut off" : "";
}

}  // namespace faultline
