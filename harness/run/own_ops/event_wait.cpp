#include "harness/run/own_ops/event_wait.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/tools/log_event.hpp"
#include "harness/run/own_ops/polling.hpp"

namespace faultline {
namespace {

// Often enough to be there while the news is under way; but where answers take their time, nodes
// are asked for a fifth of it only, for their work is to serve the clients.
constexpr Duration kPollInterval = kMillisecond;
constexpr Duration kRestPerQuestion = 4;
constexpr std::int64_t kRarest = 1'000'000;

// Describes the event that an operation waits for.
struct Awaited {
  std::string name;       // empty: whatever is rare
  std::int64_t rare = 0;  // so many times as much else has happened
  std::string node;       // empty: whichever
  Duration then = 0;      // how long to go on

  static std::optional<Awaited> of(const Value& value) {
    const Value::List parts = value.items();
    if (parts.size() < 2 || parts.size() > 3 || !parts[1].is_integer()) return std::nullopt;
    Awaited awaited;
    awaited.then = parts[1].integer();
    if (parts[0].is_integer()) awaited.rare = parts[0].integer();
    if (parts[0].is_text()) awaited.name = log_event(parts[0].text());
    if (parts.size() == 3 && parts[2].is_text()) awaited.node = parts[2].text();
    const bool says_what = (awaited.rare > 0 && awaited.rare <= kRarest) || !awaited.name.empty();
    const bool says_where = parts.size() == 2 || !awaited.node.empty();
    return says_what && says_where ? std::optional(awaited) : std::nullopt;
  }
};

struct Event {
  std::string name;
  NodeId node;
  std::int64_t before;  // so often it had happened
  std::int64_t others;  // and so much else

  bool is(const Awaited& awaited) const {
    if (!awaited.node.empty() && awaited.node != node_name(node)) return false;
    return awaited.name.empty() ? before * awaited.rare <= others : name == awaited.name;
  }
};

class EventWaits {
 public:
  EventWaits(Environment& environment, Target& target, const WaitLimits& limits,
             std::shared_ptr<std::optional<NodeId>> place)
      : environment_(environment), target_(target), limits_(limits), place_(std::move(place)) {}

  std::string objection_to_election(const Op& op) const {
    const bool is_known = op.value.is_integer() && is_patient(op.value.integer());
    return is_known ? "" : "expected how long to go on after the election, in nanoseconds";
  }

  std::string objection_to_event(const Op& op) const {
    const std::optional<Awaited> awaited = Awaited::of(op.value);
    if (awaited && is_patient(awaited->then)) return "";
    return "expected an event, or how rare it is, and how long to go on after it, in nanoseconds";
  }

  void see_fault(const Op& done, bool is_all_well) {
    *place_ = limits_.is_slow && is_all_well ? node_of(done) : std::nullopt;
  }

  Task<Op> wait_for_election(Op op) {
    place_->reset();
    Election election;
    const std::function<Task<bool>()> look = [&] { return look_for_leader(election); };
    const PollTimes times{environment_.clock().now() + limits_.election, rest_after};
    co_await poll_until(environment_.clock(), times, look);
    if (!election.is_won)
      co_return completion(op, OpType::info, Symbol::of("nobody else came to lead"));
    co_await sleep(op.value.integer());
    co_return completion(op, OpType::info);
  }

  Task<Op> wait_for_event(Op op) {
    place_->reset();
    Listening listening{Awaited::of(op.value).value()};
    const std::function<Task<bool>()> look = [&] { return look_for_event(listening); };
    const PollTimes times{environment_.clock().now() + limits_.event, rest_after};
    co_await poll_until(environment_.clock(), times, look);
    if (!listening.heard) co_return completion(op, OpType::info, Symbol::of("it did not happen"));
    const Event& event = *listening.heard;
    *place_ = event.node;
    op.value = Value::List{event.name, listening.awaited.then, node_name(event.node)};
    co_await sleep(listening.awaited.then);
    co_return completion(op, OpType::info);
  }

