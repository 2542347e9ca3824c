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

// A story tells the strikes of these by their links.
std::vector<FaultKind> faults_of_links() {
  return {{.name = "partition",
           .strike = {.f = kStartPartition, .label = "links cut", .leaves = Harm::isolated},
           .cure = {kStopPartition, "heal the partition", "healed"},
           .disturbs_nodes = true,
           .drops_packets = true,
           .takes_nodes_out = true,
           .has_after_effects = false,
           .replaces = true},
          {.name = "partition-clients",
           .strike = {.f = kStartClientPartition, .label = "no clients"},
           .cure = {kStopClientPartition, "connect the clients again", "healed"},
           .replaces = true},
          {.name = "packet",
           .strike = {.f = kStartPacket, .label = "packets"},
           .cure = {kStopPacket, "heal the fault of packets", "healed"},
           .disturbs_nodes = true,
           .drops_packets = true,
           .has_after_effects = false,
           .replaces = true}};
}

std::vector<FaultKind> faults_of_processes() {
  return {{.name = kKillNemesis,
           .strike = {.f = kKillNodes,
                      .words = "kill {}",
                      .label = "killed",
                      .leaves = Harm::down,
                      .step = "kill"},
           .cure = {kStartNodes, "start {}", "started"},
           .blows = {{.f = kRestartNodes,
                      .words = "kill and restart {}",
                      .label = "restarted",
                      .restarts = true,
                      .step = "restart"}},
           .disturbs_nodes = true,
           .starts_nodes = true,
           .takes_nodes_out = true,
           .has_after_effects = false,
           .heals_by_node = true},
          {.name = "stop",
           .strike = {.f = kShutDown,
                      .words = "stop {}",
                      .label = "stopped",
                      .leaves = Harm::down,
                      .step = "stop"},
           .cure = {kStartUp, "start {}", "started"},
           .disturbs_nodes = true,
           .starts_nodes = true,
           .takes_nodes_out = true,
           .has_after_effects = false,
           .heals_by_node = true},
          {.name = kPauseNemesis,
           .strike = {.f = kPauseNodes,
                      .words = "pause {}",
                      .label = "paused",
                      .leaves = Harm::paused,
                      .step = "pause"},
           .cure = {kResumeNodes, "resume {}", "resumed"},
           .disturbs_nodes = true,
           .takes_nodes_out = true,
           .has_after_effects = false,
           .heals_by_node = true}};
}

// Each of these may pause a node or cut it off.
std::vector<FaultKind> faults_of_timing() {
  return {{.name = kPointNemesis,
           .strike = {kStrike},  // Its value says what it does; see point.hpp.
           .cure = {kRecover, "heal {}", "healed"},
           .disturbs_nodes = true,
           .starts_nodes = true,
           .has_after_effects = false,
           .heals_by_node = true},
          {.name = "stall",
           .blows = {{kStall, "pause {}, and then deliver old messages to it", "stalled"}},
           .disturbs_nodes = true,
           .drops_packets = true,
           .has_after_effects = false,
           .may_miss_leader = true},
          {.name = kLagNemesis,
           .strike = {kLag, "hold {} back until it needs a snapshot", "lags", Harm::isolated},
           .cure = {kCatchUp, "let {} catch up", "healed"},
           .disturbs_nodes = true,
           .drops_packets = true,
           .has_after_effects = false,
           .replaces = true}};
}

std::vector<FaultKind> faults_of_devices() {
  return {{.name = "clock",
           .strike = {.f = kSkewClock,
                      .words = "skew the clock of {}",
                      .label = "clock",
                      .leaves = Harm::disturbed,
                      .step = "clock",
                      .has_settings = true,
                      .unit = "; the true speed is 1000"},
           .cure = {kRestoreClock, "restore the clock of {}", "healed"},
           .disturbs_nodes = true},
          {.name = "disk",
           .strike = {.f = kFailDisk,
                      .words = "break the disk of {}",
                      .label = "disk fails",
                      .leaves = Harm::disturbed,
                      .step = "disk",
                      .has_settings = true},
           .cure = {kRestoreDisk, "repair the disk of {}", "healed"},
           .disturbs_nodes = true,
           .starts_nodes = true},
          {.name = kSlowDiskNemesis,
           .strike = {.f = kSlowDisk,
                      .words = "slow down the disk of {}",
                      .label = "slow disk",
                      .leaves = Harm::disturbed,
                      .step = "slow-disk",
                      .takes_one_node = true,
                      .has_settings = true,
                      .unit = " ms for a sync"},
           .cure = {kSpeedUpDisks, "speed up the disk of {} again", "healed"},
           .disturbs_nodes = true,
           .has_after_effects = false}};
}

