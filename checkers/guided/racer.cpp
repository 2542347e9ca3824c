#include "checkers/guided/racer.hpp"

#include <algorithm>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/guided/plain.hpp"

namespace faultline::guided {
namespace {

// A step of the other searches tries every open operation on the model, and a walk tries one.
constexpr std::uint64_t kStepsForOne = 16;
constexpr std::uint64_t kStepsAlone = 8192;
constexpr std::uint64_t kStepsAloneForAnOp = 4;
constexpr std::size_t kFewCalls = 256;
constexpr std::uint64_t kMinHeadStart = 500'000;
constexpr std::uint64_t kHeadStartOfAnOp = 64;
constexpr std::uint64_t kStepsAtOnce = 256;

}  // namespace

Racer::Racer(const ObjectHistory& object, const Model& model, const Limits& limits,
             const Reductions& reductions)
    : object_(object), model_(model), limits_(limits), refutes_(reductions.refute) {
  if (!can_guide(model) || !reductions.look_ahead) return;
  if (auto guide = model.guide(object, model)) {
    guided_.emplace(object, model, std::move(guide), refutes_);
  }
}

std::optional<Decision> Racer::take_head_start() {
  if (auto decision = run(guided_, kStepsAlone + kStepsAloneForAnOp * object_.ops.size())) {
    return decision;
  }
  const std::uint64_t steps = kMinHeadStart + kHeadStartOfAnOp * object_.ops.size();
  while (guided_ && spent_ < steps && is_within_limits()) {
    if (auto decision = take_turn(kStepsAtOnce)) return decision;
  }
  return std::nullopt;
}

std::optional<Decision> Racer::take_turn(std::uint64_t slice) {
  if (auto decision = run(guided_, kStepsForOne * slice)) return decision;
  if (!std::exchange(has_begun_plain_, true)) {
    plain_.emplace(object_, model_, std::make_unique<PlainGuide>(object_, model_),
                   refutes_ && !guided_);
  }
  // Once the plain search is stuck, it gets few steps if those of its rivals are cheap. They are
  // with a guide, and where a few calls repeat, whose steps the other searches remember.
  const bool has_fast_rival = guided_ || object_.calls.size() <= kFewCalls;
  const bool lags = has_fast_rival && plain_ && plain_->whole().steps_at_obstacle() > kStepsAlone;
  return run(plain_, lags ? slice : kStepsForOne * slice);
}

bool Racer::is_within_limits() const {
  return spent_ < limits_.steps && !limits_.stop.stop_requested() &&
         std::chrono::steady_clock::now() - start_ < limits_.time;
}

// A search ends for good when it needs more than its share of the memory.
std::optional<Decision> Racer::run(std::optional<GuidedSearch>& search, std::uint64_t steps) {
  while (search && steps > 0 && is_within_limits()) {
    const std::uint64_t now = std::min({steps, kStepsAtOnce, limits_.steps - spent_});
    steps -= now;
    spent_ += now;
    const std::uint64_t before = search->visited();
    const Progress progress = search->advance(now);
    visited_ += search->visited() - before;
    if (progress != Progress::running) {
      Decision decision = decision_of(*search, progress);
      decision.search = &search == &guided_ ? kGuided : kPlain;
      return decision;
    }
    longest_ = std::max(longest_, search->whole().longest());
    if (limits_.reached != nullptr && *limits_.reached < longest_) *limits_.reached = longest_;
    if (search->memory_bytes() > limits_.memory_bytes / 4) search.reset();
  }
  return std::nullopt;
}

Decision Racer::decision_of(const GuidedSearch& search, Progress progress) const {
  Decision decision;
  decision.ops = object_.ops.size();
  decision.configurations = visited_;
  if (progress == Progress::valid) {
    decision.verdict = Verdict::valid;
    for (const std::uint32_t op : search.whole().order()) {
      decision.linearization.push_back(object_.ops[op].invoked);
    }
    return decision;
  }
  decision.verdict = Verdict::invalid;
  decision.conflict = search.refuted();
  // The obstacle may have crashed, but its end is always the return of some operation.
  const std::uint32_t end = search.whole().guide().tasks[search.whole().obstacle()].end;
  const auto failing = std::ranges::find(object_.ops, end, &ObjectHistory::Op::returned);
  decision.failure = Failure{{failing->invoked, failing->returned}, {}};
  return decision;
}

std::size_t Racer::memory_bytes() const {
  return (guided_ ? guided_->memory_bytes() : 0) + (plain_ ? plain_->memory_bytes() : 0);
}

}  // namespace faultline::guided
