// The rules about messages that steps make, and how they add up. The first rule that fits a message
// decides about it. Plain values and pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/core/protocol/message_filter.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {

// A candidate sends the first kinds, and only a leader sends the second ones.
inline constexpr std::string_view kCandidateKinds = "pre-vote vote prepare";
inline constexpr std::string_view kLeaderKinds = "append heartbeat snapshot accept";

// Returns the kinds in the step's field `message`, or none if it is about all messages.
std::vector<std::string> kinds_of(const Step& step);
// Returns those kinds with the conditions of the step. `term` is the current term of the cluster.
std::vector<std::string> selectors_of(const Step& step, std::int64_t term);
// Returns whether the step needs the nemesis `message`.
bool is_about_messages(const Step& step);
// Returns the rules by which `stand` and `elect` favour a node. They keep the leader's messages
// from that node, or from all nodes.
std::vector<MessageRule> election_rules(NodeId favourite, const NodeSet& nodes,
                                        bool silences_leader);

struct RuleList {
  // These are the rules of `drop`, and then those of `hold`. So a drop loses held messages, too.
  std::vector<MessageRule> lasting;
  // These are of a `stand` or `elect` that is under way. They come last, and so lose no message
  // that the scenario holds.
  std::vector<MessageRule> temporary;

  // Splits the rules in force. `known` has the temporary ones, but a heal may have ended some.
  static RuleList of(std::vector<MessageRule> in_force, std::vector<MessageRule> known);

  void add(MessageRule rule);
  // Takes these kinds on these links out of the lasting rules. Without kinds it takes out all.
  void allow(const std::vector<std::string>& kinds, const LinkSet& links);
  // Returns the operation that puts exactly these rules in force.
  Op op() const;
};

}  // namespace faultline::scenario