std::vector<FaultKind> faults_of_data() {
  return {{.name = "disk-corruption",
           .strike = {.f = kStartCorruption,
                      .words = "make the disk of {} return wrong data",
                      .label = "bad reads",
                      .leaves = Harm::disturbed,
                      .restarts = true,
                      .step = "disk-corruption",
                      .takes_one_node = true,
                      .has_settings = true},
           .cure = {kStopCorruption, "repair the disk of {}", "healed"},
           .disturbs_nodes = true,
           .starts_nodes = true},
          {.name = kFileDamageNemesis,
           .blows = {{.f = kDamageFile,
                      .words = "restart {} with a damaged file",
                      .label = "damaged",
                      .restarts = true,
                      .step = "file-damage",
                      .takes_one_node = true,
                      .has_settings = true}},
           .disturbs_nodes = true,
           .starts_nodes = true,
           .damages_data = true},
          {.name = kWipeNemesis,
           .blows = {{.f = kWipeDisk,
                      .words = "restart {} with an empty disk",
                      .label = "wiped",
                      .restarts = true,
                      .step = "wipe",
                      .takes_one_node = true}},
           .disturbs_nodes = true,
           .starts_nodes = true,
           .damages_data = true}};
}

std::vector<FaultKind> faults_of_threads() {
  return {{.name = "interrupt",
           .strike = {kStartInterrupt, "begin to interrupt threads", "interrupts", Harm::disturbed},
           .cure = {kStopInterrupt, "stop interrupting threads", "healed"}},
          {.name = kHoldNemesis,
           .strike = {kStartHolds, "begin to hold threads at random places"},
           .cure = {kStopHolds, "stop holding threads"},
           .blows = {{kHoldThread}}}};
}

// A story tells a change of the members by its kind, such as "remove".
std::vector<FaultKind> faults_of_operators() {
  return {
      {.name = "compaction",
       .blows = {{kCompactStore, "compact the store", "compact"}},
       .is_request = true},
      {.name = "defragmentation",
       .blows = {{kDefragment, "defragment {}", "defragment"},
                 {kBeginDefragment, "begin to defragment {}", "defragment"}},
       .is_request = true},
      {.name = kMembershipNemesis,
       .strike = {kChangeMembers},
       .cure = {kRestoreMembers, "restore all members", "member"},
       .blows = {{kBeginChange}, {kCutAndChange}},
       .disturbs_nodes = true,
       .starts_nodes = true,
       .is_request = true,
       .may_miss_leader = true},
      {.name = kUpgradeNemesis,
       .blows =
           {{.f = kUpgrade, .words = "upgrade {}", .label = "upgraded", .restarts = true},
            {.f = kDowngrade, .words = "downgrade {}", .label = "downgraded", .restarts = true}},
       .disturbs_nodes = true,
       .starts_nodes = true}};
}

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
  return {
      .name = kept(name),
      .strike = {f(kOwnStrike), kept("inject " + shown + " on {}"), kept(shown), Harm::disturbed},
      .cure = {f(kOwnCure), kept("heal " + shown + " on {}"), "healed"},
      .blows = {{f(kOwnBlow), kept("run " + shown + " on {}"), kept(shown)}},
      .disturbs_nodes = true,
      .drops_packets = true,
      .heals_by_node = true,
      .is_request = true,
      .may_miss_leader = true,
      .is_own = true};
}

}  // namespace

const FaultFunction* FaultKind::function(Symbol f) const {
  if (f.empty()) return nullptr;
  if (f == strike.f || f == cure.f) return f == strike.f ? &strike : &cure;
  const auto blow = std::ranges::find(blows, f, &FaultFunction::f);
  return blow == blows.end() ? nullptr : &*blow;
}

std::span<const FaultKind> fault_kinds() {
  static const std::vector<FaultKind> kKinds = [] {
    std::vector<FaultKind> all;
    for (const auto some :
         {faults_of_links, faults_of_processes, faults_of_timing, faults_of_devices, faults_of_data,
          faults_of_threads, faults_of_operators})
      std::ranges::move(some(), std::back_inserter(all));
    return all;
  }();
  return kKinds;
}

const FaultKind& own_fault_kind(std::string_view name) {
  static std::mutex mutex;
  static std::map<std::string, FaultKind, std::less<>> known;
  const std::lock_guard lock(mutex);
  auto found = known.find(name);
  if (found == known.end()) found = known.emplace(name, make_own_kind(std::string(name))).first;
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
