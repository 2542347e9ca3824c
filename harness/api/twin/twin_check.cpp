#include "harness/api/twin/twin_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/api/compare/outcome.hpp"
#include "harness/api/twin/order_search.hpp"
#include "harness/api/twin/twin_finding.hpp"
#include "harness/core/tools/interruption.hpp"

namespace faultline::api {
namespace {

constexpr std::int64_t kMaxRuns = 400;

// The first one teaches which fields vary. Before a finding, all must give the same answers. The
// delays cross the end of a second and of a minute, since times are often rounded to those.
constexpr std::array kVariations{Variation{.delay = 1'100 * kMillisecond, .upsets = true},
                                 Variation{.is_paced = true},
                                 Variation{.delay = 370 * kMillisecond},
                                 Variation{.delay = 2'300 * kMillisecond, .is_paced = true},
                                 Variation{.delay = 61 * kSecond, .upsets = true}};

// The comparisons of the run have learnt which fields describe the node that answers.
std::vector<std::string> ignored_fields(const History& history, const TestedApi& api) {
  std::vector<std::string> patterns = api.noise.varies;
  for (const Op& event : history) {
    for (const auto& [field, why] : Outcome::of(event).value_or(Outcome()).noise) {
      if (why == kOfNode || why == kEverChanging) patterns.push_back(field);
    }
  }
  return patterns;
}

class TwinCheck {
 public:
  TwinCheck(const History& history, const TwinSetup& setup) : history_(history), setup_(setup) {}

  TwinOutcome check() && {
    episodes_ = episodes_of(history_, setup_.api, setup_.takes_all_reads, {});
    try {
      if (!episodes_.calls.empty()) explain_all();
      if (outcome_.reason.empty()) outcome_.doubt = episodes_.why_not_more;
    } catch (const TwinGivesUp& why) {
      outcome_.doubt = why.what();
    }
    outcome_.calls = static_cast<std::int64_t>(episodes_.wanted);
    if (likeness_)
      outcome_.varying.assign(likeness_->varying().begin(), likeness_->varying().end());
    return std::move(outcome_);
  }

 private:
  void explain_all() {
    Place& last = survey();
    likeness_.emplace(ignored_fields(history_, setup_.api), episodes_.calls);
    learn_up_to(last);
    for (std::size_t done = advance(0); done < episodes_.all.size();) {
      const std::size_t stuck = done;
      if (closest_ != nullptr && learn_up_to(*closest_)) done = advance(0);
      for (std::size_t back = 0; done <= stuck; back = 2 * back + 1) {
        const std::size_t first = stuck - std::min(back, stuck);
        const std::size_t lessons = likeness_->lessons();
        if (!explain_from_run(first, stuck)) return;
        done = advance(lessons == likeness_->lessons() ? std::min(first, done) : 0);
        if (done <= stuck && first == 0) throw TwinGivesUp("the twins disagree");
      }
    }
  }

  // Has the first twin answer all calls in the likeliest order, and returns the last place. An
  // error that the twin does not give as well was no refusal, so that call may happen later.
  Place& survey() {
    std::set<std::size_t> open_errors;
    for (;;) {
      line_.emplace(history_, episodes_, 0, episodes_.all.size() - 1, twin_);
      Place& last = line_->ask(line_->root(), line_->root(), SIZE_MAX);
      if (!open_errors.empty()) return last;
      for (const Place* at = &last; at->parent != nullptr; at = at->parent) {
        if (at->step == kLoseOpenWrites) continue;
        const RecordedCall& call = episodes_.calls[at->step];
        if (call.has_error && !call.is_open && at->answers.front().status != call.done.status)
          open_errors.insert(call.begin);
      }
      if (open_errors.empty()) return last;
      episodes_ = episodes_of(history_, setup_.api, setup_.takes_all_reads, open_errors);
    }
  }

  // Returns whether a variant of the first twin has shown further fields that vary.
  bool learn_up_to(const Place& place) {
    const std::size_t lessons = likeness_->lessons();
    for (const auto& [plain, varied] : line_->vary(place, 1, kVariations.front())) {
      if (!likeness_->learn(plain, varied)) break;  // From here on, their data may differ, too.
    }
    return likeness_->lessons() > lessons;
  }

  // Takes the first twin from the beginning of that episode as far as it gets. Returns the number
  // of the episodes that are explained.
  std::size_t advance(std::size_t episode) {
    starts_.resize(episode + 1, {&line_->root()});
    for (; episode < episodes_.all.size(); ++episode) {
      SearchResult result = search_order(*line_, episodes_.calls, *likeness_, starts_.back(),
                                         episodes_.all[episode].first, episodes_.end_of(episode));
      closest_ = result.closest.place;
      if (!result.found) break;
      starts_.push_back(std::move(*result.found));
      outcome_.checked =
          std::max(outcome_.checked, static_cast<std::int64_t>(episodes_.end_of(episode)));
    }
    return episode;
  }

  // Searches these episodes from the state that the run had before them. If they have an order,
  // that becomes the likeliest one. Otherwise it describes the finding, and returns false.
  bool explain_from_run(std::size_t first, std::size_t last) {
    OrderTree tree(history_, episodes_, first, last, twin_);
    const std::size_t first_call = episodes_.all[first].first;
    for (;;) {
      const Explained start{&tree.root(), own_ids_before(first_call)};
      const SearchResult result = search_order(tree, episodes_.calls, *likeness_, start, first_call,
                                               episodes_.end_of(last));
      if (result.found) {
        prefer(*result.found->place, first_call, episodes_.end_of(last));
        return true;
      }
      if (!result.doubt.empty()) throw TwinGivesUp(result.doubt);
      if (!stays_the_same(tree, result.dead_ends, first_call)) continue;
      describe_finding(episodes_.calls, first_call, result.closest, setup_.nodes_with_clients,
                       outcome_);
      return false;
    }
  }

  Bindings own_ids_before(std::size_t call) const {
    Bindings bindings;
    for (const RecordedCall& earlier : std::span(episodes_.calls).first(call))
      likeness_->compare(earlier.done, earlier.done, bindings);
    return bindings;
  }

  // Repeats the orders on all variants. Returns false if those have shown further fields that vary.
  bool stays_the_same(OrderTree& tree, const std::vector<Place*>& ends, std::size_t first_call) {
    const std::size_t lessons = likeness_->lessons();
    for (std::size_t variant = 0; variant < kVariations.size(); ++variant) {
      for (const Place* const end : ends) {
        const auto pairs = tree.vary(*end, variant + 1, kVariations[variant]);
        for (const auto& [plain, varied] : pairs)
          require_alike(likeness_->learn(plain, varied), plain);
        if (likeness_->lessons() > lessons) return false;
        Bindings bindings = own_ids_before(first_call);
        for (const auto& [plain, varied] : pairs)
          require_alike(!likeness_->compare(plain, varied, bindings), plain);
      }
    }
    return true;
  }

  static void require_alike(bool are_alike, const CallOp& call) {
    if (are_alike) return;
    throw TwinGivesUp(fmt::format(
        "two healthy twins answered {} differently; if it depends on time or chance, list it in "
        "'not_linearizable'",
        call.name));
  }

  void prefer(const Place& last, std::size_t first_call, std::size_t end_call) {
    for (std::size_t call = first_call; call < end_call; ++call)
      episodes_.calls[call].rank = SIZE_MAX;
    std::size_t rank = end_call;
    for (const Place* at = &last; at->parent != nullptr; at = at->parent) {
      if (at->step != kLoseOpenWrites) episodes_.calls[at->step].rank = rank--;
    }
  }

  History play(const TwinRun& run) {
    if (outcome_.runs == kMaxRuns)
      throw TwinGivesUp(fmt::format("the twin has made {} runs", kMaxRuns));
    ++outcome_.runs;
    History history = setup_.twin(run);
    if (interrupted()) throw TwinGivesUp("it was interrupted");
    return history;
  }

  const History& history_;
  const TwinSetup& setup_;
  const Twin twin_ = [this](const TwinRun& run) { return play(run); };
  Episodes episodes_;
  std::optional<OrderTree> line_;  // of the first twin
  std::vector<Explained> starts_;  // of the episodes that it has reached
  Place* closest_ = nullptr;       // It is stuck here.
  std::optional<Likeness> likeness_;
  TwinOutcome outcome_;
};

}  // namespace

TwinOutcome check_with_twin(const History& history, const TwinSetup& setup) {
  return TwinCheck(history, setup).check();
}

}  // namespace faultline::api
