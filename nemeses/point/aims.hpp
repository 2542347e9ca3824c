// Aims: decides at which points a search sets its next trap, and with which faults. It prefers rare
// points, and pairs of a point and a fault that the run has not tried. It knows only the names and
// counts of points, and nothing about the program. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "harness/core/point_table.hpp"
#include "harness/core/rng.hpp"
#include "nemeses/grudge.hpp"

namespace faultline::point {

enum class AimKind : std::uint8_t {
  rare,          // points that are seldom reached, or not yet
  common,        // points of the steady load
  starting,      // points of a node that was just started
  leader,        // messages that only one node sends
  successor,     // the first few of those messages from a node that did not send them before
  follower,      // the next message of a node that is not the leader
  absentee,      // the same, to take that node away for long
  catch_up,      // one of the first calls on files of a node that was away
  message,       // one of the next few messages of a node, while one of its calls takes long
  first_change,  // the first change of a file, of a kind that the node has not made lately
  early_change,  // one of the first few such changes
  amid           // any step of what a node has just begun to do with its files
};

// The value of a kStrike that leaves the choice to the search: ["rare", "n1 n3", 4711]. The name
// of a fault may follow, and then only the point is searched for.
struct Search {
  static constexpr std::int64_t kSeeds = 1'000'000;

  AimKind kind = AimKind::rare;
  std::string nodes;  // that may be hit
  std::int64_t seed = 0;
  std::optional<PointFault> fault;

  static std::optional<Search> parse(const Value& value);
};

// The same point is worth trying again in each of these.
enum class Occasion : std::uint8_t { calm, during_fault, after_fault };

class Aims {
 public:
  struct Setup {
    int nodes = 0;
    Duration election = 0;  // about how long an election takes; all waits are multiples of it
    std::vector<PointPair> preferred;
    std::vector<std::string> avoided = {};  // See harness/core/avoided.hpp.
  };
  struct Wait {
    Trap trap;
    Duration patience = 0;
  };

  explicit Aims(Setup setup) : setup_(std::move(setup)) {}

  // Takes the counts. Nothing has been broken from `calm_since` on, which may be kNever.
  void look(std::vector<PointCount> points, Time now, Time calm_since);
  Wait draw(AimKind kind, Occasion occasion, Rng& rng) const;
  // Returns the fault, or one that can strike anywhere if that one is to be avoided.
  PointFault unless_avoided(PointFault fault) const;
  void allow_disk_errors(bool are_allowed) { has_disk_errors_ = are_allowed; }
  void note_hit(const Strike& strike, Occasion occasion);
  bool has_holds() const;  // Returns whether a thread had been held by the latest look.
  // Returns the node that acted as the leader at the latest look, as far as its messages tell.
  std::optional<NodeId> leader() const { return leader_; }

 private:
  using Points = std::vector<const PointCount*>;

  bool avoids(const std::string& name) const;
  bool is_rare(const PointCount& point) const;
  bool is_of_leader(const PointCount& point) const;
  void look_for_leader();
  std::uint32_t promise(const PointCount& point, PointFault fault, Occasion occasion) const;
  std::uint32_t promise(const Points& points, Occasion occasion) const;
  void add_snare(const Points& points, Occasion occasion, Rng& rng, Trap& trap) const;
  void add_preferred(Rng& rng, Trap& trap) const;
  Wait draw_rare(Occasion occasion, Rng& rng) const;
  Wait draw_current(bool is_start, Occasion occasion, Rng& rng) const;
  Wait draw_change(AimKind kind, Rng& rng) const;
  Wait draw_catch_up(Rng& rng) const;
  Wait draw_leading(AimKind kind, Rng& rng) const;

  Setup setup_;
  std::vector<PointCount> points_;
  bool has_disk_errors_ = true;
  Time now_ = 0;
  std::uint64_t max_slots_ = 0;
  std::map<std::tuple<std::string, PointFault, Occasion>, int> tries_;
  std::set<std::string> come_in_calm_;    // These points need no fault to be reached.
  std::map<std::string, int> exclusive_;  // How often one node alone sent it, less how often not.
  std::optional<NodeId> leader_;
};

}  // namespace faultline::point
