#include "harness/search/explain/curve_search.hpp"

#include <algorithm>

#include "harness/plan/environment_traits.hpp"
#include "harness/run/crossroads.hpp"

namespace faultline::explain {
namespace {

// A curve that rises slowly always has steps that noise has made, so the search needs an end.
constexpr int kMaxFuturesOfCurve = 300;

// Returns the moments around the events of the run. Faults rank first, and then operations.
std::vector<Moment> moments_of(const Original& original) {
  std::vector<Moment> moments{{just_before(original.history.front().time), 2}};
  for (const RunEvent& event : original.events) {
    const bool is_fault = event.kind == RunEvent::Kind::fault;
    const bool is_call = event.kind == RunEvent::Kind::operation && original.can_omit(event);
    const int rank = is_fault ? 2 : static_cast<int>(is_call);
    moments.push_back({just_after(event.at), rank});
    if (rank > 0) moments.push_back({original.fork_of(event), rank});
    if (event.copies > 0) moments.push_back({just_after(event.ended), 0});
  }
  std::ranges::sort(moments, {}, &Moment::at);
  return moments;
}

}  // namespace

CurveSearch::CurveSearch(const Original& original, Laboratory& laboratory,
                         std::optional<Time> blackouts_from)
    : original_(original),
      laboratory_(laboratory),
      blackouts_from_(blackouts_from),
      cost_(traits_of(original.test.plan.environment).runs_programs ? Cost::high : Cost::low) {}

void CurveSearch::locate() {
  const Time first = blackouts_from_.value_or(0);
  const int few = cost_ == Cost::high ? 1 : 2;
  if (blackouts_from_ && (laboratory_.is_time_up() || probe({first, 2 * few}).failed >= few))
    return;
  // The search goes back from the first of these moments at which all futures fail.
  const Time end_of_main = original_.test.schedule.main.end;
  const Time visible = just_after(original_.visible);
  for (const Time at :
       {std::min(visible, end_of_main), visible, just_after(original_.history.back().time)}) {
    if (at < first || begun_.contains(at)) continue;
    const Futures futures = probe({at, few});
    if (futures.failed == futures.tried) break;
  }
  std::vector<Moment> moments = moments_of(original_);
  std::erase_if(moments, [first](const Moment& moment) { return moment.at < first; });
  follow_probes(moments);
}

void CurveSearch::confirm() {
  if (blackouts_from_ && curve_.size() < 2) return;
  futures_ = std::min(futures_, kMaxFuturesOfCurve * 4 / 5);
  follow_probes({});
}

void CurveSearch::follow_probes(std::span<const Moment> moments) {
  while (futures_ < kMaxFuturesOfCurve) {
    const std::optional<Probe> next = next_probe(curve_, moments, cost_);
    if (!next || laboratory_.is_time_up() || probe(*next).tried == 0) return;
  }
}

Futures CurveSearch::probe(const Probe& probe) {
  int& begun = begun_[probe.at];
  ScheduledTest test = original_.ending_at(probe.at);
  if (blackouts_from_) test.plan.lost_messages.push_back({probe.at, kAllEnds, kAllEnds});
  const Futures futures = laboratory_.try_futures(test, probe.at, begun, probe.futures);
  begun += probe.futures;
  futures_ += probe.futures;
  add_sample(probe.at, futures, curve_);
  return futures;
}

}  // namespace faultline::explain
