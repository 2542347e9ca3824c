// Interruption: what Ctrl-C, SIGTERM and a lost terminal (SIGHUP) do. The first asks the run to end
// in order, so that it is healed, judged and stored; the second kills the program. Process-wide.
#pragma once

#include <chrono>
#include <csignal>

namespace faultline {

void watch_signals();
bool interrupted();  // since then
bool has_seen_signal();  // It is like interrupted(), but no Deadline makes it true.
// Forgets an interruption, so that the work on the results of an interrupted run can be
// interrupted, too.
void forget_interruption();

// While this exists, SIGTERM waits. Use it around steps that must not be done by half.
class DeferredTermination {
 public:
  DeferredTermination();
  ~DeferredTermination();
  DeferredTermination(const DeferredTermination&) = delete;
  DeferredTermination& operator=(const DeferredTermination&) = delete;

 private:
  sigset_t before_{};
};

// While a Deadline exists, interrupted() is also true once its time has come. That holds for
// workers that are forked meanwhile, too.
class Deadline {
 public:
  explicit Deadline(std::chrono::steady_clock::time_point time);
  ~Deadline();
  Deadline(const Deadline&) = delete;
  Deadline& operator=(const Deadline&) = delete;

  bool has_passed() const { return std::chrono::steady_clock::now() >= time_; }

 private:
  const std::chrono::steady_clock::time_point time_;
  const Deadline* const outer_;
};

}  // namespace faultline
