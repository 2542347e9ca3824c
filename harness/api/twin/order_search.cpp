#include "harness/api/twin/order_search.hpp"

#include <algorithm>
#include <set>

namespace faultline::api {
namespace {

constexpr int kMaxRunsOfSearch = 32;
constexpr int kMaxPlaces = 20'000;
// Each run of the twin also answers so many later calls, which mostly saves a further run.
constexpr std::size_t kLookahead = 100;

class OrderSearch {
 public:
  OrderSearch(OrderTree& tree, const std::vector<RecordedCall>& calls, const Likeness& likeness,
              Place& start, CallRange range)
      : tree_(tree), calls_(calls), likeness_(likeness), start_(start), range_(range) {}

  SearchResult search(Bindings bindings) && {
    Progress progress{std::move(bindings)};
    for (std::size_t call = range_.first; call < range_.end; ++call) {
      if (calls_[call].is_read) progress.reads.insert(call);
    }
    extend(start_, std::move(progress));
    return std::move(result_);
  }

 private:
  struct Progress {
    Bindings bindings;
    std::set<std::size_t> reads = {};  // These have no place yet.
    std::size_t done = 0;              // So many calls have one.
  };

  // Returns whether the search is over.
  bool extend(Place& place, Progress progress) {
    if (++places_ > kMaxPlaces || (!place.is_known() && ++runs_ > kMaxRunsOfSearch)) {
      result_.doubt = "the concurrent calls and unknown outcomes allow too many orders";
      return true;
    }
    if (!place.is_known()) tree_.ask(place, start_, kLookahead);
    if (&place != &start_ && place.step != kLoseOpenWrites) {
      if (const auto wrong = judge(place, place.step, progress)) return end_at(*wrong, progress);
      ++progress.done;
    }
    const std::optional<WrongAnswer> wrong = place_reads(place, progress);
    std::vector<std::size_t> steps = tree_.steps_from(place);
    // The range is over if only later writes remain. kLoseOpenWrites counts as later, too, since it
    // is offered only beside the writes that it would lose.
    if (std::ranges::all_of(steps, [this](std::size_t step) { return step >= range_.end; }))
      steps.clear();
    if (steps.empty() && progress.reads.empty()) {
      result_.found = {&place, std::move(progress.bindings)};
      return true;
    }
    std::erase_if(steps, [&](std::size_t step) {
      return step != kLoseOpenWrites && must_wait(step, progress);
    });
    if (steps.empty()) return end_at(wrong.value(), progress);
    if (std::ranges::min(steps) >= range_.end_of_choice) steps.resize(1);
    if (steps.size() == 1) return extend(tree_.after(place, steps.front()), std::move(progress));
    return std::ranges::any_of(
        steps, [&](std::size_t step) { return extend(tree_.after(place, step), progress); });
  }

  bool must_wait(std::size_t call, const Progress& progress) const {
    return std::ranges::any_of(
        progress.reads, [&](std::size_t read) { return calls_[read].precedes(calls_[call]); });
  }

  // It does no harm to place a read as early as it fits, unless that binds an id which a later
  // write has made. Returns the first read that does not fit.
  std::optional<WrongAnswer> place_reads(Place& place, Progress& progress) {
    std::optional<WrongAnswer> first;
    for (const std::size_t call : place.sent) {
      if (!progress.reads.contains(call) || must_wait(call, progress)) continue;
      const std::size_t ids = progress.bindings.of_first.size();
      const std::optional<WrongAnswer> wrong = judge(place, call, progress);
      const auto may_come_first = [&](std::size_t step) {
        return step != kLoseOpenWrites && !calls_[call].precedes(calls_[step]);
      };
      if (progress.bindings.of_first.size() > ids &&
          std::ranges::any_of(tree_.steps_from(place), may_come_first))
        result_.doubt = "it is not clear which write has made an id in " + calls_[call].done.name;
      if (!wrong) progress.done += progress.reads.erase(call);
      if (wrong && (!first || calls_[call].end < calls_[first->call].end)) first = wrong;
    }
    return first;
  }

  std::optional<WrongAnswer> judge(Place& place, std::size_t call, Progress& progress) {
    const CallOp& real = calls_[call].done;
    const CallOp& twins = *place.answer_to(call);
    if (twins.status.empty() || !Likeness::have_like_arguments(real, twins, progress.bindings)) {
      result_.doubt = twins.status.empty() ? "the twin did not answer " + real.name
                                           : real.name + " has an argument that the twin lacks";
      return WrongAnswer{&place, call};
    }
    if (calls_[call].is_open) return std::nullopt;
    std::optional<FieldDifference> difference = likeness_.compare(real, twins, progress.bindings);
    if (!difference) return std::nullopt;
    // The twin has not given this error, so the write was not refused. Another step tries losing
    // it. But it may also take effect at any later time, so no finding may rest on this.
    if (calls_[call].has_error)
      result_.doubt = real.name + " ended with " + real.status + " although there was no fault";
    return WrongAnswer{&place, call, std::move(*difference)};
  }

  bool end_at(const WrongAnswer& wrong, const Progress& progress) {
    if (result_.dead_ends.empty() || progress.done > most_done_) {
      result_.closest = wrong;
      most_done_ = progress.done;
    }
    result_.dead_ends.push_back(wrong.place);
    return false;
  }

  OrderTree& tree_;
  const std::vector<RecordedCall>& calls_;
  const Likeness& likeness_;
  Place& start_;
  const CallRange range_;
  SearchResult result_;
  std::size_t most_done_ = 0;
  int runs_ = 0;
  int places_ = 0;
};

}  // namespace

SearchResult search_order(OrderTree& tree, const std::vector<RecordedCall>& calls,
                          const Likeness& likeness, Explained start, CallRange range) {
  return OrderSearch(tree, calls, likeness, *start.place, range).search(std::move(start.bindings));
}

}  // namespace faultline::api
