// These are the messages between a debugger and the Inspector of a virtual world. The debugger
// orders a Trip, and the world runs to a Stop. There it answers questions until the next order.
//
// Only one thread runs at a time, so a moment has a name that holds in every replay: the stretch in
// which a thread runs from one stop of the supervisor to the next, and some counts within it.
// Plain values.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/time.hpp"

namespace faultline::inspection {

struct Stretch {
  Time time = 0;   // of the run, when it begins
  int number = 0;  // among those that begin then
  friend auto operator<=>(const Stretch&, const Stretch&) = default;
};

// Something that happens to the running thread.
struct Event {
  enum class Kind : std::uint8_t {
    visit,    // It is about to execute the instruction at the address.
    change,   // It has changed these bytes,
    access,   // or has read or written them.
    send,     // It is about to send something.
    failure,  // It is about to crash, or to exit with another status than 0.
  };
  Kind kind = Kind::visit;
  std::uint64_t address = 0;
  std::uint64_t size = 0;  // 1, 2, 4 or 8, of which the address is a multiple

  bool is_of_data() const { return kind == Kind::change || kind == Kind::access; }
  friend auto operator<=>(const Event&, const Event&) = default;
};

// Advances to the `count`-th occurrence of the event after the previous move.
struct Move {
  Event event;
  std::uint64_t count = 0;
  friend bool operator==(const Move&, const Move&) = default;
};

struct Position {
  Stretch stretch{kNever};  // With kNever there is no such position.
  std::vector<Move> moves = {};

  bool exists() const { return stretch.time != kNever; }
  friend bool operator==(const Position&, const Position&) = default;
};

// An instruction, in whichever process has loaded its file.
struct Site {
  std::uint64_t file = 0;  // a hash of its content
  std::uint64_t offset = 0;
  // A site in the dynamic loader holds only for the process with this index. A debugger learns of
  // new libraries there, and would otherwise read all of them again after each restart.
  std::uint32_t process = 0;
};

// The processes that are debugged. An empty field fits all.
struct Selection {
  std::vector<NodeId> nodes = {};
  std::string name = {};         // of the executable
  std::uint64_t executable = 0;  // a hash of its content
  bool passes_shells = false;    // These mostly just start the program that is meant.
};

struct Trip {
  Selection selection = {};
  // It ends here at the latest. Without moves that is the first stretch from this one on.
  Position until = {};
  bool awaits_program = false;  // It then goes on until a selected process exists.

  // These are the triggers. They hold for the selected processes, from this time on.
  Time from = 0;
  std::vector<Site> breakpoints = {};
  std::vector<Event> watchpoints = {};
  bool failures = false;
  bool sends = false;
  NodeId receiver = kClients;  // A send to the clients counts when they read it.
  int thread = 0;              // The next three are about this thread.
  bool turns = false;          // the beginning of each of its stretches
  bool steps = false;          // each of its instructions,
  Stretch stepped{kNever};     // or only those of this stretch

  bool passes_triggers = false;  // They do not end the trip, and the last one is noted.
};

// The process that the debugger sees.
struct Shown {
  NodeId node = kClients;
  int thread = 0;  // With 0 no selected process exists.
  std::uint64_t executable = 0;
};

struct Stop {
  enum class Reason : std::uint8_t { arrived, triggered, interrupted, over };
  Reason reason = Reason::arrived;
  Position position = {};
  Position last_turn = {};  // the last stretch of a selected process on this trip
  Position last_trigger = {};
  int similar_triggers = 0;         // the number of earlier triggers in the stretch of the last one
  bool has_missed_watches = false;  // Some watchpoint has lacked a debug register.
  Time time = 0;
  Shown shown = {};
  int signal = 0;  // It is about to end the process,
  int status = 0;  // or the process is about to exit with this.
};

struct ShownProgram {
  std::string path;                 // as the process has it
  std::vector<std::string> code{};  // the paths of all files of code
  bool is_go = false;
  bool has_image = false;  // Its files are not those of the machine.
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Stretch, time, number)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Event, kind, address, size)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Move, event, count)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Position, stretch, moves)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Site, file, offset, process)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Selection, nodes, name, executable, passes_shells)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Trip, selection, until, awaits_program, from, breakpoints,
                                   watchpoints, failures, sends, receiver, thread, turns, steps,
                                   stepped, passes_triggers)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Shown, node, thread, executable)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Stop, reason, position, last_turn, last_trigger,
                                   similar_triggers, has_missed_watches, time, shown, signal,
                                   status)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ShownProgram, path, code, is_go, has_image)

}  // namespace faultline::inspection
