// Moment: where in a stored run the debugger begins. Pure functions of what is stored.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/op.hpp"
#include "harness/recordings/recorded_run.hpp"

namespace faultline::debug {

struct Moment {
  enum class Kind : std::uint8_t {
    time,
    send,         // the last one before the time
    failure,      // a crash or an exit just before the time
    any_failure,  // the last one of the whole run up to then
  };
  Kind kind = Kind::time;
  Time time = 0;
  std::vector<NodeId> nodes = {};  // If it is empty, any node will do.
  NodeId receiver = kClients;
  std::string description = {};  // "before it sends this to n1: vote, term 2"
  bool may_be_too_late = false;  // If the program has ended by then, its last moment will do.
  Time earliest = 0;             // No send before this time is meant.

  // A client may follow a redirection, so the answer can come from another node than `nodes`.
  bool is_answer() const { return kind == Kind::send && receiver == kClients; }
};

// Returns the moment that the run's findings blame, or the beginning of a run that has none.
Moment blamed_moment(const RecordedRun& recorded, const History& history);
// Lines count from 1. Throws UsageError if the run's story has no such line.
Moment moment_of_story_line(const RecordedRun& recorded, const History& history, std::size_t line);

}  // namespace faultline::debug
