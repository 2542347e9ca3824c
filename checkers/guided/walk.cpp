#include "checkers/guided/walk.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace faultline::guided {
namespace {

constexpr std::uint64_t kDomainOfOps = std::uint64_t{1} << 62;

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
    const Choice choice = choices_.back();
    choices_.pop_back();
    while (order_.size() > choice.depth) undo();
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
  if (!visited_.insert({state->low ^ taken_.low, state->high ^ taken_.high}).second) return;
  longest_ = std::max(longest_, order_.size());
  if (pending_.due() > guide_->tasks[obstacle_].end) {
    obstacle_ = pending_.by_end.first()->op;
    steps_at_obstacle_ = 0;
  }
  find_open();
  const std::size_t before = choices_.size();
  for (const std::uint32_t op : open_) {
    const Move move = guide_->judge(op, pending_);
    if (move.is == Move::Is::refused) continue;
    if (move.is == Move::Is::forced) choices_.resize(before);
    choices_.push_back({move.cost, op, static_cast<std::uint32_t>(order_.size())});
    if (move.is == Move::Is::forced) return;
  }
  std::sort(choices_.begin() + static_cast<std::ptrdiff_t>(before), choices_.end(),
            [](const Choice& a, const Choice& b) {
              return std::tie(a.cost, a.op) > std::tie(b.cost, b.op);
            });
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
  if (kind.used-- == kind.crashed.size()) crashed_kinds_.restore(kind.crashed.front());
}

std::size_t Walk::memory_bytes() const {
  return visited_.bucket_count() * (sizeof(Fingerprint) + 1) +
         choices_.capacity() * sizeof(Choice) + guide_->memory_bytes();
}

}  // namespace faultline::guided
