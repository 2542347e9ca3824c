#include "checkers/guided/guided_search.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/guided/plain.hpp"
#include "checkers/linearizability/relaxation.hpp"

namespace faultline::guided {
namespace {

// Parts have so many operations on either side of the obstacle. Each round through them allows
// four times the steps of the one before.
constexpr std::array<std::uint32_t, 7> kReaches = {0, 1, 8, 24, 64, 256, 2048};
constexpr std::uint64_t kFirstStepsOfPart = 8192;
constexpr std::uint64_t kStepsUntilStuck = 2048;

}  // namespace

GuidedSearch::GuidedSearch(const ObjectHistory& object, const Model& model,
                           std::unique_ptr<Guide> guide, bool with_parts)
    : object_(object),
      model_(model),
      with_parts_(with_parts && can_loosen(model)),
      whole_(std::move(guide)) {}

Progress GuidedSearch::advance(std::uint64_t steps) {
  const Progress progress = whole_.advance(steps);
  if (!with_parts_ || progress == Progress::valid) return progress;
  if (obstacle_ != whole_.obstacle() || progress == Progress::invalid) {
    obstacle_ = whole_.obstacle();
    parts_ = 0;
    part_.reset();
    steps_until_part_ = kStepsUntilStuck + object_.ops.size() / 4;
  }
  if (progress == Progress::invalid) {
    while (parts_ < kReaches.size()) {
      if (refute(kFirstStepsOfPart)) return progress;
    }
    part_ops_.clear();
    return progress;
  }
  if (!part_ && whole_.steps_at_obstacle() < steps_until_part_) return progress;
  return refute(steps) ? Progress::invalid : progress;
}

// Goes on with the present part, or begins the next. Returns true if that has no order.
bool GuidedSearch::refute(std::uint64_t steps) {
  if (!part_) begin_part();
  const std::uint64_t before = part_->visited();
  const Progress progress = part_->advance(steps);
  visited_in_parts_ += part_->visited() - before;
  steps_left_in_part_ -= std::min(steps, steps_left_in_part_);
  if (progress == Progress::valid || steps_left_in_part_ == 0) part_.reset();
  return progress == Progress::invalid;
}

void GuidedSearch::begin_part() {
  const std::size_t round = parts_ / kReaches.size();
  std::vector<bool> kept = ops_around_obstacle(kReaches[parts_++ % kReaches.size()]);
  if (std::ranges::count(kept, false) == 0) kept.flip();  // The whole has its own walk.
  steps_left_in_part_ = kFirstStepsOfPart << 2 * round;
  // Making a part takes a pass over the history, so the whole gets its time between two rounds.
  if (parts_ % kReaches.size() == 0) steps_until_part_ *= 4;
  part_ops_.clear();
  for (std::uint32_t op = 0; op < kept.size(); ++op) {
    if (kept[op]) part_ops_.push_back(op);
  }
  part_history_ = Relaxation(object_, model_, {}).keep(kept);
  auto guide = can_guide(model_) ? model_.guide(part_history_, model_) : nullptr;
  part_.emplace(guide ? std::move(guide) : std::make_unique<PlainGuide>(part_history_, model_));
}

// Returns the operations that ran near the obstacle or stood in the way there, and their sources.
std::vector<bool> GuidedSearch::ops_around_obstacle(std::uint32_t reach) const {
  const Guide& guide = whole_.guide();
  const auto& ops = object_.ops;
  const std::uint32_t due = guide.tasks[obstacle_].end;
  const auto middle = static_cast<std::size_t>(
      std::ranges::lower_bound(ops, due, {}, &ObjectHistory::Op::invoked) - ops.begin());
  const std::uint32_t from = reach == 0 ? due : middle > reach ? ops[middle - reach].invoked : 0;
  std::vector<bool> kept(ops.size());
  const auto keep = [&](std::uint32_t op) {
    kept[op] = true;
    for (const std::uint32_t source : guide.sources[op]) kept[source] = true;
  };
  for (std::uint32_t op = 0; op < ops.size(); ++op) {
    const std::uint32_t last = ops[op].crashed() ? ops[op].invoked : ops[op].returned;
    const bool is_near = reach > 0 && op < middle + reach && last >= from;
    if (is_near || guide.blamed_at[op] >= std::max(from, 1U)) keep(op);
  }
  keep(obstacle_);
  for (const std::uint32_t op : guide.conflict) keep(op);
  return kept;
}

std::size_t GuidedSearch::memory_bytes() const {
  return whole_.memory_bytes() + (part_ ? part_->memory_bytes() : 0);
}

}  // namespace faultline::guided
