// The members of a described target: listed, and changed by its commands, as an operator would. On
// the event loop; refers to the environment, the description and the places, which must outlive it.
#pragma once

#include <memory>

#include "harness/core/target.hpp"
#include "targets/engine/folder/asking.hpp"

namespace faultline::folder {

std::unique_ptr<MembershipPower> make_members(const Members& members, Asked asked);

// The nodes that an answer lists, as a JSON array or between blanks and commas; nothing: it lists
// something else.
std::optional<std::vector<NodeId>> nodes_in(const std::string& answer,
                                            const std::vector<std::string>& addresses,
                                            std::optional<int> first_number = {});

}  // namespace faultline::folder
