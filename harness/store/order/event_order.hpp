// EventOrder: the order of a history whose lines are in another than that of time, as when the logs
// of several clients were put together. One thread.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>

#include "harness/core/result.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline {

class EventOrder {
 public:
  // To be told of each op of the history, in the order of the lines; of the nemesis's, too.
  void see(const Op& op, bool has_time) {
    if (!has_time) {
      untimed_ = untimed_ || !op.is_nemesis();
    } else if (op.time < latest_) {
      goes_back_ = true;
    } else {
      if (first_ == kNone) first_ = op.time;
      latest_ = op.time;
    }
  }

  // Puts the ops into the order of time if the lines are not in it. Of ops at the same time the
  // invocations come first, so that no order is made up: whoever writes some lines late may have
  // written others late, too. Where several clients end an operation and begin the next at once,
  // some go on as further processes (interval_history.hpp).
  // Error: it cannot be known; a client's own ops are out of order, or some have no time.
  // `numbered`: the lines are in an order that one recorder, if it was one, has given them.
  Result<void> settle(const Source& source, RecordedHistory& history, bool numbered = false) const;

  bool has_untimed() const { return untimed_; }
  // Any that differ, that is.
  bool has_times() const { return goes_back_ || latest_ > first_; }

 private:
  static constexpr Time kNone = std::numeric_limits<Time>::min();

  Time first_ = kNone;
  Time latest_ = kNone;
  bool untimed_ = false;
  bool goes_back_ = false;
};

// The error of a history of which nothing tells the order: neither times nor anything else do, and
// the ops of each client are in one piece, as if their files had been put together. Only an order
// that matters is missed: clients that share no object have none.
Result<void> require_known_order(const Source& source, const RecordedHistory& history);

// Whether anything besides the lines tells in which order the ops were: times, or indices.
bool is_order_known(const RecordedHistory& history);

// Moves ops and lines: position i gets what was at order[i].
void reorder(RecordedHistory& history, const std::vector<std::size_t>& order);

}  // namespace faultline
