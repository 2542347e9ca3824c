// MarkWriter: puts the controller's marks into the history. They are ops of the nemesis's process,
// so a mark waits while the nemesis is busy. On the event loop.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/op.hpp"

namespace faultline {

class MarkWriter {
 public:
  // Both must outlive it.
  MarkWriter(const Clock& clock, const std::function<void(const Op&)>& record)
      : clock_(clock), record_(record) {}

  // Writes the mark as soon as the nemesis is not busy.
  void add(Symbol f, Value value) {
    waiting_.emplace_back(f, std::move(value));
    if (!is_busy_) flush();
  }

  // Writes the mark at once.
  void write(Time time, Symbol f, Symbol error = {}, Value value = {}) const {
    const Op op{.time = time, .process = kNemesis, .f = f, .value = std::move(value)};
    record_(op);
    record_(completion(op, OpType::info, error));
  }

  // These write a mark that takes its time, like a fault.
  void begin(Symbol f) {
    record_({.time = clock_.now(), .process = kNemesis, .f = f});
    set_busy(true);
  }
  void end(Symbol f, Symbol error) {
    record_({clock_.now(), kNemesis, f, OpType::info, error, {}, {}});
    set_busy(false);
  }

  void set_busy(bool is_busy) {
    is_busy_ = is_busy;
    if (!is_busy_) flush();
  }

 private:
  void flush() {
    for (auto& [f, value] : std::exchange(waiting_, {}))
      write(clock_.now(), f, {}, std::move(value));
  }

  const Clock& clock_;
  const std::function<void(const Op&)>& record_;
  bool is_busy_ = false;
  std::vector<std::pair<Symbol, Value>> waiting_;
};

}  // namespace faultline
