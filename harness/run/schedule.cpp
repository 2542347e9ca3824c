#include "harness/run/schedule.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/run/hold_ops.hpp"

namespace faultline {
namespace {

bool marks(const Op& op, Symbol f) {
  return op.is_nemesis() && op.f == f;
}

// What was seen, not decided.
bool is_news(const Op& op) {
  return op.is_nemesis() && is_mark(op.f) && op.f != f::kHealed && op.f != f::kFinished;
}

// What completed the nemesis's op that was invoked at this position; news may come in between.
const Op* completion_of_fault(const History& history, std::size_t invocation) {
  for (std::size_t i = invocation + 1; i < history.size(); ++i) {
    if (marks(history[i], history[invocation].f)) return &history[i];
  }
  return nullptr;
}

// The ops of a phase by the threads that carry them out, the nemesis's last.
class Timetable {
 public:
  Timetable(std::shared_ptr<const ScheduledPhase> phase, int concurrency)
      : phase_(std::move(phase)), by_thread_(static_cast<std::size_t>(concurrency) + 1) {
    for (std::size_t i = 0; i < phase_->ops.size(); ++i) {
      const Process process = phase_->ops[i].process;
      const int thread = process == kNemesis ? concurrency : process % concurrency;
      by_thread_[static_cast<std::size_t>(thread)].push_back(i);
    }
  }

  const Op& op(std::size_t position) const { return phase_->ops[position]; }
  const std::vector<std::size_t>& of_thread(std::size_t thread) const { return by_thread_[thread]; }
  std::size_t threads() const { return by_thread_.size(); }
  Time end() const { return phase_->end; }
  bool is_of(const ScheduledPhase& phase) const { return &phase == phase_.get(); }

 private:
  std::shared_ptr<const ScheduledPhase> phase_;
  std::vector<std::vector<std::size_t>> by_thread_;  // positions
};

using CurrentPhase = std::shared_ptr<const std::shared_ptr<const ScheduledPhase>>;

class Scheduled final : public Generator {
 public:
  Scheduled(CurrentPhase current, int concurrency, Duration late)
      : current_(std::move(current)),
        table_(std::make_shared<const Timetable>(*current_, concurrency)),
        late_(late),
        done_(table_->threads()) {}

  Next next(const Gen& self, const Context& context) const override {
    if (!table_->is_of(**current_)) {
      auto renewed = std::make_shared<Scheduled>(current_, context.concurrency(), late_);
      renewed->done_ = done_;
      return faultline::next(renewed, context);
    }
    bool exhausted = true;
    std::optional<std::size_t> first;  // in the order of the schedule
    std::size_t its_thread = 0;
    for (std::size_t thread = 0; thread < done_.size(); ++thread) {
      const auto& ops = table_->of_thread(thread);
      if (done_[thread] == ops.size()) continue;
      exhausted = false;
      if (!context.free().contains(static_cast<int>(thread))) continue;
      const std::size_t position = ops[done_[thread]];
      if (first && *first < position) continue;
      first = position;
      its_thread = thread;
    }
    if (first) return give(*first, its_thread, context);
    if (!exhausted) return Next::wait(self);  // for a busy thread
    const Time end = table_->end() + late_;
    return context.time < end ? Next::wait(self, end) : Next::finished();
  }

 private:
  Next give(std::size_t position, std::size_t thread, const Context& context) const {
    Op op = table_->op(position);
    op.time = std::max(op.time + late_, context.time);
    op.process = context.process_of(static_cast<int>(thread));
    auto rest = std::make_shared<Scheduled>(*this);
    ++rest->done_[thread];
    return Next::emit(std::move(op), std::move(rest));
  }

  CurrentPhase current_;
  std::shared_ptr<const Timetable> table_;
  Duration late_;
  std::vector<std::size_t> done_;  // by thread: how many of its ops were given
};

// Knows nothing yet of the threads, nor of the time at which the phase begins.
class Unstarted final : public Generator {
 public:
  explicit Unstarted(CurrentPhase current) : current_(std::move(current)) {}

