#include "checkers/transactions/budget.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "checkers/memory_use.hpp"

namespace faultline::transactions {
namespace {

BudgetSpent memory_spent(const Limits& limits) {
  return BudgetSpent(fmt::format("{} MB of memory were spent", limits.memory_bytes >> 20));
}

}  // namespace

Budget::Budget(const Limits& limits, const Watch& watch)
    : limits_(limits),
      watch_(watch),
      most_time_(limits.time),
      most_steps_(limits.steps),
      memory_before_(resident_bytes()) {}

std::chrono::milliseconds Budget::time_left() const {
  const auto spent = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::steady_clock::now() - start_);
  return most_time_ - std::min(spent, most_time_);
}

bool Budget::try_with_half(const std::function<void()>& search) {
  return try_within(most_time_ - time_left() / 2,
                    most_steps_ - (most_steps_ - std::min(steps_, most_steps_)) / 2, search);
}

bool Budget::try_with_steps(std::uint64_t steps, const std::function<void()>& search) {
  return try_within(most_time_, std::min(most_steps_, steps_ + steps), search);
}

bool Budget::try_within(std::chrono::milliseconds most_time, std::uint64_t most_steps,
                        const std::function<void()>& search) {
  const auto before =
      std::pair(std::exchange(most_time_, most_time), std::exchange(most_steps_, most_steps));
  next_look_ = std::min(next_look_, most_steps_);
  bool is_finished = true;
  try {
    search();
  } catch (const BudgetSpent&) {
    is_finished = false;
    next_look_ = steps_;  // it may have been stopped
  }
  std::tie(most_time_, most_steps_) = before;
  return is_finished;
}

void Budget::look() {
  constexpr std::uint64_t kStepsBetweenLooks = 1'000'000;  // some milliseconds
  next_look_ = std::min(steps_ + kStepsBetweenLooks, most_steps_);
  if (steps_ >= most_steps_) throw BudgetSpent("the step limit was reached");
  if (watch_.should_stop() || limits_.stop.stop_requested()) throw BudgetSpent("it was stopped");
  if (time_left().count() == 0) {
    throw BudgetSpent(fmt::format("{} ms were spent", limits_.time.count()));
  }
  if (resident_bytes() > memory_before_ + limits_.memory_bytes) throw memory_spent(limits_);
}

void Budget::require_memory(std::size_t bytes) const {
  constexpr std::size_t kLittle = 1 << 20;  // the next look is soon enough
  if (bytes > kLittle && resident_bytes() + bytes > memory_before_ + limits_.memory_bytes) {
    throw memory_spent(limits_);
  }
}

}  // namespace faultline::transactions
