#include "nemeses/point/aims.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/avoided.hpp"

namespace faultline::point {
namespace {

constexpr std::array<std::string_view, 12> kAimNames{
    "rare",     "common",   "starting", "leader",       "successor",    "follower",
    "absentee", "catch-up", "message",  "first-change", "early-change", "amid"};

constexpr std::array kChanges{PointCall::create,   PointCall::write,  PointCall::sync,
                              PointCall::truncate, PointCall::rename, PointCall::unlink};

using Burst = std::vector<const PointCount*>;

bool is_file_point(const PointCount& point) {
  return is_on_file(call_of(point.name).value_or(PointCall::open));
}

Time last_time_of(const PointCount& point) {
  Time last = 0;
  for (const auto& [node, time] : point.last) last = std::max(last, time);
  return last;
}

// Groups the points that were first reached in quick succession, such as the calls of a snapshot.
// A trap snaps at its first snare, so the later calls of a burst are hit only if it has just one.
std::vector<Burst> bursts_of(Burst points) {
  constexpr Duration kGap = 50 * kMillisecond;
  std::ranges::stable_sort(points, {}, [](const PointCount* point) {
    return std::pair(is_file_point(*point), point->first);
  });
  std::vector<Burst> bursts;
  const PointCount* before = nullptr;
  for (const PointCount* point : points) {
    const bool follows = before != nullptr && is_file_point(*before) == is_file_point(*point) &&
                         point->first - before->first <= kGap;
    if (!follows) bursts.emplace_back();
    bursts.back().push_back(point);
    before = point;
  }
  return bursts;
}

std::uint64_t slots_of(const Burst& burst) {
  std::uint64_t slots = 0;
  for (const PointCount* point : burst) slots = std::max(slots, point->slots);
  return slots;
}

// Some things happen once in a run, so the first time must be open to faults, too.
void add_snare_for_new(int nodes, Rng& rng, Trap& trap) {
  std::vector<Trap::Snare> snares;
  std::vector<std::uint32_t> weights;
  for (const PointCall call : kChanges) {
    for (const PointFault fault : all_point_faults()) {
      snares.push_back({std::string(name_of(call)), fault, true});
      weights.push_back(weight_of(fault, name_of(call), nodes));
    }
  }
  trap.snares.push_back(snares[rng.weighted(weights)]);
}

// Nobody knows how many steps the work has, so each order of magnitude is as likely. A call that is
// repeated at once counts as one step, since a loop of writes would otherwise get most strikes.
Trap trap_amid_work(Rng& rng) {
  const std::int64_t steps = std::int64_t{4} << rng.between(0, 3);
  Trap trap{.count = rng.between(1, steps), .quiet = 20 * kMillisecond};
  for (const PointCall call : kChanges)
    trap.snares.push_back({std::string(name_of(call)), {Effect::kill}});
  return trap;
}

}  // namespace

std::optional<Search> Search::parse(const Value& value) {
  Value::List parts = value.items();
  std::optional<PointFault> fault;
  if (parts.size() == 4 && parts[3].is_text()) fault = PointFault::named(parts[3].text());
  if (fault) parts.pop_back();
  if (parts.size() != 3 || !parts[0].is_text() || !parts[1].is_text() || !parts[2].is_integer()) {
    return std::nullopt;
  }
  const auto* const name = std::ranges::find(kAimNames, parts[0].text());
  if (name == kAimNames.end()) return std::nullopt;
  return Search{static_cast<AimKind>(name - kAimNames.begin()), parts[1].text(), parts[2].integer(),
                fault};
}

void Aims::look(std::vector<PointCount> points, Time now, Time calm_since) {
  points_ = std::move(points);
  now_ = now;
  for (const PointCount& point : points_) {
    max_slots_ = std::max(max_slots_, point.slots);
    // The end of a fault still has its effects for a while.
    const bool was_in_calm = last_time_of(point) - setup_.election > calm_since;
    if (was_in_calm) come_in_calm_.insert(point.name);
  }
  std::erase_if(points_, [this](const PointCount& point) {
    const bool is_avoided = avoids(avoided_file_of(point.name));
    std::erase_if(setup_.preferred, [&](const PointPair& pair) {
      return is_avoided && pair.id == point_id(point.name);
    });
    return is_avoided;
  });
  if (calm_since != kNever) look_for_leader();
}

bool Aims::avoids(const std::string& name) const {
  // A power failure kills, too.
  if (name == avoided_name(Effect::power) && avoids(avoided_name(Effect::kill))) return true;
  return std::ranges::count(setup_.avoided, name) > 0;
}

PointFault Aims::unless_avoided(PointFault fault) const {
  if (!avoids(avoided_name(fault.effect))) return fault;
  for (const Effect effect : {Effect::kill, Effect::power, Effect::pause, Effect::isolate}) {
    if (!avoids(avoided_name(effect))) return {effect, true};
  }
  return fault;
}

bool Aims::is_rare(const PointCount& point) const {
  constexpr std::uint64_t kOneIn = 4;
  return point.slots <= std::max<std::uint64_t>(1, max_slots_ / kOneIn);
}

bool Aims::is_of_leader(const PointCount& point) const {
  const auto found = exclusive_.find(point.name);
  return found != exclusive_.end() && found->second > 0;
}

// A leader is a node that keeps sending messages of a kind that the others do not send.
void Aims::look_for_leader() {
  std::map<NodeId, std::vector<const PointCount*>> alone;
  for (const PointCount& point : points_) {
    if (!matches_point("send node", point.name) || is_rare(point)) continue;
    Nodes senders;
    for (const auto& [node, time] : point.last) {
      if (now_ - time <= setup_.election / 2) senders.push_back(node);
    }
    if (senders.size() == 1) alone[senders.front()].push_back(&point);
    if (senders.size() > 1) --exclusive_[point.name];
  }
  leader_.reset();
  std::uint64_t most = 0;
  for (const auto& [node, its] : alone) {
    std::uint64_t times = 0;
    for (const PointCount* point : its) times += point->times;
    if (times > most) leader_ = node;
    most = std::max(most, times);
  }
  if (!leader_) return;
  for (const PointCount* point : alone[*leader_]) ++exclusive_[point->name];
}

// Returns the weight with which the pair is drawn. Each try divides it by eight. A point that was
// reached only once counts less, since it may never come again.
std::uint32_t Aims::promise(const PointCount& point, PointFault fault, Occasion occasion) const {
  constexpr std::uint32_t kUntried = 64;
  if (is_disk_error(fault.effect) && !has_disk_errors_) return 0;
  if (!setup_.avoided.empty() && avoids(avoided_name(fault.effect))) return 0;
  const auto tried = tries_.find({point.name, fault, occasion});
  const int tries = tried == tries_.end() ? 0 : std::min(tried->second, 2);
  // A sync of the steady load that takes long shows whether answers wait for it.
  const bool holds_answers =
      fault.effect == Effect::delay && call_of(point.name) == PointCall::sync && !is_rare(point);
  const std::uint32_t weight = holds_answers ? 40 : weight_of(fault, point.name, setup_.nodes);
  return weight * (kUntried >> (3 * tries)) * (point.slots > 1 ? 3 : 1);
}

std::uint32_t Aims::promise(const Points& points, Occasion occasion) const {
  const std::vector<PointFault> faults = all_point_faults();
  std::uint32_t sum = 0;
  for (const PointCount* point : points) {
    for (const PointFault fault : faults) sum += promise(*point, fault, occasion);
  }
  return sum;
}

// Draws one pair of one of the points and a fault.
void Aims::add_snare(const Points& points, Occasion occasion, Rng& rng, Trap& trap) const {
  if (promise(points, occasion) == 0) return;
  const std::vector<PointFault> faults = all_point_faults();
  std::vector<std::uint32_t> weights;
  for (const PointCount* point : points) {
    for (const PointFault fault : faults) weights.push_back(promise(*point, fault, occasion));
  }
  const std::size_t drawn = rng.weighted(weights);
  trap.snares.push_back({points[drawn / faults.size()]->name, faults[drawn % faults.size()]});
}

void Aims::add_preferred(Rng& rng, Trap& trap) const {
  for (const PointPair& pair : setup_.preferred) {
    if (rng.chance(1, 2)) trap.snares.push_back({"#" + pair.id, pair.fault});
  }
}

// Draws a burst, and waits for it or for any that is rarer.
Aims::Wait Aims::draw_rare(Occasion occasion, Rng& rng) const {
  constexpr std::size_t kPointsPerSnare = 12;
  Points rare;
  for (const PointCount& point : points_) {
    const bool may_come = occasion != Occasion::calm || come_in_calm_.contains(point.name);
    if (is_rare(point) && may_come && !is_while_starting(point.name)) rare.push_back(&point);
  }
  const std::vector<Burst> bursts = bursts_of(std::move(rare));
  std::vector<std::uint32_t> weights{1};  // The first stands for no burst.
  for (const Burst& burst : bursts) weights.push_back(promise(burst, occasion));
  const std::size_t drawn = rng.weighted(weights);
  const std::uint64_t max_slots = drawn == 0 ? 0 : slots_of(bursts[drawn - 1]);

  Wait wait;
  add_preferred(rng, wait.trap);
  for (std::size_t i = 0; i < bursts.size(); ++i) {
    // One that promises little should seldom take the place of the burst that was drawn.
    const bool is_worth_it = rng.below(weights[drawn]) < std::uint64_t{2} * weights[i + 1];
    if (slots_of(bursts[i]) > max_slots || !is_worth_it) continue;
    for (std::size_t covered = 0; covered < bursts[i].size(); covered += kPointsPerSnare) {
      add_snare(bursts[i], occasion, rng, wait.trap);
    }
  }
  if (rng.chance(1, 2)) add_snare_for_new(setup_.nodes, rng, wait.trap);
  wait.patience = occasion == Occasion::calm ? rng.between(3 * setup_.election, 7 * setup_.election)
                                             : 2 * setup_.election;
  return wait;
}

Aims::Wait Aims::draw_leading(AimKind kind, Rng& rng) const {
  const std::vector<PointFault> faults{{Effect::isolate, false}, {Effect::isolate, false},
                                       {Effect::isolate, true},  {Effect::isolate, true},
                                       {Effect::power, true},    {Effect::kill, false},
                                       {Effect::pause, true}};
  const std::vector<int> later{0, 0, 0, 1, 2, 2, 3, 4, 6};
  const PointFault fault = rng.pick(faults);
  Wait wait{{}, setup_.election};
  for (const PointCount& point : points_) {
    if (is_of_leader(point)) wait.trap.snares.push_back({point.name, fault});
  }
  if (kind == AimKind::leader) {
    wait.trap.count = rng.between(1, 6);  // so that it is not always a heartbeat
    return wait;
  }
  wait.trap.quiet = setup_.election / 2;
  wait.trap.later = rng.pick(later);
  wait.patience = 5 * setup_.election;
  return wait;
}

// When a leader is lost, a node first stores that it is a candidate, another one its vote.
Aims::Wait Aims::draw_change(AimKind kind, Rng& rng) const {
  Wait wait{{}, 5 * setup_.election};
  for (const PointCall call : {PointCall::write, PointCall::sync, PointCall::rename}) {
    wait.trap.snares.push_back({std::string(name_of(call)), {Effect::power, true}});
  }
  wait.trap.quiet = setup_.election / 2;
  if (kind == AimKind::early_change) wait.trap.count = rng.between(2, 5);
  return wait;
}

// A snapshot that is installed has the same files as one that is taken, but it comes first. So the
// trap counts calls, whatever their files.
Aims::Wait Aims::draw_catch_up(Rng& rng) const {
  struct Choice {
    PointCall call = PointCall::sync;
    PointFault fault;
    std::int64_t max_count = 1;
    std::uint32_t weight = 1;
  };
  constexpr std::array<Choice, 10> kChoices{{{PointCall::sync, {Effect::delay}, 3, 8},
                                             {PointCall::sync, {Effect::kill}, 6, 4},
                                             {PointCall::sync, {Effect::power, true}, 6, 2},
                                             {PointCall::sync, {Effect::eio}, 4, 1},
                                             {PointCall::write, {Effect::kill, true}, 30, 5},
                                             {PointCall::write, {Effect::enospc}, 4, 1},
                                             {PointCall::rename, {Effect::kill}, 3, 3},
                                             {PointCall::rename, {Effect::power, true}, 3, 2},
                                             {PointCall::truncate, {Effect::kill, true}, 3, 2},
                                             {PointCall::unlink, {Effect::power, true}, 3, 1}}};
  std::vector<std::uint32_t> weights;
  weights.reserve(kChoices.size());
  for (const Choice& choice : kChoices) weights.push_back(choice.weight);
  const Choice& drawn = kChoices.at(rng.weighted(weights));
  return {{.snares = {{std::string(name_of(drawn.call)), drawn.fault}},
           .count = rng.between(1, drawn.max_count)},
          4 * setup_.election};
}

// Draws a point of the steady load, or one of the start.
Aims::Wait Aims::draw_current(bool is_start, Occasion occasion, Rng& rng) const {
  Points points;
  for (const PointCount& point : points_) {
    const bool is_current = !is_rare(point) && now_ - last_time_of(point) <= setup_.election;
    if (is_start ? is_while_starting(point.name) : is_current) points.push_back(&point);
  }
  // In the first moments nothing counts as rare yet, although much of it never comes again.
  const auto is_seldom = [](const PointCount* point) { return point->times < 10; };
  if (!is_start && !std::ranges::all_of(points, is_seldom)) std::erase_if(points, is_seldom);
  Wait wait{{}, 2 * setup_.election};
  if (is_start) add_preferred(rng, wait.trap);
  add_snare(points, occasion, rng, wait.trap);
  // The node may not get there: some points belong only to its first start.
  if (is_start) add_snare(points, occasion, rng, wait.trap);
  return wait;
}

bool Aims::has_holds() const {
  return std::ranges::any_of(points_, [](const PointCount& point) {
    return point.name == kLongHoldPoint || point.name == kShortHoldPoint;
  });
}

Aims::Wait Aims::draw(AimKind kind, Occasion occasion, Rng& rng) const {
  // While a thread was held, the others may have stored what it had half done.
  if (has_holds() && (kind == AimKind::common || kind == AimKind::rare) && rng.chance(7, 8)) {
    const Effect effect = rng.chance(1, 2) ? Effect::kill : Effect::power;
    if (!avoids(avoided_name(effect)))
      return {{.snares = {{std::string(kLongHoldPoint), {effect}}}}, setup_.election};
  }
  Wait wait;
  if (kind == AimKind::leader || kind == AimKind::successor) {
    wait = draw_leading(kind, rng);
    // No node stands out if the system has no leader.
    if (wait.trap.snares.empty()) kind = kind == AimKind::leader ? AimKind::common : AimKind::rare;
  }
  if (kind == AimKind::amid) wait = {trap_amid_work(rng), 2 * setup_.election};
  if (kind == AimKind::catch_up) wait = draw_catch_up(rng);
  if (kind == AimKind::follower || kind == AimKind::absentee) {
    wait = {{.snares = {{"send node", {Effect::pause, true}}}}, setup_.election};
  }
  if (kind == AimKind::message) {
    wait = {{.snares = {{"send", {Effect::power, true}}},
             .count = rng.chance(1, 2) ? 1 : rng.between(1, 3)},
            setup_.election / 4};
  }
  if (kind == AimKind::first_change || kind == AimKind::early_change) wait = draw_change(kind, rng);
  if (kind == AimKind::rare) wait = draw_rare(occasion, rng);
  if (kind == AimKind::common || kind == AimKind::starting) {
    wait = draw_current(kind == AimKind::starting, occasion, rng);
  }
  for (Trap::Snare& snare : wait.trap.snares) {
    if (is_disk_error(snare.fault.effect) && !has_disk_errors_) snare.fault = {Effect::kill};
  }
  // Most delays outlast an election. Those of sequences may outlast several moves.
  const Duration longest = (kind == AimKind::amid ? 8 : 4) * setup_.election;
  const bool is_long = setup_.nodes > 1 && rng.chance(3, 4);
  const Duration delay = is_long ? rng.between(2 * setup_.election, longest)
                                 : rng.between(setup_.election / 20, setup_.election / 2);
  wait.trap.delay = delay / kMillisecond * kMillisecond;
  return wait;
}

void Aims::note_hit(const Strike& strike, Occasion occasion) {
  ++tries_[{strike.point, strike.fault, occasion}];
  std::erase(setup_.preferred, PointPair{point_id(strike.point), strike.fault});
}

}  // namespace faultline::point
