// The one loop of all searches: a source proposes runs, and sees what came of them. Commands only
// choose their sources and print. One thread.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/search/engine/runner.hpp"

namespace faultline {

class RunSource {
 public:
  virtual ~RunSource() = default;

  // Returns the next trial, or nullopt if there is none before another outcome is known.
  virtual std::optional<Trial> propose() = 0;
  // Returns whether the search goes on. If it does not, no further trial begins.
  virtual bool see(FinishedTrial finished) = 0;
  // Returns whether another process, such as a shard, may still give this source work.
  virtual bool awaits_others() const { return false; }
};

enum class Outcomes : std::uint8_t {
  // The source sees each outcome at once, also those that come after it has ended the search.
  as_they_end,
  // The number of jobs changes nothing. Trials that follow the end of the search leave no trace.
  in_order
};

// Returns when the source has no more trials or has ended the search, or the runner is stopped.
void search(Runner& runner, RunSource& source, Outcomes outcomes);

}  // namespace faultline