  Next next(const Gen&, const Context& context) const override {
    const ScheduledPhase& phase = **current_;
    const Time begin = phase.ops.empty() ? phase.end : phase.ops.front().time;
    const Duration late = std::max<Duration>(0, context.time - begin);
    return faultline::next(std::make_shared<Scheduled>(current_, context.concurrency(), late),
                           context);
  }

 private:
  CurrentPhase current_;
};

void sort_by_time(ScheduledPhase& phase) {
  std::ranges::stable_sort(phase.ops, {}, &Op::time);
  if (!phase.ops.empty()) phase.end = std::max(phase.end, phase.ops.back().time);
}

Value name_of(Schedule::Ending ending) {
  if (ending == Schedule::Ending::whole) return {};
  return ending == Schedule::Ending::at_once ? "at-once" : "after-reads";
}

Op mark(Symbol f, Time time, Value value = {}) {
  Op op = invocation(f, std::move(value));
  op.process = kNemesis;
  op.time = time;
  return op;
}

}  // namespace

Schedule schedule_of(const History& history, Aims aims) {
  std::vector<Op> ops;
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op op = history[i];
    if (op.type != OpType::invoke || is_news(op) || is_of_trap(op)) continue;
    if (op.is_nemesis() && aims == Aims::as_hit && !marks(op, f::kHealed) &&
        !marks(op, f::kFinished)) {
      const Op* done = completion_of_fault(history, i);
      if (done == nullptr || !done->error.empty()) continue;
      if (op.f != kCompareAnswers) op.value = done->value;
    }
    ops.push_back(std::move(op));
  }
  if (aims == Aims::as_hit) ops = with_holds_as_hit(history, std::move(ops));
  Schedule schedule = schedule_from(std::move(ops));
  if (!history.empty() && history.back().error == kCutShort) {
    schedule.ending = schedule.last ? Schedule::Ending::after_reads : Schedule::Ending::at_once;
  }
  return schedule;
}

std::optional<Schedule::Ending> ending_named(const Value& value) {
  using enum Schedule::Ending;
  for (const Schedule::Ending ending : {whole, after_reads, at_once}) {
    if (name_of(ending) == value) return ending;
  }
  return std::nullopt;
}

bool ended_at_once(const History& history) {
  return !history.empty() && history.back().error == kCutShort &&
         std::ranges::none_of(history, [](const Op& op) { return marks(op, f::kHealed); });
}

std::vector<Op> to_ops(const Schedule& schedule) {
  std::vector<Op> ops = schedule.main.ops;
  if (!schedule.last) {
    const bool waits = schedule.main.end > (ops.empty() ? 0 : ops.back().time);
    if (waits || schedule.ending != Schedule::Ending::whole) {
      ops.push_back(mark(f::kFinished, schedule.main.end, name_of(schedule.ending)));
    }
    return ops;
  }
  ops.push_back(mark(f::kHealed, schedule.main.end));
  ops.insert(ops.end(), schedule.last->ops.begin(), schedule.last->ops.end());
  ops.push_back(mark(f::kFinished, schedule.last->end, name_of(schedule.ending)));
  return ops;
}

Schedule schedule_from(std::vector<Op> ops) {
  Schedule schedule;
  for (Op& op : ops) {
    ScheduledPhase& phase = schedule.last ? *schedule.last : schedule.main;
    if (marks(op, f::kHealed)) {
      phase.end = op.time;
      schedule.last.emplace();
    } else if (marks(op, f::kFinished)) {
      phase.end = op.time;
      schedule.ending = ending_named(op.value).value_or(Schedule::Ending::whole);
    } else {
      phase.ops.push_back(std::move(op));
    }
  }
  sort_by_time(schedule.main);
  if (schedule.last) sort_by_time(*schedule.last);
  return schedule;
}

Gen scheduled(const ScheduledPhase& phase) {
  return std::make_shared<Unstarted>(std::make_shared<std::shared_ptr<const ScheduledPhase>>(
      std::make_shared<const ScheduledPhase>(phase)));
}

Gen scheduled(const std::shared_ptr<const ScheduledPhase>* current) {
  return std::make_shared<Unstarted>(CurrentPhase(CurrentPhase(), current));  // It owns nothing.
}

}  // namespace faultline
