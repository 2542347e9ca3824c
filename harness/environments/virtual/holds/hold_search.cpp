#include "harness/environments/virtual/holds/hold_search.hpp"

#include <algorithm>

#include "harness/core/hold.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint32_t kWeightOfSynchronization = 8;
constexpr Duration kRare = 100 * kMillisecond;  // A place is rare if it takes so long to come.

std::uint32_t weight_of_kind(const Place& place) {
  if (place.kind == Place::Kind::synchronization) return kWeightOfSynchronization;
  return place.kind == Place::Kind::call ? 2 : 1;
}

}  // namespace

// Nobody knows how long the other threads need to do harm, so each run has a scale of its own.
HoldSearch::HoldSearch(Rng rng, Time now, int nodes, const Pace& pace)
    : begun_(now),
      nodes_(nodes),
      gaps_(std::max<std::int64_t>(pace.hold_gaps, 1)),
      usual_length_(pace.holds > 0 ? pace.holds
                                   : rng.pick(std::vector{5, 20, 20, 50, 50, 150}) * kMillisecond),
      first_visits_per_hold_(rng.pick(std::vector{4U, 16U, 16U, 64U})),
      prefers_rare_(rng.chance(1, 2)),
      next_(now) {}

std::optional<Duration> HoldSearch::discover(const Place& place, Time now, bool is_starting,
                                             Rng rng) {
  rng = rng.split(known_.size());
  numbers_[&place] = known_.size();
  known_.push_back({&place, now - begun_, is_starting});
  // A large program has thousands of places on its way up, and must still get there.
  const auto crowding = static_cast<std::uint32_t>(std::ssize(known_) / 50 * gaps_);
  if (!rng.chance(weight_of_kind(place),
                  kWeightOfSynchronization * (first_visits_per_hold_ + crowding)))
    return std::nullopt;
  return draw_length(rng);
}

void HoldSearch::note_visit(const Place& place, Duration waited, bool is_starting) {
  const auto number = numbers_.find(&place);
  if (number == numbers_.end()) return;
  KnownPlace& known = known_[number->second];
  known.waited = waited;
  known.is_of_start = known.is_of_start && is_starting;
  known.taken_until = 0;
}

// Most rare places of a large server belong to its start and to its timers. So those of the start
// count little, and half of the runs go for the code that serves requests instead.
std::uint32_t HoldSearch::weight_of(const KnownPlace& known) const {
  constexpr std::uint32_t kUntried = 64;
  constexpr std::uint32_t kPreferred = 6;
  const bool is_rare = known.waited >= kRare;
  if (known.place->kind == Place::Kind::entry && !is_rare) return 1;
  if (known.is_of_start) return weight_of_kind(*known.place);
  return weight_of_kind(*known.place) * (is_rare == prefers_rare_ ? kPreferred : 1) *
         (1 + kUntried / (1 + known.tries));
}

// Most are about usual. Some only let the next thread go first, and a few outlast time-outs.
Duration HoldSearch::draw_length(Rng& rng) const {
  const std::uint64_t drawn = rng.below(100);
  if (drawn < 10) return rng.between(10, 1000) * kMicrosecond;
  const Duration scale = (drawn < 98 ? 1 : 12) * usual_length_ / kMillisecond;
  return rng.between(1 + scale / 4, 1 + 2 * scale) * kMillisecond;
}

// Each node has a held thread for at most half of the time.
std::optional<HoldSearch::Choice> HoldSearch::draw(Time now, Rng& rng) {
  constexpr Duration kMinGap = 5 * kMillisecond;
  constexpr Duration kMaxArrears = 100 * kMillisecond;
  constexpr int kDrawsPerDoubling = 2000;  // A run of hours must not be filled with holds.
  if (++draws_ % kDrawsPerDoubling == 0) gaps_ *= 2;
  const Duration length = draw_length(rng);
  next_ = std::max(next_, now - kMaxArrears) + gaps_ * std::max(kMinGap, 2 * length / nodes_);
  std::vector<std::uint32_t> weights;
  weights.reserve(known_.size());
  for (const KnownPlace& known : known_)
    weights.push_back(known.taken_until > now ? 0 : weight_of(known));
  if (std::ranges::max(weights) == 0) return std::nullopt;
  KnownPlace& drawn = known_[rng.weighted(weights)];
  ++drawn.tries;
  drawn.taken_until = now + Hold::kPatience;
  return Choice{drawn.place, length};
}

// A kill costs a restart, so each one tries several places. Those must be reached soon, and the
// holds must outlast the period with which other threads write to the disk.
std::vector<HoldSearch::Choice> HoldSearch::draw_before_kill(Rng& rng) {
  usual_length_ = 5 * kMillisecond;  // Other long holds would end first, and get the kill.
  std::vector<std::uint32_t> weights;
  weights.reserve(known_.size());
  for (const KnownPlace& known : known_)
    weights.push_back(known.waited < kRare ? weight_of_kind(*known.place) : 0);
  std::vector<Choice> choices;
  if (std::ranges::count(weights, 0U) == std::ssize(weights)) return choices;
  const Duration length = rng.pick(std::vector{150, 150, 300, 600}) * kMillisecond;
  for (std::int64_t left = rng.between(4, 24); left > 0; --left)
    choices.push_back({known_[rng.weighted(weights)].place, length});
  return choices;
}

}  // namespace faultline::virtual_time
