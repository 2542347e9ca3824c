// IntervalHistory: a history out of operations of which each is known by the time it was called and
// the time it returned (Porcupine's Operation), in whatever order they come.
//
// An interval is closed at both ends: of events at the same nanosecond the invocations come first,
// so that no order is made up. Only a client's own ops, if they never overlap, are one behind the
// other where they touch, in the order of its lines if it began and ended several at once; of
// clients that touch at the same nanosecond that can be said of one an object, and is said of one
// that sees another value then. A client that has several operations open, or goes on after one
// whose end is unknown, gets further processes, so that each has one op open at a time: its number
// and that of all clients, or twice that, and so on, as Jepsen numbers them. One thread; owns what
// it is given.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

class IntervalHistory {
 public:
  // Ids of clients are below it, to leave room for further processes.
  static constexpr std::int64_t kMostClients = 1'000'000'000;

  void reserve(std::size_t operations);

  // Both ops without their process; the completion's time is kNever if the end is unknown.
  void add(Process client, Op invoked, Op completed, std::uint32_t line);
  std::size_t size() const { return lines_.size(); }
  // Returns the invocation and the completion of each operation, in the order they were added.
  History& ops() { return ops_; }

  // Drops operations that stand there twice, on lines that are equal in all, if their client did
  // one thing at a time otherwise: it cannot have begun and ended both at once, so that somebody
  // sent the line again. Gives these lines.
  std::vector<std::uint32_t> drop_repeated(std::string_view text);

  // The line where a second recording seems to begin, whose clock began anew: from there on clients
  // are back where they were, and did two things at a time if it is one history.
  std::optional<std::uint32_t> second_recording() const;

  // Moves the events, in their order, into `history`, which has no ops yet, and adds a note on how
  // further processes are numbered. Whether clients are told must be known there.
  void finish(RecordedHistory& history) &&;

 private:
  struct Event {
    Time time;
    bool is_completion;
    std::uint32_t interval;
    auto key() const { return std::tuple(time, is_completion, interval); }
  };
  struct Client {
    std::vector<Process> free;
    Process processes = 0;
  };
  using Events = std::vector<Event>;
  // Says what happens to an operation at a moment.
  enum Step : unsigned { kEnds = 1, kLastsNoTime = 2, kBegins = 4 };
  // Holds what a client does at a moment.
  struct Turn {
    unsigned steps = 0;
    unsigned instants = 0;  // operations that lasted no time
    std::vector<Value> objects;
    const Value* last = nullptr;  // of the operation that ends
    const Value* seen = nullptr;  // by the one that begins, if it is a read
    bool sees_another() const {
      const bool goes_on = last != nullptr && seen != nullptr && objects.front() == objects.back();
      return goes_on && *last != *seen;
    }
  };

  std::vector<std::uint32_t> repeated_intervals(std::string_view text) const;
  Process client_of(std::uint32_t interval) const;
  Step step_of(const Event& event) const;
  void add(const Event& event, Turn& turn) const;
  // `parts`: of each interval, if only those of the same part are compared.
  std::set<Process> overlapping_clients(const std::vector<std::uint32_t>& parts = {}) const;
  static std::set<Process> clients_that_go_on(const std::map<Process, Turn>& turns);
  std::set<Process> clients_out_of_order() const;
  // True: lines told the order of what some client did.
  bool let_clients_go_on(Events& events) const;
  Process claim(Process client);

  std::vector<Op> ops_;  // of each interval its invocation and its completion
  std::vector<std::uint32_t> lines_;
  Process clients_end_ = 0;             // behind the greatest number of a client
  Process next_process_ = 0;            // if there are too many to number them by client; else 0
  std::map<Process, Client> clients_;   // that have begun
  std::map<Process, Process> further_;  // of each further process its client
};

}  // namespace faultline::formats
