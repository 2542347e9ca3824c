#include "checkers/lock.hpp"

#include <fmt/format.h>

#include "checkers/findings.hpp"
#include "checkers/lock_history.hpp"
#include "checkers/lock_refusals.hpp"

namespace faultline {
namespace {

// What it means that the holder of a lock acquires it again.
enum class Again : std::uint8_t {
  counts,           // it has to release it as often
  changes_nothing,  // one release frees it
};

// Who counts on a lock of one kind, event by event, until no such lock explains them.
class Holding {
 public:
  explicit Holding(Again again) : again_(again) {}

  void see(const LockEvent& event) {
    if (violation_) return;
    const LockOperation& each = *event.of;
    // Its client may be gone, and with it the lock.
    if (times_ > 0 && holder_->gone <= event.at) times_ = 0;
    if (!event.completes) {
      if (!each.acquires) violation_ = releases(each);
    } else if (each.acquires && each.outcome == OpType::ok) {
      violation_ = acquired(each);
    }
    if (violation_) violated_at_ = event.at;
  }

  std::int64_t lost() const { return lost_; }
  bool fits() const { return !violation_; }
  std::uint32_t violated_at() const { return violated_at_; }
  const Violation& violation() const { return *violation_; }

 private:
  bool is_held_by(Process process) const { return times_ > 0 && holder_->process == process; }

  std::optional<Violation> acquired(const LockOperation& each) {
    if (times_ > 0 && !is_held_by(each.process)) {
      return Violation{
          kinds::kTwoHolders,
          fmt::format("two holders at once: process {} acquired it while process {} held it",
                      each.process, holder_->process)}
          .with(holder_->operation)
          .with(each.operation);
    }
    if (times_ == 0) holder_ = &each;
    if (times_ == 0 || again_ == Again::counts) ++times_;
    return std::nullopt;
  }

  std::optional<Violation> releases(const LockOperation& each) {
    if (each.outcome == OpType::fail && !each.not_held) return std::nullopt;  // it did not happen
    if (is_held_by(each.process)) {
      if (each.not_held) ++lost_;
      times_ = each.not_held ? 0 : times_ - 1;
      return std::nullopt;
    }
    if (each.outcome != OpType::ok) return std::nullopt;
    Violation violation{kinds::kForeignRelease,
                        fmt::format("process {} released it, but did not hold it", each.process)};
    if (times_ > 0) {
      violation.what += fmt::format(": process {} did", holder_->process);
      violation.with(holder_->operation);
    }
    return violation.with(each.operation);
  }

  const Again again_;
  const LockOperation* holder_ = nullptr;  // the acquire by which it got the lock
  int times_ = 0;                          // that it has to release it
  std::int64_t lost_ = 0;
  std::optional<Violation> violation_;
  std::uint32_t violated_at_ = 0;
};

// By the kind of lock that explains most of what was done to it.
Holding best_explanation(const LockHistory& lock) {
  Holding once(Again::changes_nothing);
  Holding reentrant(Again::counts);
  for (const LockEvent& event : lock.events()) {
    once.see(event);
    reentrant.see(event);
  }
  const bool is_reentrant =
      !once.fits() && (reentrant.fits() || reentrant.violated_at() > once.violated_at());
  return is_reentrant ? reentrant : once;
}

class Lock final : public Checker {
 public:
  std::string name() const override { return "lock"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto locks = read_locks(history);
    if (!locks) return unreadable(std::move(report), locks.error());
    std::int64_t acquires = 0;
    std::int64_t lost = 0;
    Findings findings;
    for (const LockHistory& lock : *locks) {
      acquires += lock.acquired();
      const Holding holding = best_explanation(lock);
      if (!holding.fits()) {
        findings.add_violation(lock.key, holding.violation());
      } else if (auto refusal = find_wrong_refusal(lock)) {
        findings.add_violation(lock.key, std::move(*refusal));
      }
      lost += holding.lost();
    }
    if (acquires == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested,
                           "no acquire succeeded: nobody held a lock");
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(locks->size()));
    report.facts.emplace_back("acquires", acquires);
    report.facts.emplace_back("lost", lost);
    std::move(findings).tell(history, watch, report);
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_lock() {
  return std::make_unique<Lock>();
}

}  // namespace faultline
