// What a nemesis is made of: the environment whose powers it uses, and the target it may ask who
// leads. Both must outlive it. Nemeses that act together share one `cuts`.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/nemesis.hpp"
#include "harness/core/target.hpp"
#include "nemeses/cuts.hpp"

namespace faultline {

// In an op's value: whoever leads when the fault strikes, or the node of the event that was waited
// for before it.
inline constexpr const char* kLeader = "leader";
inline constexpr const char* kEvent = "event";

// The links that the nemesis `packet` impairs now. The network knows only one impairment at a time,
// so a nemesis that needs another one for a while puts this one back.
struct Impairment {
  Links links;
  LinkFault fault;
};

struct NemesisContext {
  Environment* environment;
  Target* target;
  std::shared_ptr<Cuts> cuts = nullptr;  // null if the environment has no power over its network
  // The node of the event that was just waited for, if that was the last thing that was done.
  std::shared_ptr<std::optional<NodeId>> event = std::make_shared<std::optional<NodeId>>();
  // Programs are real, and faults may last for seconds. So many of them strike the leader alone,
  // and the others work meanwhile; and links hold packets back for as long.
  bool is_slow = false;
  std::shared_ptr<Impairment> impaired = std::make_shared<Impairment>();
  Duration time_limit = 0;  // of the run's main phase
  // Counts the faults that were aimed at a leader, so that several leaders are struck in turn.
  std::shared_ptr<std::size_t> leader_turn = std::make_shared<std::size_t>();
  std::vector<std::string> preferred = {};  // by the nemesis `point`; see PointPair
  std::vector<std::string> avoided = {};    // The same nemesis spares these; see avoided.hpp.
  bool kills_gently = false;  // A kill cuts no power. The environment must have a PointPower.

  // Returns the nodes among which random faults happen, in order.
  std::vector<NodeId> victims() const { return target->layout(environment->size()).victims; }
};

// Returns the word for a fault that is aimed at the leader. If the target has no leader, it draws a
// victim and returns its name.
std::string leader_or_any(const NemesisContext& context, Rng& rng);

// Returns the node that kLeader or kEvent means now, or nullopt if no such node is a victim.
Task<std::optional<NodeId>> node_meant(const NemesisContext& context, std::string_view word);

inline NemesisContext nemesis_context(Environment& environment, Target& target) {
  NetworkPower* network = environment.powers().network;
  return {&environment, &target, network != nullptr ? std::make_shared<Cuts>(*network) : nullptr};
}

}  // namespace faultline
