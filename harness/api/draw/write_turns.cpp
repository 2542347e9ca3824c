#include "harness/api/draw/write_turns.hpp"

#include <algorithm>
#include <ranges>

#include "harness/api/draw/memory.hpp"
#include "harness/core/faults/functions.hpp"

namespace faultline::api {
namespace {

std::int64_t optional_fields(const Shape& record) {
  return std::ranges::count_if(record.members, [](const Shape::Member& member) {
    return !member.is_required && member.name != "body";
  });
}

// A call with optional fields has more ways to race. One deletion may undo many other calls, and
// calls about things that are gone do not race.
double share_of(const TestedApi& api, const Call& call) {
  constexpr double kShareOfDeletion = 0.25;
  constexpr std::int64_t kMaxOptions = 3;
  if (call.is_read) return 0;
  if (is_deletion(call)) return call.weight * kShareOfDeletion;
  const Shape& arguments = api.shapes[call.arguments];
  const auto body = std::ranges::find(arguments.members, "body", &Shape::Member::name);
  std::int64_t options = optional_fields(arguments);
  if (body != arguments.members.end()) options += optional_fields(api.shapes[body->shape]);
  return call.weight * static_cast<double>(1 + std::min(options, kMaxOptions));
}

}  // namespace

WriteTurns::WriteTurns(const TestedApi& api) : api_(&api) {
  for (const Call& call : api.calls) calls_.push_back({share_of(api, call)});
}

// "delay 250ms" and "delay 1s" count as two faults, but the nodes that a fault hits do not matter.
void WriteTurns::see_fault(const Op& completion) {
  fault_ = completion.f.name();
  if (completion.f == kStartPacket) fault_ += completion.value.items().at(0).to_string();
}

void WriteTurns::see_outcome(std::size_t call, bool is_refused) {
  Standing& standing = calls_.at(call);
  standing.refusals = is_refused ? standing.refusals + 1 : 0;
  if (is_refused) standing.refused_at = successes_;
  if (!is_refused) ++turns_.try_emplace(standing.sent_during, calls_.size()).first->second[call];
}

void WriteTurns::see_existing(Subject subject) {
  constexpr std::size_t kMaxRecent = 16;
  ++successes_;
  recent_.push_front(std::move(subject));
  if (recent_.size() > kMaxRecent) recent_.pop_back();
}

std::vector<std::size_t> WriteTurns::next(Rng& rng) const {
  constexpr std::size_t kMaxCandidates = 16;
  constexpr int kRefusalsPerRound = 4;  // the refusals in a row that cost a call one round
  const auto turns = turns_.find(fault_);
  std::vector<std::size_t> order;
  std::vector<double> rounds(calls_.size());
  for (std::size_t call = 0; call < calls_.size(); ++call) {
    if (calls_[call].share == 0) continue;
    const int lost = calls_[call].refusals / kRefusalsPerRound;
    rounds[call] = lost + (turns == turns_.end() ? 0 : turns->second[call] / calls_[call].share);
    order.push_back(call);
  }
  rng.shuffle(order);
  std::ranges::stable_sort(order, {}, [&rounds](std::size_t call) { return rounds[call]; });
  order.resize(std::min(order.size(), kMaxCandidates));
  return order;
}

bool WriteTurns::aim(std::size_t call, Json& arguments, Rng& rng) const {
  // A refusal may have a cause that no name shows, so the wait ends after a few successes.
  constexpr std::int64_t kMaxWait = 8;
  const Standing& standing = calls_.at(call);
  const std::int64_t waited = successes_ - standing.refused_at;
  const auto usable = standing.refusals > 0 ? waited : std::ssize(recent_);
  for (const Subject& subject : recent_ | std::views::take(usable)) {
    if (subject.aim(*api_, api_->calls[call], arguments, rng, Subject::Fields::names)) return true;
  }
  return standing.refusals == 0 || waited >= kMaxWait;
}

}  // namespace faultline::api
