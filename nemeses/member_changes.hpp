// The value of an operation that changes the members, and what a change does to their list. Pure
// functions.
#pragma once

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "harness/core/target.hpp"
#include "harness/core/value.hpp"

namespace faultline::member_changes {

using Change = MembershipPower::Change;

inline constexpr std::array<std::pair<const char*, Change>, 4> kNames{
    {{"add-voter", Change::add_voter},
     {"add-learner", Change::add_learner},
     {"remove", Change::remove},
     {"lead", Change::lead}}};
const char* name_of(Change change);

struct Wish {
  Change change;
  NodeId node;
};

struct Request {
  std::vector<Wish> wishes;
  // A step of a scenario has asked for it. It may then leave one voter, and overlap with others.
  bool is_of_step = false;
  std::optional<NodeId> via = {};  // This node is asked at once. Otherwise the target chooses one.
};

// Reads [what, node, what, node, ...]. The request of a step ends with "via", and a node or "any".
// Throws std::runtime_error.
Request read_request(Value::List parts, int nodes);

bool takes_a_vote(const Membership& members, Wish wish);
void apply(Wish wish, Membership& members);
// Returns whether the members are as they would be after that change.
bool is_shown_in(const Membership& members, Wish wish);

}  // namespace faultline::member_changes
