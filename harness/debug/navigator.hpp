// Navigator: moves through a stored run in both directions, and knows where it stands. Methods
// throw SystemError if a replay fails. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/debug/moment.hpp"
#include "harness/debug/replay.hpp"

namespace faultline::debug {

// A move stops at the first of these that it meets.
struct Triggers {
  std::vector<inspection::Site> breakpoints = {};
  std::vector<inspection::Event> watchpoints = {};
  bool failures = false;
  int stepped_thread = 0;
};

struct Arrival {
  enum class Kind : std::uint8_t { triggered, interrupted, at_start, at_end };
  Kind kind = Kind::triggered;
  std::optional<inspection::Event> event = {};
};

class Navigator {
 public:
  // `length` is that of the run. Without `goes_back` it makes no checkpoints.
  Navigator(const Recording& recording, Time length, bool goes_back);

  // Returns how many sends or failures fit equally well, of which it stands at the last. With 0 it
  // stands at the time instead.
  // Throws UsageError if no such program runs from then on, or if the run goes differently now.
  int go_to(const Moment& moment, const std::string& program_name);
  void go_to(Time time);  // It stays where it is, and throws UsageError, if that is too late.
  // Shows the same program on these nodes, or on all. Returns false if it runs on none of them.
  bool select(const std::vector<NodeId>& nodes);
  // The next move forwards begins at this time, and ends at the other one.
  void restrict_to(Time from, Time to);

  Arrival forward(const Triggers& triggers, const Interruption& interruption);
  Arrival backward(const Triggers& triggers, const Interruption& interruption);

  const inspection::Stop& stop() const { return stop_; }
  const inspection::Selection& selection() const { return selection_; }
  local::Message ask(const nlohmann::json& question) { return replay_->ask(question); }
  // After a move to the end, the file that differs from the recording. It is empty if all match.
  const std::string& differing_file() const { return differing_file_; }
  // Returns whether a watchpoint has lacked a debug register since the last call.
  bool take_missed_watches() { return std::exchange(has_missed_watches_, false); }
  void require_same_run() const;  // Throws UsageError if the present replay differs so far.

 private:
  inspection::Stop travel(const inspection::Trip& trip, const Interruption& interruption = {});
  void travel_to_last_turn(const inspection::Position& goal);
  void require_within_run(Time time) const;
  void begin_before(inspection::Stretch stretch);
  void travel_to(const inspection::Position& position, bool awaits_program = false);
  // These return nullopt if they were interrupted.
  std::optional<inspection::Position> find_last(inspection::Trip trip,
                                                const Interruption& interruption);
  std::optional<inspection::Position> find_step_before(int thread, inspection::Position position,
                                                       const Interruption& interruption);

  const Recording& recording_;
  Checkpoints checkpoints_;
  std::vector<Time> saves_;
  std::optional<Replay> replay_;
  inspection::Selection selection_;
  inspection::Stop stop_;
  std::optional<Time> restart_at_;
  Time end_ = kNever;
  Time length_;
  bool goes_back_;
  bool has_missed_watches_ = false;
  std::string differing_file_;
};

}  // namespace faultline::debug
