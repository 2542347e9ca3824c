#include "harness/api/twin/order_tree.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/draw/latest_writes.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/nemesis_op.hpp"

namespace faultline::api {
namespace {

// Returns the places from the root to this one.
template <typename SomePlace>
std::vector<SomePlace*> path_to(SomePlace& place) {
  std::vector<SomePlace*> path;
  for (SomePlace* at = &place; at != nullptr; at = at->parent) path.push_back(at);
  std::ranges::reverse(path);
  return path;
}

// A checkpoint serves other orders only if the twin has kept up with its timetable.
Duration ample_time(const std::vector<RecordedCall>& calls, bool is_read) {
  std::vector<Duration> times{kMillisecond};
  for (const RecordedCall& call : calls) {
    if (call.is_read == is_read && !call.met_fault) times.push_back(call.took);
  }
  std::ranges::sort(times);
  return (times[times.size() / 2] * 5 / 4 / kMicrosecond + 1) * kMicrosecond;
}

bool is_completion(const Op& event) {
  return !event.is_nemesis() && event.type != OpType::invoke;
}

}  // namespace

const CallOp* Place::answer_to(std::size_t call) const {
  const auto found = std::ranges::find(sent, call);
  return found == sent.end() ? nullptr
                             : &answers.at(static_cast<std::size_t>(found - sent.begin()));
}

OrderTree::OrderTree(const History& history, const Episodes& episodes, std::size_t first,
                     std::size_t last, const Twin& twin)
    : history_(history),
      calls_(episodes.calls),
      twin_(twin),
      cut_(episodes.all[first].cut),
      first_(episodes.all[first].first),
      end_(episodes.end_of(last)),
      time_of_read_(ample_time(calls_, true)),
      time_of_write_(ample_time(calls_, false)) {
  root_.is_past.resize(end_);
  choose_reads(root_);
}

// A read may be after all writes that precede it, and before all that it precedes.
void OrderTree::choose_reads(Place& place) const {
  std::size_t first_end = SIZE_MAX;  // of the writes that are to come
  for (std::size_t i = first_; i < end_ && calls_[i].begin < first_end; ++i) {
    if (!calls_[i].is_read && !place.is_past[i]) first_end = std::min(first_end, calls_[i].end);
  }
  std::size_t last_begin = 0;  // of the writes that have happened
  for (const Place* at = &place; at->parent != nullptr; at = at->parent) {
    if (at->step != kLoseOpenWrites) last_begin = std::max(last_begin, calls_[at->step].begin);
  }
  for (std::size_t i = first_; i < end_ && calls_[i].begin < first_end; ++i) {
    if (calls_[i].is_read && calls_[i].end > last_begin) place.sent.push_back(i);
  }
}

// Open writes are given up only when all else that they might precede has happened, so that no
// order is tried twice. A write without any answer is tried last, since most of those are lost.
std::vector<std::size_t> OrderTree::steps_from(const Place& place) const {
  std::vector<std::size_t> steps;
  std::size_t first_end = SIZE_MAX;
  for (std::size_t i = first_; i < end_ && calls_[i].begin < first_end; ++i) {
    if (calls_[i].is_read || place.is_past[i]) continue;
    steps.push_back(i);
    first_end = std::min(first_end, calls_[i].end);
  }
  const auto may_be_lost = [this](std::size_t step) {
    return calls_[step].is_open || calls_[step].has_error;
  };
  if (!steps.empty() && std::ranges::all_of(steps, may_be_lost)) steps.push_back(kLoseOpenWrites);
  std::ranges::sort(steps, {}, [this](std::size_t step) {
    return step == kLoseOpenWrites ? std::pair(SIZE_MAX - 1, step)
                                   : std::pair(calls_[step].rank, step);
  });
  return steps;
}

Place& OrderTree::after(Place& place, std::size_t step) {
  std::unique_ptr<Place>& child = place.children[step];
  if (child) return *child;
  child = std::make_unique<Place>(Place{&place, step, place.is_past});
  if (step != kLoseOpenWrites) {
    child->is_past[step] = true;
    child->sent.push_back(step);
  } else {
    for (const std::size_t open : steps_from(place)) {
      if (open != kLoseOpenWrites) child->is_past[open] = true;
    }
  }
  choose_reads(*child);
  return *child;
}

// The time of a call depends only on the calls before it, so orders share their beginnings.
TwinRun OrderTree::run_of(const std::vector<std::size_t>& calls, const Variation& variation) const {
  const Time begin = (calls_[first_].invocation.time / kMicrosecond + 2) * kMicrosecond;
  TwinRun run{.cut = cut_, .reseeded = begin};
  Time time = begin + variation.delay;
  if (cut_ > 0 || variation.delay > kSecond) run.checkpoints.push_back(time - kMicrosecond);
  for (const std::size_t call : calls) {
    Op op = calls_[call].invocation;
    if (variation.is_paced) time = std::max(time, op.time);
    op.time = time;
    op.process = 0;
    op.key = variation.asks_follower ? kFollowerKey : kTwinKey;
    if (variation.upsets && run.calls.empty()) op.key = kUpsetKey;
    run.calls.push_back(std::move(op));
    time += calls_[call].is_read ? time_of_read_ : time_of_write_;
    if (variation.asks_follower && !calls_[call].is_read) time += kSecond / 2;
  }
  return run;
}

// A call without a status has not been answered.
std::vector<CallOp> OrderTree::play(const TwinRun& run) const {
  std::vector<CallOp> answers;
  if (run.calls.empty()) return answers;
  auto repeated = history_.begin();
  const auto cut = history_.begin() + static_cast<std::ptrdiff_t>(cut_);
  bool has_begun = false;
  for (const Op& event : twin_(run)) {
    has_begun |= event.key.is_text();
    if (has_begun && event.is_nemesis() && (is_fault_or_cure(event.f) || event.f == f::kDied))
      throw TwinGivesUp(fmt::format("the twin met '{}'", event.f.name()));
    if (!is_completion(event)) continue;
    if (event.key.is_text()) {
      CallOp& answer = answers.emplace_back(CallOp::of(event).value());
      const bool is_unserved = event.type == OpType::fail && event.error != kRefusedCall;
      if (is_unserved || is_silent(answer)) answer.status.clear();
      if (event.type != OpType::ok) answer.answer = nullptr;
      continue;
    }
    repeated = std::find_if(repeated, cut, is_completion);
    if (repeated != cut && (repeated->value != event.value || repeated->time != event.time))
      throw PastDiffers{static_cast<std::size_t>(repeated - history_.begin())};
    if (repeated != cut) ++repeated;
  }
  if (answers.size() != run.calls.size()) throw TwinGivesUp("the twin has ended early");
  repeated = std::find_if(repeated, cut, is_completion);
  if (repeated != cut) throw PastDiffers{static_cast<std::size_t>(repeated - history_.begin())};
  return answers;
}

Place& OrderTree::ask(Place& place, const Place& fork, std::size_t lookahead) {
  Place* last = &place;
  for (std::size_t ahead = 0; ahead < lookahead; ahead += last->sent.size()) {
    const std::vector<std::size_t> steps = steps_from(*last);
    if (steps.empty()) break;
    last = &after(*last, steps.front());
  }
  // A checkpoint is worth its cost where orders part, unless the one before it is close.
  constexpr std::size_t kCallsPerCheckpoint = 60;
  std::vector<std::size_t> calls;
  std::vector<std::size_t> forks{0};
  for (const Place* const at : path_to(*last)) {
    calls.insert(calls.end(), at->sent.begin(), at->sent.end());
    const bool is_new = !at->is_known() && calls.size() >= forks.back() + kCallsPerCheckpoint;
    if (at != last && (at == &fork || (is_new && steps_from(*at).size() > 1)))
      forks.push_back(calls.size());
  }
  TwinRun run = run_of(calls, {});
  for (const std::size_t call : forks) {
    if (call > 0 && call < calls.size())
      run.checkpoints.push_back(run.calls[call].time - kMicrosecond);
  }
  const std::vector<CallOp> answers = play(run);
  auto next = answers.begin();
  for (Place* const at : path_to(*last)) {
    const std::vector<CallOp> its(next, next + std::ssize(at->sent));
    next += std::ssize(at->sent);
    const auto value = [](const CallOp& one) { return one.value(); };
    if (at->is_known() && !std::ranges::equal(at->answers, its, {}, value, value))
      throw TwinGivesUp("the twin gave other answers when the same calls were repeated exactly");
    at->answers = its;
  }
  return *last;
}

std::vector<std::pair<CallOp, CallOp>> OrderTree::vary(const Place& place, std::uint64_t variant,
                                                       const Variation& variation,
                                                       const Filter& is_wanted) {
  std::vector<std::size_t> calls;
  std::vector<std::pair<CallOp, CallOp>> pairs;
  std::size_t needed = 0;
  for (const Place* const at : path_to(place)) {
    for (std::size_t i = 0; i < at->sent.size(); ++i) {
      const CallOp& answer = at->answers[i];
      const bool is_needed = !is_wanted || is_wanted(at->sent[i], answer);
      if (!is_needed && answer.label == kUnusedLabel) continue;
      calls.push_back(at->sent[i]);
      pairs.emplace_back(answer, CallOp());
      if (is_needed) needed = calls.size();
    }
  }
  calls.resize(needed);
  pairs.resize(needed);
  if (calls.empty()) return pairs;
  TwinRun run = run_of(calls, variation);
  run.variant = variant;
  if (is_wanted) run.checkpoints.clear();
  const std::vector<CallOp> answers = play(run);
  for (std::size_t i = 0; i < needed; ++i) pairs[i].second = answers[i];
  return pairs;
}

}  // namespace faultline::api
