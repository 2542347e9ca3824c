#include "harness/run/own_ops/event_wait.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/tools/log_event.hpp"

namespace faultline {
namespace {

// Often enough to be there while the news is under way; but where answers take their time, nodes
// are asked for a fifth of it only, for their work is to serve the clients.
constexpr Duration kPollInterval = kMillisecond;
constexpr Duration kRestPerQuestion = 4;
constexpr std::int64_t kRarest = 1'000'000;

// What is waited for.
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

class EventWaits final : public Nemesis {
 public:
  EventWaits(std::unique_ptr<Nemesis> nemesis, Environment& environment, Target& target,
             const WaitLimits& limits, std::shared_ptr<std::optional<NodeId>> place)
      : nemesis_(std::move(nemesis)),
        environment_(environment),
        target_(target),
        limits_(limits),
        place_(std::move(place)) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all = nemesis_->functions();
    all.push_back(kAwaitElection);
    if (environment_.hears_logs()) all.push_back(kAwaitEvent);  // else it would never come
    return all;
  }

  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }
  std::vector<Op> healing() const override { return nemesis_->healing(); }

  std::string objection(const Op& op) const override {
    if (op.f == kAwaitElection) {
      const bool is_known = op.value.is_integer() && is_patient(op.value.integer());
      return is_known ? "" : "expected how long to go on after the election, in nanoseconds";
    }
    if (op.f == kAwaitEvent) {
      const std::optional<Awaited> awaited = Awaited::of(op.value);
      const bool is_known = awaited && is_patient(awaited->then);
      return is_known ? ""
                      : "expected an event, or how rare it is, and how long to go on after it, in "
                        "nanoseconds";
    }
    return nemesis_->objection(op);
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    if (op.f == kAwaitElection) {
      Op done = co_await wait_for_election(op);
      co_return done;
    }
    if (op.f == kAwaitEvent) {
      Op done = co_await wait_for_event(op);
      co_return done;
    }
    const bool was_well = nemesis_->healing().empty();
    Op done = co_await nemesis_->invoke(std::move(op));
    place_->reset();
    if (limits_.is_slow && was_well && nemesis_->healing().empty()) *place_ = node_of(done);
    co_return done;
  }

 private:
  // Nothing: it was about none, or more than one.
  std::optional<NodeId> node_of(const Op& done) const {
    for (NodeId node = 0; node < environment_.size(); ++node) {
      if (done.error.empty() && done.value == Value(node_name(node))) return node;
    }
    return std::nullopt;
  }

  Task<Op> wait_for_election(const Op& op) {
    place_->reset();
    Op done = completion(op, OpType::info);
    const bool elected = co_await election();
    if (elected) {
      co_await sleep(op.value.integer());
    } else {
      done.error = Symbol::of("nobody else came to lead");
    }
    co_return done;
  }

  Task<Op> wait_for_event(const Op& op) {
    const std::optional<Awaited> awaited = Awaited::of(op.value);
    assert(awaited && "invoke() has asked for objections");
    place_->reset();
    Op done = completion(op, OpType::info);
    const std::optional<Event> seen = co_await event(*awaited);
    if (!seen) {
      done.error = Symbol::of("it did not happen");
      co_return done;
    }
    *place_ = seen->node;
    done.value = Value::List{seen->name, awaited->then, node_name(seen->node)};
    co_await sleep(awaited->then);
    co_return done;
  }

  bool is_patient(Duration then) const { return then >= 0 && then <= limits_.election; }

  Task<> sleep(Duration duration) {
    Clock& clock = environment_.clock();
    co_await sleep_until(clock, clock.now() + duration);
  }
  Task<> rest_since(Time asked) {
    co_await sleep(
        std::max(kPollInterval, kRestPerQuestion * (environment_.clock().now() - asked)));
  }

  // False: not within the time that there is.
  Task<bool> election() {
    const Clock& clock = environment_.clock();
    Time asked = clock.now();
    const Time deadline = asked + limits_.election;
    const std::optional<Leader> before = co_await target_.leader(environment_);
    had_leader_ = had_leader_ || before;
    if (!had_leader_) co_return false;  // perhaps nobody ever leads
    while (clock.now() < deadline) {
      co_await rest_since(asked);
      asked = clock.now();
      const std::optional<Leader> now = co_await target_.leader(environment_);
      if (now && (!before || now->node != before->node)) co_return true;
    }
    co_return false;
  }

  // The first such event from now on. Nothing: none within the time that there is.
  Task<std::optional<Event>> event(const Awaited& awaited) {
    const Clock& clock = environment_.clock();
    Time asked = clock.now();
    const Time deadline = asked + limits_.event;
    (void)take_events();
    while (clock.now() < deadline) {
      co_await rest_since(asked);
      asked = clock.now();
      for (Event& one : take_events()) {
        if (one.is(awaited)) co_return std::move(one);
      }
    }
    co_return std::nullopt;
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

  std::unique_ptr<Nemesis> nemesis_;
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

std::unique_ptr<Nemesis> with_event_waits(std::unique_ptr<Nemesis> nemesis,
                                          Environment& environment, Target& target,
                                          const WaitLimits& limits,
                                          std::shared_ptr<std::optional<NodeId>> place) {
  if (nemesis->functions().empty()) return nemesis;
  return std::make_unique<EventWaits>(std::move(nemesis), environment, target, limits,
                                      std::move(place));
}

bool waits_for_events(const Nemesis& nemesis) {
  const std::vector<Symbol> functions = nemesis.functions();
  return std::ranges::find(functions, kAwaitElection) != functions.end();
}

}  // namespace faultline
