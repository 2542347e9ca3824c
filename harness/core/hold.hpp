// A hold keeps one thread of a node at a place in its code, while all other threads go on. A place
// is named by its function, so the name survives a rebuild:
//
//   FUNCTION before|after CALLEE NUMBER     "add after pthread_mutex_unlock 1"
//   FUNCTION entry NUMBER                   "store.(*Store).compact entry 1"
//   FUNCTION access NUMBER                  "add access 3"
//
// This file says how schedules ask for holds, and how histories record them. Plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/node.hpp"
#include "harness/core/op.hpp"
#include "harness/core/result.hpp"

namespace faultline {

inline const Symbol kThreadHeld = Symbol::of("thread-held");  // the controller's mark

inline bool is_about_holds(Symbol f) {
  return f == kStartHolds || f == kStopHolds || f == kHoldThread;
}

// Returns whether the pattern is the name of the place, or its first words.
bool matches_place(std::string_view pattern, std::string_view place);

// The value of kHoldThread and of kThreadHeld: [place, length, node, from, until, stack, visit],
// with times in microseconds. A schedule may leave out everything after the length.
struct Hold {
  static constexpr Duration kPatience = 15 * kSecond;
  static constexpr Duration kMinLength = 10 * kMicrosecond;

  std::string place;
  Duration length = 0;
  std::string node = "any";
  // The first thread that comes in this period is held. An op counts it from its invocation. A mark
  // has times of the run, and its period ends when the thread came.
  Duration from = 0;
  Duration until = kPatience;
  std::string stack = {};  // It is only for the reader.
  // Unless this is 0, the visits of the place in that period are counted from 1, and this one is
  // held. Such a hold is called a switch.
  std::int64_t visit = 0;

  Value value() const;
  static Result<Hold> parse(const Value& value);
  // Returns the hold that the completion of a mark records, or nullopt for any other op.
  static std::optional<Hold> of(const Op& op);
  // Returns "n2 was held for 40 ms in `compact` (server.c:24), called from `add` (server.c:36)".
  std::string sentence(std::string_view verb = "was held") const;
};

// An environment can hold threads if its ProcessPower is a HoldPower, too.
class HoldPower {
 public:
  virtual ~HoldPower() = default;
  virtual void hold_thread(const Hold& hold, const std::vector<NodeId>& nodes) = 0;
  // From now on it holds threads of these nodes at places of its own choice.
  virtual void start_holds(const std::vector<NodeId>& nodes) = 0;
  // Lets all threads go on, and forgets the holds that still wait.
  virtual void stop_holds() = 0;
  // Returns the holds that have begun since the last call, and the switches that have ended.
  virtual std::vector<Hold> take_holds() = 0;
};

}  // namespace faultline
