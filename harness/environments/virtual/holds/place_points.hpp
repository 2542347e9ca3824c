// PlacePoints: makes the places in a node's code into points, whose names are "hold" and the place.
// A survey lists the places that nodes pass, and a trap can then wait at one of them. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/point_table.hpp"
#include "harness/environments/virtual/code/code_files.hpp"

namespace faultline::virtual_time {

class Supervisor;

class PlacePoints {
 public:
  explicit PlacePoints(Supervisor& supervisor) : supervisor_(supervisor) {}

  // From now on it notes each node's first visit of each place at which threads synchronize.
  void begin_survey();
  // Returns the visits that were noted since the last call.
  std::vector<PointVisit> take_visits() { return std::exchange(visits_, {}); }
  // Reports the places that match to the trap. With an empty pattern it reports none.
  void await(std::string pattern);

  // Sets the breakpoints of a thread that is about to run.
  void prepare(const Thread& thread);
  // Takes a thread that has come to a breakpoint. Returns for how long it is to be held, or 0.
  Duration visit(const Thread& thread, const Place& place);

 private:
  bool is_unlisted(NodeId node, const Place& place);

  Supervisor& supervisor_;
  bool is_surveying_ = false;
  std::string awaited_;
  std::map<std::uint64_t, std::size_t> prepared_files_;  // It counts them by Process::memory.
  std::map<NodeId, std::set<const Place*>> listed_;
  std::vector<PointVisit> visits_;
};

}  // namespace faultline::virtual_time
