#include "checkers/lock_refusals.hpp"

#include <fmt/format.h>

#include <map>

namespace faultline {
namespace {

// Follows who may hold one lock, event by event.
class PossibleHolders {
 public:
  void begin_acquire(const LockOperation& acquire) {
    const bool is_free = grants_.empty() && open_acquires_ == 0 && !may_stay_taken_;
    uncontested_ = is_free ? &acquire : nullptr;
    ++open_acquires_;
  }

  std::optional<Violation> end_acquire(const LockOperation& acquire) {
    --open_acquires_;
    if (acquire.outcome != OpType::fail) denials_.erase(acquire.process);
    if (acquire.outcome == OpType::ok) ++grants_[acquire.process];
    if (acquire.outcome != OpType::ok && !acquire.is_taken) may_stay_taken_ = true;
    if (!acquire.is_taken || uncontested_ != &acquire) return std::nullopt;
    Violation violation{
        kinds::kWrongRefusal,
        fmt::format("process {} found it taken, but nobody held it", acquire.process)};
    if (freed_by_ != nullptr) violation.with(freed_by_->operation);
    return violation.with(acquire.operation);
  }

  std::optional<Violation> end_release(const LockOperation& release) {
    if (release.outcome != OpType::ok && !release.not_held) return std::nullopt;
    if (const auto held = grants_.find(release.process); held != grants_.end()) {
      if (release.not_held) may_stay_taken_ = true;
      if (release.not_held || --held->second == 0) grants_.erase(held);
      freed_by_ = &release;
    }
    if (release.not_held) denials_[release.process] = &release;
    if (release.not_held || !denials_.contains(release.process)) return std::nullopt;
    return Violation{kinds::kWrongRefusal,
                     fmt::format("process {} released it after a release had failed with not-held",
                                 release.process)}
        .with(denials_.at(release.process)->operation)
        .with(release.operation);
  }

 private:
  std::map<Process, int> grants_;                    // A reentrant lock needs a release for each.
  std::map<Process, const LockOperation*> denials_;  // `not-held` since the process's last grant
  int open_acquires_ = 0;  // Even one that fails may hold a part of the lock for a moment.
  bool may_stay_taken_ = false;
  const LockOperation* uncontested_ = nullptr;  // The lock has been free since this acquire began.
  const LockOperation* freed_by_ = nullptr;
};

}  // namespace

std::optional<Violation> find_wrong_refusal(const LockHistory& lock) {
  PossibleHolders holders;
  for (const LockEvent& event : lock.events()) {
    const LockOperation& each = *event.of;
    if (!event.completes) {
      if (each.acquires) holders.begin_acquire(each);
    } else if (auto wrong = each.acquires ? holders.end_acquire(each) : holders.end_release(each)) {
      return wrong;
    }
  }
  return std::nullopt;
}

}  // namespace faultline
