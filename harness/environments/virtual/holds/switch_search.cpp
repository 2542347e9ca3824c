#include "harness/environments/virtual/holds/switch_search.hpp"

#include <algorithm>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/environments/virtual/code/function_names.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::int64_t kVisitsPerSwitch = 8;  // The budget of visits is so much larger.

}  // namespace

SwitchSearch::SwitchSearch(Options options, Time now)
    : options_(std::move(options)),
      begun_(now),
      next_(now),
      switches_left_(options_.switches),
      visits_left_(kVisitsPerSwitch * switches_left_) {}

// Bursts become rarer, so that a long run does not cost much more than a short one. What one of
// them has not used is left for the next.
void SwitchSearch::begin_burst(Time now, Rng rng) {
  constexpr Duration kLength = 100 * kMillisecond;
  constexpr int kMaxRefill = 100;
  const Duration age = now - begun_;
  const Duration gap = rng.around(options_.has_pauses ? kSecond / 2 + age / 8 : age);
  burst_.from = std::exchange(next_, now + kLength + gap / kMicrosecond * kMicrosecond);
  burst_.until = options_.has_pauses ? now + kLength : next_;
  burst_.node = rng.pick(options_.nodes);
  burst_.selection = rng.next();
  burst_.has_accesses = rng.chance(2, 3);
  burst_.has_calls = !burst_.has_accesses && rng.chance(1, 2);
  burst_.ranks_places = rng.chance(1, 2);
  burst_.urgent_visits = rng.pick(std::vector{0, 0, 8});
  burst_.places_per_watched = burst_.ranks_places ? rng.pick(std::vector{2U, 3U, 4U}) : 1;
  burst_.visits_per_draw = burst_.ranks_places ? 10'000 : rng.pick(std::vector{2U, 8U, 32U});
  burst_.visits_per_delay = rng.pick(std::vector{0U, 0U, 8U, 32U, 256U});
  burst_.max_visits_of_place = rng.pick(std::vector{128, 512, 4096});
  draw_ = rng.next();
  burst_.is_in_lockstep = burst_.ranks_places && rng.chance(1, 3);
  if (burst_.is_in_lockstep) burst_.places_per_watched = 1;
  ranks_.clear();
  visits_ = {{kThreadStart, 0}, {kProgramExit, 0}};
  const std::int64_t refill = std::min(options_.switches, kMaxRefill);
  switches_left_ = std::max(switches_left_, refill);
  visits_left_ = std::max(visits_left_, kVisitsPerSwitch * refill);
}

bool SwitchSearch::is_on(NodeId node, Time now) const {
  return node == burst_.node && now < burst_.until && switches_left_ > 0 && visits_left_ > 0;
}

std::vector<const Place*> SwitchSearch::watch(CodeFile& file) {
  std::vector<const Place*> places;
  if (burst_.has_accesses) places = file.accesses().sample(Rng(burst_.selection));
  for (const Place& place : file.places().all()) {
    // Among accesses, a place after a call adds no order of threads, and only dilutes the others.
    const bool is_wanted = burst_.has_calls || (place.kind == Place::Kind::synchronization &&
                                                !(burst_.has_accesses && place.is_after));
    if (is_wanted && !is_sanitizer_function(place.name)) places.push_back(&place);
  }
  std::erase_if(places, [this](const Place* place) {
    return !Rng(burst_.selection).split(place->name).chance(1, burst_.places_per_watched);
  });
  for (const Place* const place : places) visits_.emplace(place->name, 0);
  return places;
}

bool SwitchSearch::watches(std::string_view place) const {
  const auto found = visits_.find(place);
  return found != visits_.end() && found->second < burst_.max_visits_of_place;
}

// Delays take little more than a quarter of the time, so that sound tests keep their deadlines.
SwitchSearch::Visit SwitchSearch::visit(std::string_view place, Time now, Rng rng,
                                        const Thread& thread) {
  rng = rng.split(static_cast<std::uint64_t>(--visits_left_));
  if (rng.chance(1, burst_.visits_per_draw)) draw_ = rng.next();
  Visit visit{.number = ++visits_.at(place), .lot = rng.next()};
  visit.key = !burst_.ranks_places ? visit.lot : place == kThreadStart ? 0 : stable_hash(place);
  if (burst_.is_in_lockstep) {
    // Stacks are aligned to this, so the remainder tells the callers of a function apart.
    constexpr std::uint64_t kMinStack = 2048;
    const std::uint64_t call = visit.key + thread.tracee.regs.rsp % kMinStack;
    visit.key = ranks_.try_emplace(call, ranks_.size()).first->second;
  }
  visit.is_urgent = &thread == parent_ && urgent_visits_left_-- > 0 && place != kProgramExit;
  if (burst_.visits_per_delay > 0 && rng.chance(1, burst_.visits_per_delay) &&
      delayed_ < 2 * options_.delay + (now - begun_) / 4) {
    visit.delay = kMillisecond + rng.between(0, options_.delay / kMicrosecond) * kMicrosecond;
    delayed_ += visit.delay;
  }
  return visit;
}

void SwitchSearch::note_start_by(const Thread& parent) {
  parent_ = &parent;
  urgent_visits_left_ = burst_.urgent_visits;
}

std::pair<std::uint64_t, std::uint64_t> SwitchSearch::priority_of(const Visit& visit) const {
  if (burst_.is_in_lockstep) return {UINT64_MAX - visit.key, visit.lot};
  return {visit.key == 0 ? UINT64_MAX : Rng(draw_ ^ visit.key).next(), visit.lot};
}

}  // namespace faultline::virtual_time
