#include "harness/core/faults/fault_kinds.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <string>

#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr std::string_view kOwnStrike = "inject:";
constexpr std::string_view kOwnCure = "heal:";
constexpr std::string_view kOwnBlow = "run:";

// Other files are compiled together with this one, and must not see the short names.
namespace fault_table {

using enum FaultFunction::Trait;
using enum FaultKind::Trait;
using enum Harm;

constexpr int kEndsProgram = disturbs_nodes | starts_nodes | heals_fully | heals_by_node;
constexpr int kDropsPackets = disturbs_nodes | drops_packets | heals_fully;

// A story has words of its own for a fault of links, a strike at a point, and a change of members.
const FaultKind kFaultKinds[] = {
    {"partition",
     kDropsPackets | takes_nodes_out | replaces,
     {kStartPartition, "", "links cut", isolated},
     {kStopPartition, "heal the partition", "healed"}},
    {"partition-clients",
     replaces,
     {kStartClientPartition, "", "no clients"},
     {kStopClientPartition, "connect the clients again", "healed"}},
    {"packet",
     kDropsPackets | replaces,
     {kStartPacket, "", "packets"},
     {kStopPacket, "heal the fault of packets", "healed"}},
    {kMessageNemesis,
     kDropsPackets | replaces,
     {kStartMessages, "", "messages"},
     {kStopMessages, "let all messages through again", "healed"}},
    {kKillNemesis,
     kEndsProgram | takes_nodes_out,
     {kKillNodes, "kill {}", "killed", down, "kill"},
     {kStartNodes, "start {}", "started"},
     {{kRestartNodes, "kill and restart {}", "restarted", other, "restart", restarts}}},
    {"stop",
     kEndsProgram | takes_nodes_out,
     {kShutDown, "stop {}", "stopped", down, "stop"},
     {kStartUp, "start {}", "started"}},
    {kPauseNemesis,
     disturbs_nodes | takes_nodes_out | heals_fully | heals_by_node,
     {kPauseNodes, "pause {}", "paused", paused, "pause"},
     {kResumeNodes, "resume {}", "resumed"}},
    {kPointNemesis, kEndsProgram, {kStrike}, {kRecover, "heal {}", "healed"}},
    {.name = "stall",
     .traits = kDropsPackets | may_miss_leader,
     .blows = {{kStall, "pause {}, and then deliver old messages to it", "stalled"}}},
    {kLagNemesis,
     kDropsPackets | replaces,
     {kLag, "hold {} back until it needs a snapshot", "lags", isolated},
     {kCatchUp, "let {} catch up", "healed"}},
    {"clock",
     disturbs_nodes,
     {kSkewClock, "skew the clock of {}", "clock", disturbed, "clock", has_settings,
      "; the true speed is 1000"},
     {kRestoreClock, "restore the clock of {}", "healed"}},
    {"disk",
     disturbs_nodes | starts_nodes,
     {kFailDisk, "break the disk of {}", "disk fails", disturbed, "disk", has_settings},
     {kRestoreDisk, "repair the disk of {}", "healed"}},
    {kSlowDiskNemesis,
     disturbs_nodes | heals_fully,
     {kSlowDisk, "slow down the disk of {}", "slow disk", disturbed, "slow-disk",
      takes_one_node | has_settings, " ms for a sync"},
     {kSpeedUpDisks, "speed up the disk of {} again", "healed"}},
    {"disk-corruption",
     disturbs_nodes | starts_nodes,
     {kStartCorruption, "make the disk of {} return wrong data", "bad reads", disturbed,
      "disk-corruption", restarts | takes_one_node | has_settings},
     {kStopCorruption, "repair the disk of {}", "healed"}},
    {.name = kFileDamageNemesis,
     .traits = disturbs_nodes | starts_nodes | damages_data,
     .blows = {{kDamageFile, "restart {} with a damaged file", "damaged", other, "file-damage",
                restarts | takes_one_node | has_settings}}},
    {.name = kWipeNemesis,
     .traits = disturbs_nodes | starts_nodes | damages_data,
     .blows = {{kWipeDisk, "restart {} with an empty disk", "wiped", other, "wipe",
                restarts | takes_one_node}}},
    {.name = "interrupt",
     .strike = {kStartInterrupt, "begin to interrupt threads", "interrupts", disturbed},
     .cure = {kStopInterrupt, "stop interrupting threads", "healed"}},
    {.name = kHoldNemesis,
     .strike = {kStartHolds, "begin to hold threads at random places"},
     .cure = {kStopHolds, "stop holding threads"},
     .blows = {{kHoldThread}}},
    {"compaction", is_request, {}, {}, {{kCompactStore, "compact the store", "compact"}}},
    {.name = "defragmentation",
     .traits = is_request,
     .blows = {{kDefragment, "defragment {}", "defragment"},
               {kBeginDefragment, "begin to defragment {}", "defragment"}}},
    {kMembershipNemesis,
     disturbs_nodes | starts_nodes | is_request | may_miss_leader,
     {kChangeMembers},
     {kRestoreMembers, "restore all members", "member"},
     {{kBeginChange}, {kCutAndChange}}},
    {.name = kUpgradeNemesis,
     .traits = disturbs_nodes | starts_nodes,
     .blows = {{kUpgrade, "upgrade {}", "upgraded", other, "", restarts},
               {kDowngrade, "downgrade {}", "downgraded", other, "", restarts}}},
};

// Nobody knows what the commands of a target do, so they may disturb nodes and drop packets.
FaultKind make_own_kind(const std::string& name) {
  // The text of a symbol lives as long as the program.
  const auto kept = [](const std::string& text) -> std::string_view {
    return Symbol::of(text).name();
  };
  const auto f = [&name](std::string_view prefix) {
    return Symbol::of(std::string(prefix) + name);
  };
  const std::string shown = printable(name);
  return {kept(name),
          disturbs_nodes | drops_packets | heals_by_node | is_request | may_miss_leader | is_own,
          {f(kOwnStrike), kept("inject " + shown + " on {}"), kept(shown), disturbed},
          {f(kOwnCure), kept("heal " + shown + " on {}"), "healed"},
          {{f(kOwnBlow), kept("run " + shown + " on {}"), kept(shown)}}};
}

}  // namespace fault_table
}  // namespace

const FaultFunction* FaultKind::function(Symbol f) const {
  if (f.empty()) return nullptr;
  if (f == strike.f || f == cure.f) return f == strike.f ? &strike : &cure;
  const auto blow = std::ranges::find(blows, f, &FaultFunction::f);
  return blow == blows.end() ? nullptr : &*blow;
}

std::span<const FaultKind> fault_kinds() {
  return fault_table::kFaultKinds;
}

const FaultKind& own_fault_kind(std::string_view name) {
  static std::mutex mutex;
  static std::map<std::string, FaultKind, std::less<>> known;
  const std::lock_guard lock(mutex);
  auto found = known.find(name);
  if (found == known.end())
    found = known.emplace(name, fault_table::make_own_kind(std::string(name))).first;
  return found->second;
}

const FaultKind* fault_kind_of(Symbol f) {
  for (const FaultKind& kind : fault_kinds()) {
    if (kind.function(f) != nullptr) return &kind;
  }
  const std::string& name = f.name();
  for (const std::string_view prefix : {kOwnStrike, kOwnCure, kOwnBlow}) {
    if (name.starts_with(prefix)) return &own_fault_kind(name.substr(prefix.size()));
  }
  return nullptr;
}

bool is_cure(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  return kind != nullptr && kind->cure.f == f;
}

}  // namespace faultline
