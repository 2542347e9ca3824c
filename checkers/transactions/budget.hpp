// Budget: how long a decision may take, and how much memory. Whoever searches spends steps of it,
// and is ended by an exception when there is nothing left, so that no loop needs a way out of its
// own. One thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <stdexcept>

#include "checkers/linearizability/decide.hpp"
#include "harness/core/checker.hpp"

namespace faultline::transactions {

// Says what was spent, or that somebody stopped it.
struct BudgetSpent : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Budget {
 public:
  // The time begins now. Both must outlive it.
  Budget(const Limits& limits, const Watch& watch);

  // A step takes some nanoseconds: an edge that is followed, a transaction that is looked at.
  // Throws BudgetSpent.
  void spend(std::uint64_t steps = 1) {
    steps_ += steps;
    if (steps_ >= next_look_) look();
  }

  // Throws BudgetSpent unless so many more bytes fit. Call it before a large allocation.
  void require_memory(std::size_t bytes) const;

  std::chrono::milliseconds time_left() const;

  // Runs a search that may be left unfinished, with half of the time and of the steps that are
  // left. False: they were spent.
  bool try_with_half(const std::function<void()>& search);
  // The same with at most so many steps, so that the outcome does not depend on the machine.
  bool try_with_steps(std::uint64_t steps, const std::function<void()>& search);

 private:
  bool try_within(std::chrono::milliseconds most_time, std::uint64_t most_steps,
                  const std::function<void()>& search);
  void look();

  const Limits& limits_;
  const Watch& watch_;
  std::chrono::milliseconds most_time_;
  std::uint64_t most_steps_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::size_t memory_before_;
  std::uint64_t steps_ = 0;
  std::uint64_t next_look_ = 0;
};

}  // namespace faultline::transactions
