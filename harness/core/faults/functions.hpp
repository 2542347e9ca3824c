// The functions of the faults, as histories and schedules spell them. fault_kinds.cpp says what
// each one does. Code that needs to know that asks FaultOp, and uses these only to make an
// operation or to single one out.
#pragma once

#include "harness/core/symbol.hpp"

namespace faultline {

inline const Symbol kStartPartition = Symbol::of("start-partition");
inline const Symbol kStopPartition = Symbol::of("stop-partition");
inline const Symbol kStartClientPartition = Symbol::of("start-partition-clients");
inline const Symbol kStopClientPartition = Symbol::of("stop-partition-clients");
inline const Symbol kStartPacket = Symbol::of("start-packet");
inline const Symbol kStopPacket = Symbol::of("stop-packet");
// Its value is the list of all MessageRules that hold from now on.
inline const Symbol kStartMessages = Symbol::of("start-messages");
inline const Symbol kStopMessages = Symbol::of("stop-messages");
inline const Symbol kKillNodes = Symbol::of("kill");
inline const Symbol kStartNodes = Symbol::of("start");
inline const Symbol kRestartNodes = Symbol::of("restart");
inline const Symbol kShutDown = Symbol::of("shut-down");
inline const Symbol kStartUp = Symbol::of("start-up");
inline const Symbol kPauseNodes = Symbol::of("pause");
inline const Symbol kResumeNodes = Symbol::of("resume");
inline const Symbol kStrike = Symbol::of("strike");  // See point.hpp.
inline const Symbol kRecover = Symbol::of("recover");
inline const Symbol kStall = Symbol::of("stall");
inline const Symbol kLag = Symbol::of("lag");
inline const Symbol kCatchUp = Symbol::of("catch-up");
inline const Symbol kSkewClock = Symbol::of("skew-clock");
inline const Symbol kRestoreClock = Symbol::of("restore-clock");
inline const Symbol kFailDisk = Symbol::of("fail-disk");
inline const Symbol kRestoreDisk = Symbol::of("restore-disk");
inline const Symbol kSlowDisk = Symbol::of("slow-disk");
inline const Symbol kSpeedUpDisks = Symbol::of("speed-up-disks");
inline const Symbol kStartCorruption = Symbol::of("start-corruption");
inline const Symbol kStopCorruption = Symbol::of("stop-corruption");
inline const Symbol kDamageFile = Symbol::of("file-damage");
inline const Symbol kWipeDisk = Symbol::of("wipe");
inline const Symbol kStartInterrupt = Symbol::of("start-interrupt");
inline const Symbol kStopInterrupt = Symbol::of("stop-interrupt");
inline const Symbol kStartHolds = Symbol::of("start-holds");  // The environment draws holds,
inline const Symbol kStopHolds = Symbol::of("stop-holds");    // until this ends all of them.
inline const Symbol kHoldThread = Symbol::of("hold-thread");  // It asks for one, and ends at once.
inline const Symbol kCompactStore = Symbol::of("compact");
inline const Symbol kDefragment = Symbol::of("defragment");
inline const Symbol kBeginDefragment = Symbol::of("begin-defragment");
inline const Symbol kChangeMembers = Symbol::of("change-members");
inline const Symbol kRestoreMembers = Symbol::of("restore-members");
// This change is still under way when the op ends, so faults should strike soon.
inline const Symbol kBeginChange = Symbol::of("begin-change");
// This change also cuts links while it lasts.
inline const Symbol kCutAndChange = Symbol::of("cut-and-change");
// These replace one node. Their value is its name and its new version: ["n2", "3.5"].
inline const Symbol kUpgrade = Symbol::of("upgrade");
inline const Symbol kDowngrade = Symbol::of("downgrade");

// The names of the nemeses that other code singles out.
inline constexpr const char* kMessageNemesis = "message";
inline constexpr const char* kKillNemesis = "kill";
inline constexpr const char* kPauseNemesis = "pause";
inline constexpr const char* kPointNemesis = "point";
inline constexpr const char* kLagNemesis = "lag";
inline constexpr const char* kSlowDiskNemesis = "slow-disk";
inline constexpr const char* kFileDamageNemesis = "file-damage";
inline constexpr const char* kWipeNemesis = "wipe";
inline constexpr const char* kHoldNemesis = "hold";
inline constexpr const char* kMembershipNemesis = "membership";
inline constexpr const char* kUpgradeNemesis = "upgrade";

}  // namespace faultline
