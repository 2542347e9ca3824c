#include "checkers/fenced_lock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "checkers/findings.hpp"
#include "checkers/lock_history.hpp"
#include "checkers/lock_refusals.hpp"

namespace faultline {
namespace {

// The tokens of one lock, event by event.
class Tokens {
 public:
  std::optional<Violation> see(const LockEvent& event) {
    const LockOperation& each = *event.of;
    if (!each.acquires) {
      if (!event.completes) releases(each);
      return std::nullopt;
    }
    if (!event.completes) {
      greatest_before_[each.process] = greatest_;
      return std::nullopt;
    }
    if (each.outcome != OpType::ok || !each.token.is_integer()) return std::nullopt;
    return granted(each);
  }

 private:
  struct Grant {
    std::int64_t token = 0;
    int times = 0;  // that it was acquired and not released: some locks count
  };

  void releases(const LockOperation& each) {
    const bool still_held = each.outcome == OpType::fail && !each.not_held;
    if (still_held) return;
    Grant& held = held_[each.process];
    held.times = each.not_held ? 0 : std::max(0, held.times - 1);
  }

  std::optional<Violation> granted(const LockOperation& each) {
    const std::int64_t token = each.token.integer();
    const LockOperation* before = greatest_before_.at(each.process);
    Grant& held = held_[each.process];
    const bool again = held.times > 0 && held.token == token;
    if (before != nullptr && token < before->token.integer()) {
      return violation(fmt::format("process {} was given the token {}, though process {} had been "
                                   "given {} before",
                                   each.process, token, before->process, before->token.integer()),
                       each, *before);
    }
    const auto [first, is_new] = first_with_.try_emplace(token, &each);
    if (!is_new && !again) {
      return violation(fmt::format("the token {} was given twice, to process {} and to process {}",
                                   token, first->second->process, each.process),
                       each, *first->second);
    }
    held = {token, held.times + 1};
    if (greatest_ == nullptr || token > greatest_->token.integer()) greatest_ = &each;
    return std::nullopt;
  }

  static Violation violation(std::string what, const LockOperation& later,
                             const LockOperation& earlier) {
    return Violation{kinds::kStaleToken, std::move(what)}
        .with(earlier.operation)
        .with(later.operation);
  }

  const LockOperation* greatest_ = nullptr;  // of the grants that have returned
  boost::unordered_flat_map<Process, const LockOperation*> greatest_before_;  // its open acquire
  boost::unordered_flat_map<std::int64_t, const LockOperation*> first_with_;
  boost::unordered_flat_map<Process, Grant> held_;
};

class FencedLock final : public Checker {
 public:
  std::string name() const override { return "fenced-lock"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto locks = read_locks(history);
    if (!locks) return unreadable(std::move(report), locks.error());
    std::int64_t acquires = 0;
    const LockOperation* without = nullptr;
    Findings findings;
    for (const LockHistory& lock : *locks) {
      Tokens tokens;
      acquires += lock.acquired();
      for (const LockOperation& each : lock.operations) {
        const bool granted = each.acquires && each.outcome == OpType::ok;
        if (without == nullptr && granted && !each.token.is_integer()) without = &each;
      }
      std::optional<Violation> violation;
      for (const LockEvent& event : lock.events()) {
        if (!violation) violation = tokens.see(event);
      }
      if (!violation) violation = find_wrong_refusal(lock);
      if (violation) findings.add_violation(lock.key, std::move(*violation));
    }
    if (acquires == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested,
                           "no acquire succeeded: no token was given");
    }
    if (without != nullptr) {
      findings.add_unknown({}, DoubtKind::broken_client,
                           fmt::format("op {}: the acquire returned {}, expected an integer, its "
                                       "fencing token",
                                       without->operation.completion, without->token.to_string()));
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(locks->size()));
    report.facts.emplace_back("acquires", acquires);
    std::move(findings).tell(history, watch, report);
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_fenced_lock() {
  return std::make_unique<FencedLock>();
}

}  // namespace faultline
