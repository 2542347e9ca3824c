// SpaceTime: a window of a run as it is drawn. Each node has a line, each event has a row with its
// whole text, and messages are arrows between the lines (Lamport, Time, Clocks, and the Ordering of
// Events in a Distributed System, CACM 1978, calls it a space-time diagram). Rows are in order of
// time but not to scale, so the drawing can be read at any latency. Plain values, pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/time.hpp"
#include "harness/report/node_states.hpp"

namespace faultline {

struct SpaceTime {
  static constexpr int kNoLane = -1;

  struct Window {
    Time from = 0;
    Time to = 0;
  };
  enum class Kind : std::uint8_t { message, lost, operation, log, commit, state, fault, finding };
  struct Row {
    Kind kind = Kind::message;
    Time at = 0;           // A message has its row where it arrives or is lost.
    std::string who = {};  // "n1", "n1 → n2", "process 3"
    std::string text = {};
    std::string note = {};  // "took 1.2 ms"
    int lane = kNoLane;     // For a message this is its receiver.
    int sender = kNoLane;   // Only a message has a sender and the time `sent`.
    Time sent = 0;
    bool marked = false;        // It shows the finding, or belongs to its cause.
    bool is_in_story = false;   // The explanation has it, at least as context.
    bool is_bystander = false;  // It is about other nodes or keys than the finding.

    // arrange() sets these.
    std::size_t rank = 0;      // The row that matters most has 0.
    std::size_t left_out = 0;  // the number of events between the previous row and this one
  };

  std::string title;
  Window window;
  std::vector<std::string> lanes;              // their names
  std::vector<NodeStates::Stretch> stretches;  // The number of a node is that of its lane.
  std::vector<Row> rows;
  std::size_t left_out_at_end = 0;

  std::size_t left_out() const;
  // Returns "2.100 s to 2.400 s: 400 of 1234 events".
  std::string extent() const;
};

std::string_view to_string(SpaceTime::Kind kind);

// Takes rows in which messages are ordered by their sending, and orders them by `at`. Keeps at most
// `max_rows`: first the marked ones and the story, then those near to a mark or to one of the
// `moments`. Faults and log lines are kept from farther away than messages, and bystanders only
// from nearby.
void arrange(SpaceTime& diagram, const std::vector<Time>& moments, std::size_t max_rows);

// Returns an image that needs no other file, for light and dark screens and for paper. Long texts
// are wrapped. The page draws the same value with page/space_time.js.
std::string space_time_svg(const SpaceTime& diagram);

}  // namespace faultline
