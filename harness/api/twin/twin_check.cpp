#include "harness/api/twin/twin_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <span>
#include <tuple>

#include "harness/api/compare/outcome.hpp"
#include "harness/api/twin/order_search.hpp"
#include "harness/api/twin/twin_finding.hpp"
#include "harness/core/tools/interruption.hpp"

namespace faultline::api {
namespace {

constexpr std::int64_t kMaxRuns = 400;
constexpr int kMaxRepairs = 3;  // for one episode

// The first variant shows which fields vary. Before a finding, all must give the same answers. The
// delays cross the end of a second and of a minute, since times are often rounded to those.
constexpr std::array kVariations{Variation{.delay = 1'100 * kMillisecond, .upsets = true},
                                 Variation{.is_paced = true},
                                 Variation{.delay = 370 * kMillisecond, .asks_follower = true},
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
    episodes_ = episodes_of(history_, setup_.api, setup_.takes_all_reads);
    try {
      if (!episodes_.calls.empty()) explain_all();
      if (outcome_.reason.empty()) outcome_.doubt = episodes_.why_not_more;
    } catch (const TwinGivesUp& why) {
      outcome_.doubt = why.what() + where_stuck();
    } catch (const PastDiffers&) {
      outcome_.doubt = "the run does not repeat exactly";
    }
    outcome_.calls = static_cast<std::int64_t>(episodes_.wanted);
    if (likeness_)
      outcome_.varying.assign(likeness_->varying().begin(), likeness_->varying().end());
    return std::move(outcome_);
  }

 private:
  void explain_all() {
    line_.emplace(history_, episodes_, 0, episodes_.all.size() - 1, twin_);
    const Place& last = line_->ask(line_->root(), line_->root(), SIZE_MAX);
    likeness_.emplace(ignored_fields(history_, setup_.api), episodes_.calls);
    learn_up_to(last, true);
    for (std::size_t done = advance(); done < episodes_.all.size();) {
      const std::size_t stuck = done;
      if (stuck_.place != nullptr && learn_up_to(*stuck_.place, false)) done = advance();
      for (int repairs = 0; done <= stuck; ++repairs) {
        if (repairs == kMaxRepairs) throw TwinGivesUp("the twins disagree with each other");
        if (!repair(stuck)) return;
        done = advance();
      }
    }
  }

  // Looks for the episode whose order keeps the first twin from getting past `stuck`, and for a
  // better order. Returns false if there is a finding instead.
  bool repair(std::size_t stuck) {
    if (!explain_from_run(stuck, stuck)) return false;
    if (advance() > stuck) return true;
    // The present orders work from the run's state before `good`, but not from that before `bad`.
    std::size_t good = stuck;
    std::optional<std::size_t> bad;
    for (std::size_t stride = 1; good > (bad ? *bad + 1 : 0); stride *= 2) {
      const std::size_t tried = bad ? (*bad + good) / 2 : good - std::min(stride, good);
      if (search_from_run(tried, stuck, 0).found) {
        good = tried;
      } else {
        bad = tried;
      }
    }
    return !bad || search_from_run(*bad, stuck, episodes_.end_of(*bad)).found ||
           explain_from_run(*bad, stuck);
  }

  // Returns whether a variant of the first twin has shown further fields that vary. With
  // `is_sample`, it looks only at the first two answers in which each field differs from the run.
  // That is sound, since a field that the sample misses is still compared.
  bool learn_up_to(const Place& place, bool is_sample) {
    const std::size_t lessons = likeness_->lessons();
    std::map<std::string, int> seen;
    OrderTree::Filter is_in_sample = [&](std::size_t call, const CallOp& answer) {
      const CallOp& real = episodes_.calls[call].done;
      bool is_new = false;
      if (real.status != answer.status) return false;
      for (const FieldDifference& one : differences_between(real.answer, answer.answer)) {
        const std::string field = real.name + " " + one.path;
        is_new |= !likeness_->is_ignored(field) && ++seen[field] <= 2;
      }
      return is_new;
    };
    if (!is_sample) is_in_sample = nullptr;
    // Learning stops at a call that the twins answer differently, since their data then differ.
    const auto learn = [this](const auto& pair) {
      return likeness_->learn(pair.first, pair.second);
    };
    auto pairs = line_->vary(place, 1, kVariations.front(), is_in_sample);
    if (!std::ranges::all_of(pairs, learn)) {
      // A cluster may refuse some calls just after its start. Two late twins then agree for longer.
      seen.clear();
      const auto late = line_->vary(place, 2, {.delay = 3 * kSecond}, is_in_sample);
      for (std::size_t i = 0; i < pairs.size(); ++i) pairs[i].first = late.at(i).second;
      std::ignore = std::ranges::all_of(pairs, learn);
    }
    return likeness_->lessons() > lessons;
  }

  // Takes the first twin as far as it gets. Returns the number of the episodes that it explains.
  std::size_t advance() {
    Explained start{&line_->root()};
    for (std::size_t episode = 0; episode < episodes_.all.size(); ++episode) {
      const CallRange range{episodes_.all[episode].first, episodes_.end_of(episode)};
      const Place* const begin = start.place;
      SearchResult result =
          search_order(*line_, episodes_.calls, *likeness_, std::move(start), range);
      stuck_ = result.closest;
      if (!result.found) return episode;
      prefer(*result.found->place, begin, range);
      start = std::move(*result.found);
      outcome_.checked = std::max(outcome_.checked, static_cast<std::int64_t>(range.end));
    }
    return episodes_.all.size();
  }

  // Searches these episodes from the state that the run had before them. If a twin cannot repeat
  // the run so far, it begins earlier. An order that it finds becomes the likeliest one.
  SearchResult search_from_run(std::size_t first, std::size_t last, std::size_t end_of_choice) {
    first = std::min(first, last_repeated_);
    const CallRange range{episodes_.all[first].first, episodes_.end_of(last), end_of_choice};
    if (!tree_ || range.first != range_.first || range.end != range_.end)
      tree_.emplace(history_, episodes_, first, last, twin_);
    range_ = range;
    try {
      const Explained start{&tree_->root(), own_ids_before(range.first)};
      SearchResult result = search_order(*tree_, episodes_.calls, *likeness_, start, range);
      if (result.found) prefer(*result.found->place, start.place, range);
      return result;
    } catch (const PastDiffers& past) {
      last_repeated_ = first;
      while (episodes_.all[last_repeated_].cut > past.position) --last_repeated_;
    }
    return search_from_run(first, last, end_of_choice);
  }

  // Does the same with all orders. If none fits, it describes the finding and returns false.
  bool explain_from_run(std::size_t first, std::size_t last) {
    std::string field;  // The previous search has failed at this field.
    for (;;) {
      const SearchResult result = search_from_run(first, last, SIZE_MAX);
      if (result.found && field.empty()) return true;
      // Such a field may as well be data that has expired, or that the nodes disagree about.
      if (result.found)
        throw TwinGivesUp(field +
                          " differs between some twins; if it is not data, list it in 'varies'");
      if (!result.doubt.empty()) throw TwinGivesUp(result.doubt);
      field = episodes_.calls[result.closest.call].done.name + " " + result.closest.difference.path;
      if (!stays_the_same(result.dead_ends)) continue;
      require_references();
      describe_finding(episodes_.calls, range_.first, result.closest, setup_.nodes_with_clients,
                       outcome_);
      return false;
    }
  }

  // A twin shares with the run only the values that were made before it began.
  void require_references() const {
    for (std::size_t later = range_.first; later < range_.end; ++later) {
      const RecordedCall& call = episodes_.calls[later];
      for (std::size_t earlier = range_.first; earlier < later; ++earlier) {
        const RecordedCall& source = episodes_.calls[earlier];
        if (source.precedes(call) && likeness_->passes_literally(source.done, call.invocation))
          throw TwinGivesUp(call.done.name + " has a generated value that a twin cannot translate");
      }
    }
  }

  Bindings own_ids_before(std::size_t call) const {
    Bindings bindings;
    for (const RecordedCall& earlier : std::span(episodes_.calls).first(call))
      likeness_->compare(earlier.done, earlier.done, bindings);
    return bindings;
  }

  // Repeats the orders on all variants. Returns false if those have shown further fields that vary.
  bool stays_the_same(const std::vector<Place*>& ends) {
    const std::size_t lessons = likeness_->lessons();
    for (std::size_t variant = 0; variant < kVariations.size(); ++variant) {
      for (const Place* const end : ends) {
        const auto pairs = tree_->vary(*end, variant + 1, kVariations[variant]);
        for (const auto& [plain, varied] : pairs)
          require_alike(likeness_->learn(plain, varied), plain);
        if (likeness_->lessons() > lessons) return false;
        Bindings bindings = own_ids_before(range_.first);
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

  void prefer(const Place& last, const Place* start, CallRange range) {
    for (std::size_t call = range.first; call < range.end; ++call)
      episodes_.calls[call].rank = SIZE_MAX;
    std::size_t rank = range.end;
    for (const Place* at = &last; at != start; at = at->parent) {
      if (at->step != kLoseOpenWrites) episodes_.calls[at->step].rank = rank--;
    }
  }

  std::string where_stuck() const {
    if (stuck_.place == nullptr || stuck_.difference.first.empty()) return "";
    const RecordedCall& call = episodes_.calls[stuck_.call];
    return fmt::format("; it is stuck at {:.3f} s, where {} {} was {:.60}, but {:.60} on the twin",
                       to_seconds(call.invocation.time), call.done.name, stuck_.difference.path,
                       stuck_.difference.first, stuck_.difference.second);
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
  WrongAnswer stuck_;              // It gets no further than this.
  std::optional<OrderTree> tree_;  // of the latest twins that began with a state of the run
  CallRange range_;
  std::size_t last_repeated_ = SIZE_MAX;  // No twin gets to the state before a later episode.
  std::optional<Likeness> likeness_;
  TwinOutcome outcome_;
};

}  // namespace

TwinOutcome check_with_twin(const History& history, const TwinSetup& setup) {
  return TwinCheck(history, setup).check();
}

}  // namespace faultline::api
