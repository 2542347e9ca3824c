// A point is one operation of a node on a file or a connection. Its name holds from run to run:
//
//   CALL SUBJECT [CONTEXT...] [starting]     "sync wal/#-#.wal after write", "send client"
//
// The subject is a file without its numbers, or the other end of a connection: "node" or "client".
// The context tells apart the occasions on which a program makes the same call. This file has the
// faults that can strike at a point, and how a history records them. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/op.hpp"
#include "harness/core/result.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// This takes the value of a kStrike, and ends at once. The strike then waits beside all other
// operations, and its invocation has the value kOfTrap (harness/run/traps.hpp).
inline const Symbol kSetTrap = Symbol::of("set-trap");
inline constexpr const char* kOfTrap = "trap";
inline constexpr Duration kTrapPatience = 86'400 * kSecond;

// Returns whether the op is an invocation that a trap has caused, and that no schedule has.
inline bool is_of_trap(const Op& op) {
  return (op.f == kStrike || op.f == kRecover) && op.value == Value(kOfTrap);
}

// The last word of the points that a node reaches before it first sends something to another host.
inline constexpr std::string_view kStarting = "starting";

// A thread reaches one of these points at the end of a hold (hold.hpp).
inline constexpr std::string_view kShortHoldPoint = "hold thread short";
inline constexpr std::string_view kLongHoldPoint = "hold thread long";
inline constexpr Duration kLongHold = 50 * kMillisecond;

enum class PointCall : std::uint8_t {
  open,
  create,
  write,
  sync,
  truncate,
  rename,
  unlink,
  setattr,  // It changes the mode, the owner, the times or an extended attribute.
  connect,
  accept,
  send,
  hold
};
std::string_view name_of(PointCall call);
// Returns the call with which the name of a point begins, or nullopt if it begins with none.
std::optional<PointCall> call_of(std::string_view point);
inline bool is_on_file(PointCall call) {
  return call < PointCall::connect;
}
// Returns whether the point is a call on a file other than `open`.
bool changes_file(std::string_view point);
bool is_while_starting(std::string_view point);
// A place in the code (hold.hpp) is a point, too, as in "hold add after pthread_mutex_unlock 1".
std::string point_at_place(std::string_view place);
// Returns the place of such a point or pattern, and an empty text for any other.
std::string_view place_of(std::string_view point);
// Returns the pattern of all points with that call and subject, as in "sync log starting". The
// subject of a point at a place is the whole place.
std::string call_and_subject(std::string_view point);
// Returns six hexadecimal digits that stand for the name, in every run and on every machine.
std::string point_id(std::string_view point);
// Returns whether the pattern is the point's name, its first words, or "#" and its id. A point
// that ends in "starting" matches only words that end so, too: "sync log starting".
bool matches_point(std::string_view pattern, std::string_view point);

enum class Effect : std::uint8_t {
  // These strike the whole node, which stands still at the point until the nemesis has done it.
  kill,   // Its processes end, and all that they wrote is kept.
  power,  // Its power fails.
  pause,
  isolate,  // It is cut off from the other nodes. After a send, that message still arrives.
  // These change only the call.
  eio,
  enospc,  // Writes to the same file that follow at once fail, too.
  short_write,
  reset,  // The connection is reset, or refused.
  delay   // The call takes long, the message is held back, or the thread is held at its place.
};
std::string_view name_of(Effect effect);
inline bool strikes_node(Effect effect) {
  return effect <= Effect::isolate;
}
inline bool is_disk_error(Effect effect) {
  return effect == Effect::eio || effect == Effect::enospc || effect == Effect::short_write;
}

struct PointFault {
  Effect effect = Effect::kill;
  bool is_after = false;  // The call is carried out first. Only if strikes_node().

  // Returns "kill-before", "isolate-after", "eio" and so on.
  std::string name() const;
  static std::optional<PointFault> named(std::string_view name);
  bool can_strike(PointCall call) const;
  friend auto operator<=>(const PointFault&, const PointFault&) = default;
};

// The value of kStrike: [fault, point, node, count, milliseconds, previous]. A schedule may leave
// out everything after the point. A completion has the full name of the point that was hit.
struct Strike {
  PointFault fault;
  std::string point;       // A schedule may have a pattern here; see matches_point().
  std::string node;        // It is "any" if the first node that gets there is to be hit.
  std::int64_t count = 1;  // The node reaches the point so many times from the invocation on.
  Duration delay = 0;      // The length of Effect::delay.
  std::string previous;    // The point that the node had reached just before; it may be empty.
  std::string stack =
      {};  // The functions that made the call; it follows in the value if it is known.

  Value value() const;
  static Result<Strike> parse(const Value& value);
  // Returns the fault that a completion of kStrike has injected, or nullopt for any other op.
  static std::optional<Strike> of(const Op& op);
  // Returns "n2 was killed after it truncated `log`, before it renamed `snapshot.new`".
  std::string sentence() const;
};

// A pair of a point and a fault as --prefer has it: "3fa2c1:kill-before".
struct PointPair {
  std::string id;  // of the point
  PointFault fault;

  std::string text() const { return id + ":" + fault.name(); }
  static std::optional<PointPair> parse(std::string_view text);
  friend auto operator<=>(const PointPair&, const PointPair&) = default;
};

// Returns how promising the fault is at such a point, relative to the others. The search never
// tries one that has 0.
std::uint32_t weight_of(PointFault fault, std::string_view point, int nodes);
std::vector<PointFault> all_point_faults();

}  // namespace faultline
