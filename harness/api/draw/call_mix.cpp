#include "harness/api/draw/call_mix.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/api/names.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/nemesis_op.hpp"

namespace faultline::api {
namespace {

constexpr int kMissesForAll = 6;

// One deletion undoes several other calls, so with equal odds the state would stay nearly empty.
std::uint32_t usual_weight(const Call& call) {
  return call.weight * (is_deletion(call) ? 1 : 2);
}

bool is_silent_status(const std::string& status) {
  return status == "timeout" || status == "connection-lost";
}

}  // namespace

CallMix::CallMix(std::shared_ptr<const TestedApi> api, std::optional<Rng> subset)
    : api_(std::move(api)) {
  constexpr std::uint32_t kRunsPerLargeOne = 8;
  if (subset && subset->split("payloads").chance(1, kRunsPerLargeOne)) payloads_ = Payloads::large;
  const auto eighths = static_cast<std::uint32_t>(subset ? subset->between(3, 7) : 8);
  for (const Call& call : api_->calls) {
    Odds& odds = odds_.emplace_back(Odds{usual_weight(call)});
    if (!call.is_read) weight_of_writes_ += call.weight;
    if (!subset || call.is_read) continue;
    odds.turn = subset->split(call.name).next();
    if (subset->chance(1, 4)) odds.weight *= 3;
    if (!subset->chance(eighths, 8)) odds.weight = 0;
  }
}

void CallMix::avoid(std::size_t call) {
  odds_.at(call).is_avoided = true;
  if (turns_) turns_->leave_out(call);
}

void CallMix::prepare_for_twin() {
  turns_.emplace(*api_);
  for (std::size_t i = 0; i < odds_.size(); ++i) {
    const Call& call = api_->calls[i];
    if (!call.is_linearizable || call.may_wait) avoid(i);
    odds_[i].weight = usual_weight(call);
  }
}

// A call that keeps being refused gets rarer. If all calls of the subset do, then they need one
// that it lacks, such as the call that creates their object. A call that has succeeded more often
// than the others gets rarer, too, or one without preconditions would make most of the writes.
const Call& CallMix::choose(bool is_read, Rng& rng) const {
  constexpr int kMissesForAvoided = 30;
  for (int misses = misses_;; misses += kMissesForAll) {
    std::vector<std::uint32_t> weights;
    for (std::size_t i = 0; i < odds_.size(); ++i) {
      const Call& call = api_->calls[i];
      const Odds& odds = odds_[i];
      const bool fits =
          call.is_read == is_read && (!odds.is_avoided || misses >= kMissesForAvoided);
      const std::uint32_t weight = misses >= kMissesForAll ? call.weight : odds.weight;
      const int ease = is_ahead(i) ? 0 : 2;
      weights.push_back(fits ? weight << (ease + std::max(0, 2 - odds.misses / 3)) : 0);
    }
    if (misses >= kMissesForAvoided || std::ranges::max(weights) > 0)
      return api_->calls[rng.weighted(weights)];
  }
}

bool CallMix::is_ahead(std::size_t call) const {
  return odds_[call].successes * weight_of_writes_ > successes_ * api_->calls[call].weight;
}

// The subset lets a run build up states that other calls would undo, and get past a broken call.
// But a short search has few runs, and some bugs need several particular calls in one of them.
void CallMix::widen_subset() {
  constexpr std::int64_t kWritesWithSubset = 30;
  if (successes_ < kWritesWithSubset || successes_ % 3 != 0) return;
  const auto absent = std::ranges::min_element(
      odds_, {}, [](const Odds& odds) { return std::pair(odds.weight, odds.turn); });
  if (absent->weight == 0)
    absent->weight = usual_weight(api_->calls[static_cast<std::size_t>(absent - odds_.begin())]);
}

Op CallMix::draw(Rng& rng) const {
  const bool is_read = rng.chance(1, 8);
  return draw(choose(is_read, rng), rng);
}

Op CallMix::draw_at(Time now, Rng& rng) const {
  if (latest_ && (latest_->time == now || latest_->has_new_leader))
    return invocation(kApiCall, draw_rival(rng).value());
  // The usual draws bring in other things, and try the calls that keep being refused.
  const bool takes_turn = turns_ && misses_ < kMissesForAll && rng.chance(3, 4);
  const std::optional<CallOp> write = takes_turn ? draw_in_turn(nullptr, rng) : std::nullopt;
  return write ? invocation(kApiCall, write->value()) : draw(rng);
}

// With a `rival`, it takes only a call that can be about the same thing.
std::optional<CallOp> CallMix::draw_in_turn(const Subject* rival, Rng& rng) const {
  for (const std::size_t position : turns_->next(rng)) {
    const Call& call = api_->calls[position];
    CallOp write = *CallOp::of(draw(call, rng));
    if (rival != nullptr ? rival->aim(*api_, call, write.arguments, rng)
                         : turns_->aim(position, write.arguments, rng))
      return write;
  }
  return std::nullopt;
}

CallOp CallMix::draw_rival(Rng& rng) const {
  constexpr int kMaxTries = 4;
  const bool is_same = rng.chance(1, 2);
  if (turns_ && !is_same) {
    if (std::optional<CallOp> rival = draw_in_turn(&latest_->subject, rng)) return *rival;
  }
  for (int tries = 1;; ++tries) {
    const Call& call = is_same ? *latest_->call : choose(false, rng);
    CallOp rival = *CallOp::of(draw(call, rng));
    if (latest_->subject.aim(*api_, call, rival.arguments, rng) || tries == kMaxTries) return rival;
  }
}

Op CallMix::draw_write(Rng& rng) const {
  return draw(choose(false, rng), rng);
}

Op CallMix::draw(const Call& call, Rng& rng) const {
  const CallOp drawn{
      call.name, draw_arguments(*api_, call, memory_, rng, Optionals::some, invoked_, payloads_),
      fmt::format("c{}", invoked_ + 1)};
  return invocation(call.is_read ? f::kRead : kApiCall, drawn.value());
}

void CallMix::see_nemesis(const Op& event) {
  if (!turns_ || event.type == OpType::invoke) return;
  if (is_fault_or_cure(event)) turns_->see_fault(event);
  if (event.f != f::kLeader) return;
  const std::string former = std::exchange(leader_, LeaderMark::of(event.value).node);
  if (latest_ && !former.empty() && former != leader_) latest_->has_new_leader = true;
}

void CallMix::see_invocation(const Op& event) {
  ++invoked_;
  const CallOp op = CallOp::of(event).value_or(CallOp());
  drawn_[event.process] = op.arguments;
  const Call* const call = event.f == kApiCall ? api_->find(op.name) : nullptr;
  if (call == nullptr) return;
  latest_ = {call, op.label, event.time, Subject(*call, op.arguments)};
  if (turns_) turns_->see_invocation(position_of(*call));
}

// Calls that come later can also be aimed at what the answer names, such as a new id.
void CallMix::see_subject(const Call& call, const Json& arguments, const CallOp& done) {
  Subject subject(call, arguments);
  subject.see_answer(done);
  if (latest_ && latest_->label == done.label) latest_->subject = subject;
  if (!is_deletion(call)) turns_->see_existing(std::move(subject));
}

void CallMix::see(const Op& event) {
  if (event.is_nemesis()) return see_nemesis(event);
  if (event.type == OpType::invoke) return see_invocation(event);
  const auto drawn = drawn_.extract(event.process);
  const std::optional<CallOp> done = CallOp::of(event);
  const Call* const call = done ? api_->find(done->name) : nullptr;
  if (call == nullptr || (event.type == OpType::fail && event.error != kRefusedCall)) return;
  const bool is_ok = event.type == OpType::ok;
  const Json& arguments = drawn ? drawn.mapped() : done->arguments;
  // Many services refuse arguments with an error such as 500, but silence says nothing about them.
  if (!is_silent_status(done->status)) memory_.see_outcome(*call, *done, arguments, is_ok);
  if (is_ok) memory_.add(*call, *done, arguments);
  const std::size_t position = position_of(*call);
  Odds& odds = odds_[position];
  odds.misses = is_ok ? 0 : odds.misses + 1;
  if (is_ok && odds.weight == 0) odds.weight = usual_weight(*call);
  if (call->is_read) return;
  if (turns_) turns_->see_outcome(position, !is_ok && !is_silent_status(done->status));
  misses_ = is_ok ? 0 : misses_ + 1;
  if (!is_ok) return;
  if (turns_) see_subject(*call, arguments, *done);
  ++odds.successes;
  ++successes_;
  widen_subset();
}

}  // namespace faultline::api