 private:
  // The first look of each wait only finds out how things were before.
  struct Election {
    bool has_looked = false;
    std::optional<Leader> before = {};
    bool is_won = false;
  };
  struct Listening {
    Awaited awaited;
    bool has_looked = false;
    std::optional<Event> heard = {};
  };

  static Duration rest_after(Duration took) {
    return std::max(kPollInterval, kRestPerQuestion * took);
  }

  // Returns nullopt unless the operation has succeeded and names exactly one node.
  std::optional<NodeId> node_of(const Op& done) const {
    for (NodeId node = 0; node < environment_.size(); ++node) {
      if (done.error.empty() && done.value == Value(node_name(node))) return node;
    }
    return std::nullopt;
  }

  bool is_patient(Duration then) const { return then >= 0 && then <= limits_.election; }

  Task<> sleep(Duration duration) {
    Clock& clock = environment_.clock();
    co_await sleep_until(clock, clock.now() + duration);
  }

  Task<bool> look_for_leader(Election& election) {
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    if (!std::exchange(election.has_looked, true)) {
      election.before = leader;
      had_leader_ = had_leader_ || leader;
      co_return !had_leader_;  // Perhaps nobody ever leads.
    }
    election.is_won = leader && (!election.before || leader->node != election.before->node);
    co_return election.is_won;
  }

  Task<bool> look_for_event(Listening& listening) {
    const std::vector<Event> events = take_events();
    if (!std::exchange(listening.has_looked, true)) co_return false;
    const auto first =
        std::ranges::find_if(events, [&](const Event& one) { return one.is(listening.awaited); });
    if (first != events.end()) listening.heard = *first;
    co_return first != events.end();
  }

  std::vector<Event> take_events() {
    std::vector<Event> events;
    for (const LogLine& line : environment_.take_log_lines()) {
      std::string name = log_event(line.text);
      if (name.empty()) continue;
      const std::int64_t before = times_[name]++;
      events.push_back({std::move(name), line.node, before, all_++ - before});
    }
    return events;
  }

  Environment& environment_;
  Target& target_;
  const WaitLimits limits_;
  std::shared_ptr<std::optional<NodeId>> place_;
  bool had_leader_ = false;
  std::map<std::string, std::int64_t> times_;  // each event has happened
  std::int64_t all_ = 0;                       // of them together
};

Duration draw_then(Rng& rng) {
  constexpr std::array<Duration, 4> kMost{0, kMillisecond, 5 * kMillisecond, 50 * kMillisecond};
  return rng.between(0, kMost[rng.below(kMost.size())]);
}

}  // namespace

Op draw_election_wait(Rng& rng) {
  return invocation(kAwaitElection, Value(draw_then(rng)));
}

Op draw_event_wait(Rng& rng) {
  constexpr std::array<std::int64_t, 4> kRare{8, 16, 32, 64};
  const std::int64_t rare = kRare[rng.below(kRare.size())];
  return invocation(kAwaitEvent, Value::List{rare, draw_then(rng)});
}

Op draw_next_event_wait(Rng& rng) {
  return invocation(kAwaitEvent, Value::List{1, draw_then(rng)});
}

void add_event_waits(OwnOps& ops, Environment& environment, Target& target,
                     const WaitLimits& limits, std::shared_ptr<std::optional<NodeId>> place) {
  const auto waits = std::make_shared<EventWaits>(environment, target, limits, std::move(place));
  ops.after_fault = std::bind_front(&EventWaits::see_fault, waits);
  ops.rows.push_back({kAwaitElection, std::bind_front(&EventWaits::wait_for_election, waits),
                      std::bind_front(&EventWaits::objection_to_election, waits)});
  if (!environment.hears_logs()) return;
  ops.rows.push_back({kAwaitEvent, std::bind_front(&EventWaits::wait_for_event, waits),
                      std::bind_front(&EventWaits::objection_to_event, waits)});
}

}  // namespace faultline
