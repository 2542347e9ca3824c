#include "checkers/guided/walk.hpp"

#include <algorithm>
#include <bit>
#include <tuple>
#include <utility>

namespace faultline::guided {
namespace {

constexpr std::uint64_t kDomainOfOps = std::uint64_t{1} << 62;
constexpr std::uint64_t kPatience = 2048;  // A walk first restarts after so many steps in vain.
constexpr std::uint64_t kStepsBack = 32;
constexpr std::uint64_t kNoiseLevels = 8;
constexpr std::uint64_t kStepsToReconsider = 16384;

// Returns the n-th number of 1 1 2 1 1 2 4 1 1 2 ..., counting from 1.
std::uint64_t luby(std::uint64_t n) {
  while (!std::has_single_bit(n + 1)) n -= std::bit_floor(n) - 1;
  return (n + 1) / 2;
}

}  // namespace

Walk::Walk(std::unique_ptr<Guide> guide)
    : guide_(std::move(guide)), kinds_(2 * guide_->tasks.size() + 1) {
  if (!guide_->conflict.empty()) {
    obstacle_ = guide_->conflict.front();
    return;
  }
  const auto& tasks = guide_->tasks;
  std::vector<OpLists::Entry> begins;
  std::vector<OpLists::Entry> ends;
  std::vector<OpLists::Entry> crashed;
  for (std::uint32_t op = 0; op < tasks.size(); ++op) {
    const Guide::Task& task = tasks[op];
    if (task.required()) {
      begins.push_back({0, task.begin, op});
      ends.push_back({0, task.end, op});
    } else if (!task.useless) {
      if (kinds_[task.kind].crashed.empty()) crashed.push_back({0, task.begin, op});
      kinds_[task.kind].crashed.push_back(op);
    }
  }
  pending_ = {{1, tasks.size(), std::move(begins)}, {1, tasks.size(), std::move(ends)}};
  crashed_kinds_ = {1, tasks.size(), std::move(crashed)};
  obstacle_ = pending_.by_end.first()->op;
  enter();
}

Progress Walk::advance(std::uint64_t steps) {
  for (; steps > 0 && !complete_ && !choices_.empty(); --steps) {
    if (steps_at_obstacle_ >= kPatience + next_restart_ && guide_->allows_restarts) restart();
    if (choices_.empty()) break;
    const Choice choice = choices_.back();
    choices_.pop_back();
    while (order_.size() > choice.depth) undo();
    places_.resize(order_.size() + 1);
    take(choice.op);
    ++steps_at_obstacle_;
    enter();
  }
  if (complete_) return Progress::valid;
  return choices_.empty() ? Progress::invalid : Progress::running;
}

// Adds the choices that the present order leaves.
void Walk::enter() {
  const std::optional<Fingerprint> state = guide_->look(pending_);
  if (!state) return;
  complete_ = pending_.due() == kNone;
  if (complete_) return;
  const Fingerprint place{state->low ^ taken_.low, state->high ^ taken_.high};
  if (is_dominated(place) || !visited_.insert(place).second) return;
  places_.push_back(place);
  ++entered_;
  longest_ = std::max(longest_, order_.size());
  if (pending_.due() > guide_->tasks[obstacle_].end) {
    obstacle_ = pending_.by_end.first()->op;
    steps_at_obstacle_ = restarts_ = next_restart_ = noise_ = 0;
  }
  find_open();
  const std::size_t before = choices_.size();
  for (const std::uint32_t op : open_) {
    const Move move = guide_->judge(op, pending_);
    if (move.is == Move::Is::refused) continue;
    if (move.is == Move::Is::forced) choices_.resize(before);
    choices_.push_back({with_noise(move.cost), op, static_cast<std::uint32_t>(order_.size())});
    if (move.is == Move::Is::forced) return;
  }
  std::sort(choices_.begin() + static_cast<std::ptrdiff_t>(before), choices_.end(),
            [](const Choice& a, const Choice& b) {
              return std::tie(a.cost, a.op) > std::tie(b.cost, b.op);
            });
}

// Returns true if the walk has been here without its last few crashed operations. An order with as
// few of them as possible never passes such a place.
bool Walk::is_dominated(Fingerprint place) const {
  constexpr std::size_t kMaxLooks = 6;
  if (!guide_->allows_dominance) return false;
  for (std::size_t i = 1; i <= std::min(kMaxLooks, crashed_.size()); ++i) {
    if (visited_.contains(place.toggle(crashed_[crashed_.size() - i], kDomainOfOps))) return true;
  }
  return false;
}

void Walk::restart() {
  if (steps_at_obstacle_ >= kStepsToReconsider && !std::exchange(has_reconsidered_, true) &&
      guide_->reconsider()) {
    next_restart_ = steps_at_obstacle_ + longest_;
    noise_ = 0;
    return go_back_to(0);
  }
  const std::uint64_t scale = luby(++restarts_);
  next_restart_ = steps_at_obstacle_ + (scale - 1) * kPatience;
  noise_ = std::uint64_t{2} << rng_.below(kNoiseLevels);
  go_back_to(longest_ - std::min<std::size_t>(longest_, kStepsBack * scale));
}

// Enters the place at this depth again, unless everything was tried from there.
void Walk::go_back_to(std::size_t depth) {
  const std::size_t unfinished = choices_.back().depth;
  if (depth > unfinished) return;
  ++retreats_;
  for (std::size_t i = depth; i <= unfinished; ++i) visited_.erase(places_[i]);
  while (!choices_.empty() && choices_.back().depth >= depth) choices_.pop_back();
  while (order_.size() > depth) undo();
  places_.resize(depth);
  enter();
}

std::uint64_t Walk::with_noise(std::uint64_t cost) {
  if (noise_ == 0) return cost;
  return cost + rng_.below(noise_);
}

void Walk::find_open() {
  const auto& tasks = guide_->tasks;
  const std::uint32_t due = pending_.due();
  for (const std::uint32_t op : open_) kinds_[tasks[op].kind].place = kNone;
  open_.clear();
  const OpLists& required = pending_.by_begin;
  for (const auto* link = required.first(); link->time < due; link = required.next(link)) {
    std::uint32_t& place = kinds_[tasks[link->op].kind].place;
    if (place == kNone) {
      place = static_cast<std::uint32_t>(open_.size());
      open_.push_back(link->op);
    } else if (tasks[link->op].end < tasks[open_[place]].end) {
      open_[place] = link->op;
    }
  }
  const OpLists& crashed = crashed_kinds_;
  for (const auto* link = crashed.first(); link->time < due; link = crashed.next(link)) {
    const Kind& kind = kinds_[tasks[link->op].kind];
    const std::uint32_t op = kind.crashed[kind.used];
    if (kind.place == kNone && tasks[op].begin < due) open_.push_back(op);
  }
}

void Walk::take(std::uint32_t op) {
  order_.push_back(op);
  taken_.toggle(op, kDomainOfOps);
  pending_.by_begin.remove(op);
  pending_.by_end.remove(op);
  guide_->take(op);
  if (guide_->tasks[op].required()) return;
  Kind& kind = kinds_[guide_->tasks[op].kind];
  crashed_.push_back(op);
  if (++kind.used == kind.crashed.size()) crashed_kinds_.remove(kind.crashed.front());
}

void Walk::undo() {
  const std::uint32_t op = order_.back();
  order_.pop_back();
  taken_.toggle(op, kDomainOfOps);
  pending_.by_begin.restore(op);
  pending_.by_end.restore(op);
  guide_->undo(op);
  if (guide_->tasks[op].required()) return;
  Kind& kind = kinds_[guide_->tasks[op].kind];
  crashed_.pop_back();
  if (kind.used-- == kind.crashed.size()) crashed_kinds_.restore(kind.crashed.front());
}

std::size_t Walk::memory_bytes() const {
  return visited_.bucket_count() * (sizeof(Fingerprint) + 1) +
         choices_.capacity() * sizeof(Choice) + guide_->memory_bytes();
}

}  // namespace faultline::guided
