// The list of nemeses. Faults are healed in its order.
#include <limits>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/registry/registry.hpp"
#include "nemeses/clock.hpp"
#include "nemeses/disk.hpp"
#include "nemeses/disk_corruption.hpp"
#include "nemeses/disk_damage.hpp"
#include "nemeses/hold.hpp"
#include "nemeses/interrupt.hpp"
#include "nemeses/lag.hpp"
#include "nemeses/maintenance.hpp"
#include "nemeses/membership.hpp"
#include "nemeses/message.hpp"
#include "nemeses/node_fault.hpp"
#include "nemeses/packet.hpp"
#include "nemeses/partition.hpp"
#include "nemeses/point/point_nemesis.hpp"
#include "nemeses/slow_disk.hpp"
#include "nemeses/stall.hpp"
#include "nemeses/stop.hpp"
#include "nemeses/upgrade.hpp"

namespace faultline {

constexpr bool kChangesStart = true;
// As `min_nodes`, this keeps a nemesis out of every pool. One more entry there would change what
// seeds mean, even with a chance of 0.
constexpr int kInNoPool = std::numeric_limits<int>::max();
constexpr const char* kAboutMessage =
    "holds back or drops messages by their kind, sender and receiver; only walks, scenarios and "
    "schedules use it";

const std::vector<NemesisEntry>& nemeses() {
  static const std::vector<NemesisEntry> list{
      {"none", "no faults", nullptr},
      {"partition",
       "cuts the network between nodes: isolates one node, a minority or the leader; splits it in "
       "halves, a majorities ring or a bridge; cuts one way only",
       make_partition, 85, 3, 2},
      {"partition-clients",
       "cuts the network between clients and one node, a minority, a majority or the leader; also "
       "one way only: requests or answers",
       make_partition_clients, 20, 1},
      {"packet",
       "delays, loses, duplicates, reorders, corrupts or holds back packets: of all nodes, one "
       "node, between halves, of the leader or the clients",
       make_packet, 25, 3},
      {kMessageNemesis, kAboutMessage, make_message, 0, 0, kInNoPool, kChangesStart},
      {"kill",
       "kills nodes, and restarts them at once or later; in the simulator and in virtual time "
       "power fails, too, so unsynced writes may be lost; in real time only what the process had "
       "not yet written is lost",
       make_kill, 50, 3},
      {"stop", "shuts nodes down with SIGTERM, waits until they exit, and restarts them later",
       make_stop, 0},
      {"pause", "pauses nodes and resumes them", make_pause, 33, 5},
      {"point",
       "kills, pauses or isolates a node between two of its system calls or messages, or makes one "
       "of them fail or take long; it prefers those that are rare",
       make_point, 0},
      {"stall",
       "pauses a node, mostly the leader, for longer than an election; afterwards it first "
       "receives the old packets of a few peers",
       make_stall, 0, 4},
      {"lag",
       "cuts off one node, and often pauses it, while the others write so much that it can only "
       "catch up from a snapshot",
       make_lag, 33, 4},
      {"clock",
       "makes the clocks of one node, a minority, a majority, all nodes or the leader run slow or "
       "fast; for real programs, the time of day also jumps",
       make_clock, 15},
      {"disk",
       "makes the disks of one node, a minority, a majority or the leader fail: reads, writes or "
       "syncs give errors, files cannot grow, or syncs take seconds",
       make_disk, 0, 0, 1, kChangesStart},
      {"slow-disk", "makes one node's syncs slow", make_slow_disk, 0, 1, 2},
      {"disk-corruption",
       "restarts a node whose disk then returns flipped bits or old blocks without an error; for "
       "systems that promise to notice",
       make_disk_corruption, 0, 0, 1, kChangesStart},
      {"file-damage",
       "restarts a node with one file permanently damaged: cut short, with a flipped bit, or with "
       "a block in the wrong place",
       make_file_damage, 0},
      {"wipe", "restarts a node with a disk that has only what was installed", make_wipe, 0, 0, 1,
       kChangesStart},
      {"interrupt", "interrupts threads between instructions, to show races", make_interrupt, 0},
      {"hold", "holds a thread inside the code", make_hold, 0, 0, 1, kChangesStart},
      {"compaction", "compacts the history, fully or up to the last few revisions", make_compaction,
       33, 2, 1, kChangesStart},
      {"defragmentation", "defragments the data of the leader, or of one node after the other",
       make_defragmentation, 33, 2},
      {"membership",
       "removes and adds nodes, takes away their vote, or moves the leadership; sometimes two "
       "changes at once, often without waiting, or through a leader that was just cut off",
       make_membership, 33, 1, 3},
      {"upgrade", "replaces the nodes one by one with the next of --versions", make_upgrade, 33, 0,
       1, kChangesStart},
  };
  return list;
}

}  // namespace faultline
