// PointTable: counts how often nodes reach each point, and holds the trap that waits for one of
// them. An environment reports each point here, and injects the fault that it gets back. One
// thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/point.hpp"

namespace faultline {

struct PointCount {
  // A burst of calls counts once, so that a snapshot of a thousand writes is still rare.
  static constexpr Duration kSlot = 250 * kMillisecond;

  std::string name;
  std::uint64_t times = 0;  // All nodes together reached it so often,
  std::uint64_t slots = 0;  // in so many different periods of kSlot.
  Time first = 0;
  std::map<NodeId, Time> last;  // when each node was there last
};

// These are the reasons why no trap can strike at a call that changes a file.
inline constexpr const char* kOfOtherProgram = "programs";  // The server has not started it.
inline constexpr const char* kOffDisk = "files";            // The file is not on the node's disk.
inline constexpr const char* kNoPoint = "calls";            // An example is a write to a mapping.

struct PointVisit {
  NodeId node = 0;
  std::string point;
  Time time = 0;
  // The node had then reached points with this call_and_subject() so many times.
  std::int64_t count = 0;
  std::vector<NodeId> ahead = {};  // These nodes had reached that count earlier.
  bool takes_space = false;        // A full disk could have made the call fail.
  bool is_repeated = false;        // It is not the node's first visit.
  bool is_between = false;         // It is neither the first nor the last one.
  std::int64_t unlisted = 0;       // So many visits just before this one are not listed.
  // If this is not empty, it says why the call has no point. The entry then stands for `count` such
  // calls of the node.
  std::string obstacle = {};
};

// A Trap waits for the first of several points, each with a fault of its own.
struct Trap {
  struct Snare {
    std::string pattern;  // See matches_point().
    PointFault fault;
    bool is_for_new = false;  // It holds only for a point that no node has reached yet.
  };
  std::vector<NodeId> nodes;
  std::vector<Snare> snares;  // The first one that matches counts.
  std::int64_t count = 1;     // A node must get there so many times.
  Duration quiet = 0;         // A point counts only if the node has not reached it for this long.
  int later = 0;       // The fault is put off by so many of the node's messages to other nodes.
  Duration delay = 0;  // The length of Effect::delay.
  bool counts_all_calls = false;  // A call counts even if a full disk could not make it fail.
};

class PointTable {
 public:
  // A program that makes up file names for ever would fill the memory. Its further points share a
  // name for each call.
  static constexpr std::size_t kMaxPoints = 2'000;
  // take_visits() lists all of a node's visits of a point if there are at most kFewVisits. It lists
  // at most kMaxBetween visits that are neither the first nor the last of their point.
  static constexpr std::size_t kFewVisits = 20;
  static constexpr std::size_t kMaxBetween = 8'000;

  // Returns whether a full disk could make the call fail. If it is null, that is assumed.
  using NeedsSpace = std::function<bool()>;
  // Counts the point. Returns the fault if the trap snaps, which removes the trap. The trap may
  // also know the point by its other name, if it has one.
  std::optional<Strike> reach(NodeId node, const std::string& point, Time now,
                              const NeedsSpace& needs_space = nullptr,
                              std::string_view other_name = {});
  // Counts calls at which no trap can strike. `call` is named like a point.
  void leave_out(NodeId node, const std::string& call, const char* obstacle,
                 std::int64_t count = 1);

  void set_trap(Trap trap);
  void remove_trap() { trap_.reset(); }
  std::vector<PointCount> counts() const;  // in the order of their names
  // Returns the visits since the previous call in their order, and then the calls that were left
  // out. Of a node's many visits of one point, it has only the first and the last. The counts then
  // begin again.
  std::vector<PointVisit> take_visits();
  // Treats the node's visits before that time as the calls of another program.
  void disown_visits(NodeId node, Time before);

 private:
  struct Visit {
    const std::string* point = nullptr;
    Time time = 0;
  };
  struct Due {
    NodeId node;
    PointFault fault;
    int messages;  // that the node sends before it
  };

  void note_visit(NodeId node, const std::string& point, Time now, const NeedsSpace& needs_space);
  PointCount& entry_of(const std::string& point);
  std::optional<PointFault> snap(NodeId node, const PointCount& point, Time now,
                                 const NeedsSpace& needs_space, std::string_view other_name);

  std::map<std::string, PointCount, std::less<>> points_;
  std::map<NodeId, Visit> last_on_file_;
  std::map<std::string, std::map<NodeId, std::int64_t>> calls_;  // by call_and_subject()
  std::map<std::pair<NodeId, std::string>, std::vector<PointVisit>> listed_;
  std::size_t between_ = 0;  // So many of those are neither first nor last.
  std::map<std::tuple<NodeId, std::string, std::string>, std::int64_t> left_out_;  // obstacle, call
  std::optional<Trap> trap_;
  std::optional<Due> due_;
  // These count from the moment when the trap was set.
  std::map<std::pair<NodeId, std::string>, std::int64_t> visits_;
  std::map<NodeId, std::int64_t> matches_;
};

}  // namespace faultline
