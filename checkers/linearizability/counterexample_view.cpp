#include "checkers/linearizability/counterexample_view.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cassert>

#include "checkers/guided/guides.hpp"
#include "checkers/linearizability/faults_until.hpp"
#include "checkers/linearizability/likely_cause.hpp"
#include "checkers/linearizability/story.hpp"
#include "checkers/models/models.hpp"
#include "checkers/state_words.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostLinearized = 28;  // of those around the failing op
constexpr std::size_t kShownSteps = 64;      // of the linearization
constexpr std::size_t kNamedStates = 8;
constexpr std::size_t kNamedCrashed = 8;
constexpr std::size_t kMostBlamed = 8;  // ops of the core that are looked at

class Viewer {
 public:
  Viewer(const History& history, const Value& key, const ObjectHistory& object, const Model& model,
         const Decision& decision, const std::optional<Core>& core)
      : history_(history),
        key_(key),
        object_(object),
        model_(model),
        decision_(decision),
        core_(core) {
    for (std::uint32_t op = 0; op < object.ops.size(); ++op) {
      by_invocation_.emplace(object.ops[op].invoked, op);
    }
    failing_ = by_invocation_.at(decision.failure->op.invocation);
    if (is_loosened() && decision.failure->states.empty()) {
      failing_ = last_answer_in(object, model, *core);
    }
  }

  CounterexampleView view() const {
    CounterexampleView view;
    view.heading = heading();
    view.timed =
        std::any_of(history_.begin(), history_.end(), [](const Op& op) { return op.time != 0; });
    view.end = history_.back().time;
    view.failing = operation(failing_);
    const auto& states = decision_.failure->states;
    for (std::size_t i = 0; i < states.size() && i < kNamedStates; ++i) {
      view.states.push_back(words_for_state(model_, states[i]));
    }
    view.more_states = states.size() - view.states.size();
    view.sentence = sentence(view);
    view.cause = cause();
    if (!view.cause && is_loosened()) view.cause = tell_loosened(history_, object_, model_, *core_);
    for (const std::uint32_t op : around()) view.around.push_back(operation(op));
    view.unused = unused();
    view.faults = faults_until(history_, object_.ops[failing_].returned);
    view.counted = decision_.ops;
    view.linearized = decision_.linearization.size();
    view.path = path();
    view.core = core();
    view.story = story(view);
    return view;
  }

 private:
  bool is_loosened() const {
    return core_ && !core_->ops.empty() && guided::can_loosen(model_) && !object_.has_rules();
  }

  std::string heading() const {
    const std::string key = key_.is_nothing() ? "" : fmt::format("key {}, ", key_.to_string());
    return fmt::format("{}model {}, initially {}", key, model_.name,
                       words_for_state(model_, object_.initial));
  }

  CounterexampleView::Operation operation(std::uint32_t index) const {
    const ObjectHistory::Op& op = object_.ops[index];
    const Op& invoked = history_[op.invoked];
    CounterexampleView::Operation operation;
    operation.invoked = op.invoked;
    operation.process = invoked.process;
    operation.label = model_.describe(object_.call_of(index)).label;
    operation.begin = invoked.time;
    if (op.crashed()) return operation;
    operation.returned = op.returned;
    operation.end = history_[op.returned].time;
    return operation;
  }

  // "read by process 7 returned 3"
  std::string what_failed() const {
    const Description description = model_.describe(object_.call_of(failing_));
    return fmt::format("{} by process {} {}", description.subject,
                       history_[object_.ops[failing_].invoked].process, description.claim);
  }

  std::string sentence(const CounterexampleView& view) const {
    if (view.states.empty()) return what_failed() + ", but no order of all operations allows it";
    return fmt::format("{}, but when it ran the {} could only be {}", what_failed(), model_.object,
                       name_states(view));
  }

  // Of the failing op, or else of another one without which there would be no conflict.
  std::optional<CounterexampleView::Cause> cause() const {
    if (core_ && model_.pure(object_.call_of(failing_))) {
      if (auto lost = find_lost_update(history_, object_, model_, *core_)) return lost;
    }
    auto cause = find_likely_cause(history_, key_, object_, model_, failing_);
    // Appends make texts that no single operation wrote.
    if (is_loosened() && model_.value_effect != nullptr && core_->ops.size() > 1) {
      const bool has_event = cause && cause->position != CounterexampleView::kOpen;
      return has_event && history_[cause->position].type == OpType::fail ? cause : std::nullopt;
    }
    if (cause || !core_) return cause;
    for (std::size_t i = 0; i < core_->ops.size() && i < kMostBlamed && !cause; ++i) {
      const auto op = by_invocation_.find(static_cast<std::uint32_t>(core_->ops[i]));
      cause = find_likely_cause(history_, key_, object_, model_, op->second);
    }
    return cause;
  }

  // The failing op, then what was linearized last, then what else was open while the failing op
  // was.
  std::vector<std::uint32_t> around() const {
    std::vector<std::uint32_t> ops = {failing_};
    const auto& order = decision_.linearization;
    for (std::size_t i = order.size(); i-- > 0 && ops.size() < kMostLinearized;) {
      ops.push_back(by_invocation_.at(static_cast<std::uint32_t>(order[i])));
    }
    const ObjectHistory::Op& failed = object_.ops[failing_];
    for (std::uint32_t i = 0; i < object_.ops.size(); ++i) {
      const ObjectHistory::Op& op = object_.ops[i];
      if (op.invoked > failed.returned) break;
      const bool ended = op.returned < failed.invoked;
      const bool fresh = !op.crashed() || op.invoked > failed.invoked;
      if (!ended && fresh && std::find(ops.begin(), ops.end(), i) == ops.end()) ops.push_back(i);
    }
    return ops;
  }

  std::string unused() const {
    const auto& order = decision_.linearization;
    const boost::unordered_flat_set<std::size_t> used(order.begin(), order.end());
    std::vector<std::string> names;
    std::size_t more = 0;
    for (std::uint32_t op = 0; op < object_.ops.size(); ++op) {
      const std::size_t invoked = object_.ops[op].invoked;
      if (invoked > object_.ops[failing_].returned) break;
      if (!object_.ops[op].crashed() || used.contains(invoked)) continue;
      if (names.size() == kNamedCrashed) {
        ++more;
        continue;
      }
      const CounterexampleView::Operation shown = operation(op);
      names.push_back(fmt::format("{} (process {})", shown.label, shown.process));
    }
    if (names.empty()) return "";
    return fmt::format("Of unknown outcome, and not needed so far: {}{}.", fmt::join(names, ", "),
                       more > 0 ? fmt::format(" and {} more", more) : "");
  }

  std::vector<CounterexampleView::Step> path() const {
    std::vector<CounterexampleView::Step> path;
    Value state = object_.initial;
    std::size_t left = decision_.linearization.size();
    for (const std::size_t invoked : decision_.linearization) {
      const std::uint32_t op = by_invocation_.at(static_cast<std::uint32_t>(invoked));
      auto next = model_.step(state, object_.call_of(op));
      assert(next && "a linearization is legal");
      state = std::move(*next);
      if (left-- <= kShownSteps) path.push_back({operation(op), words_for_state(model_, state)});
    }
    return path;
  }

  std::optional<CounterexampleView::Core> core() const {
    if (!core_) return std::nullopt;
    CounterexampleView::Core core{core_->from, core_->to, {}};
    if (core_->to == Core::kEnd) core.to = CounterexampleView::kOpen;
    for (const std::size_t invoked : core_->ops) {
      core.operations.push_back(operation(by_invocation_.at(static_cast<std::uint32_t>(invoked))));
    }
    return core;
  }

  std::optional<CounterexampleView::Story> story(const CounterexampleView& view) const {
    if (!core_) return std::nullopt;
    std::vector<std::uint32_t> ops;
    for (const std::size_t invoked : core_->ops) {
      ops.push_back(by_invocation_.at(static_cast<std::uint32_t>(invoked)));
    }
    bool from_start = core_->from == 0;
    if (auto few = outdated(ops); !few.empty() && few.size() < ops.size()) {
      ops = std::move(few);
      from_start = true;  // whatever was there first, they say enough
    } else if (const auto source = source_of_last(ops)) {
      ops.push_back(*source);
    }
    std::ranges::sort(ops);
    std::vector<Deed> deeds;
    CounterexampleView::Story story;
    for (const std::uint32_t op : ops) {
      deeds.push_back(deed(op));
      story.operations.push_back(operation(op));
    }
    if (ops.size() == 1) deeds.front().never = never(ops.front());
    // What it could have returned instead may rest on more than these.
    const std::string plain = ops.size() == 1
                                  ? view.sentence
                                  : fmt::format("{}, which no order of these {} operations allows",
                                                what_failed(), ops.size());
    story.sentence = tell(deeds, from_start ? std::optional(object_.initial) : std::nullopt, plain);
    // The answers also show operations that are not told, so by themselves they may look right.
    if (is_loosened() && ops.size() > 1 && story.sentence != plain &&
        tell_loosened(history_, object_, model_, *core_))
      story.sentence += ", which no order of the other operations explains";
    constexpr std::size_t kMaxLengthOfStates = 60;  // Longer ones stay in the details.
    const std::string states = name_states(view);
    if (ops.size() > 1 && story.sentence == plain && !states.empty() &&
        states.size() <= kMaxLengthOfStates)
      story.sentence += fmt::format("; when it ran the {} could only be {}", model_.object, states);
    add_writes_seen(ops, story);
    return story;
  }

  // A core needs no write whose value a read has shown, but a person wants to see what was lost.
  void add_writes_seen(std::vector<std::uint32_t> ops, CounterexampleView::Story& story) const {
    if (ops.size() > kMostBlamed) return;
    const std::uint32_t last = last_of(ops);
    for (const std::uint32_t read : std::vector(ops)) {
      if (read == last) continue;
      const auto write = write_seen_by(object_, model_, read, object_.ops[last].returned);
      if (!write || std::ranges::count(ops, *write) > 0) continue;
      ops.push_back(*write);
      story.operations.push_back(operation(*write));
      story.writes_seen.push_back(operation(*write));
    }
    std::ranges::sort(story.operations, {}, &CounterexampleView::Operation::invoked);
  }

  Deed deed(std::uint32_t index) const {
    const ObjectHistory::Op& op = object_.ops[index];
    const Call& call = object_.call_of(index);
    const Description description = model_.describe(call);
    Deed deed{.subject = description.subject,
              .claim = description.claim,
              .label = description.label,
              .begin = op.invoked};
    if (op.crashed()) {
      deed.ended = Deed::End::unknown;
    } else if (op.returned >= core_->to) {
      deed.ended = Deed::End::later;
    } else {
      deed.end = op.returned;
    }
    const auto effect = model_.value_effect == nullptr ? std::nullopt : model_.value_effect(call);
    if (effect) {
      deed.found = effect->needs;
      deed.left = effect->makes;
    }
    if (deed.claim != "succeeded") return deed;
    const bool adds =
        model_.item_effect != nullptr && model_.item_effect(call).kind == ItemEffect::Kind::add;
    const bool always = effect && !effect->needs && !effect->excludes;
    if (adds || always) deed.claim = "finished";  // as it does in every state
    if (deed.subject.find(' ') == std::string::npos) {
      deed.by = fmt::format("process {}", history_[op.invoked].process);
    }
    return deed;
  }

  // The one of them that returned last.
  std::uint32_t last_of(const std::vector<std::uint32_t>& ops) const {
    return std::ranges::max(ops, {}, [&](std::uint32_t op) {
      const std::uint32_t returned = object_.ops[op].returned;
      return returned < core_->to ? std::int64_t{returned} : -1;
    });
  }

  // A core has every operation that made the value which its last one found. If all of them had
  // ended when another value was there, they need not be told of: that one is, with the last before
  // it. Empty if it is not so.
  std::vector<std::uint32_t> outdated(const std::vector<std::uint32_t>& ops) const {
    if (!object_.has_rules()) return {};
    const std::uint32_t last = last_of(ops);
    const auto value = value_seen(model_, object_.call_of(last));
    if (!value || object_.ops[last].crashed()) return {};
    std::optional<std::uint32_t> source;  // the last one that made it
    for (std::uint32_t op = 0; op < object_.ops.size(); ++op) {
      if (object_.ops[op].invoked > object_.ops[last].returned) break;
      if (op == last || value_made(model_, object_.call_of(op)) != value) continue;
      if (!source || object_.ops[*source].returned < object_.ops[op].returned) source = op;
    }
    if (!source && *value != object_.initial) return {};
    const std::uint32_t since = source ? object_.ops[*source].returned : 0;
    std::vector<std::uint32_t> told;
    for (const std::uint32_t op : ops) {
      const Call& call = object_.call_of(op);
      const auto made = value_made(model_, call);
      const auto other = made ? made : value_seen(model_, call);
      const bool between = (!source || since < object_.ops[op].invoked) &&
                           object_.ops[op].returned < object_.ops[last].invoked;
      if (between && other && *other != *value) told = {op, last};
    }
    if (!told.empty() && source) told.push_back(*source);
    return told;
  }

  // Where the value that the last one found came from, if that is no part of the core: the last
  // operation before it that made it.
  std::optional<std::uint32_t> source_of_last(const std::vector<std::uint32_t>& ops) const {
    if (model_.value_effect == nullptr) return std::nullopt;
    const std::uint32_t last = last_of(ops);
    const Call& call = object_.call_of(last);
    const auto value = value_seen(model_, call);
    const auto makes = [&](std::uint32_t op) {
      return value_made(model_, object_.call_of(op)) == value;
    };
    if (!value || std::ranges::any_of(ops, makes)) return std::nullopt;
    std::optional<std::uint32_t> source;
    for (std::uint32_t op = 0; op < object_.ops.size(); ++op) {
      const std::uint32_t returned = object_.ops[op].returned;
      if (object_.ops[op].invoked >= object_.ops[last].invoked) break;
      if (returned >= object_.ops[last].invoked || !makes(op)) continue;
      if (!source || object_.ops[*source].returned < returned) source = op;
    }
    return source;
  }

  // "written", if nothing had made the value that it found; else nothing.
  std::string never(std::uint32_t op) const {
    const auto value = value_seen(model_, object_.call_of(op));
    if (!value || value->is_nothing() || value == object_.initial) return "";
    for (std::uint32_t other = 0; other < object_.ops.size(); ++other) {
      if (object_.ops[other].invoked >= object_.ops[op].returned) break;
      if (value_made(model_, object_.call_of(other)) == value) return "";
    }
    return model_.value_effect != nullptr ? "written" : "added";
  }

  const History& history_;
  const Value& key_;
  const ObjectHistory& object_;
  const Model& model_;
  const Decision& decision_;
  const std::optional<Core>& core_;
  boost::unordered_flat_map<std::uint32_t, std::uint32_t> by_invocation_;
  std::uint32_t failing_ = 0;
};

}  // namespace

std::string name_states(const CounterexampleView& view) {
  std::string text;
  for (std::size_t i = 0; i < view.states.size(); ++i) {
    const bool last = i + 1 == view.states.size() && view.more_states == 0;
    if (i > 0) text += last ? " or " : ", ";
    text += view.states[i];
  }
  if (view.more_states == 1) text += " or one other";
  if (view.more_states > 1) text += fmt::format(" or one of {} others", view.more_states);
  return text;
}

CounterexampleView view_counterexample(const History& history, const Value& key,
                                       const ObjectHistory& object, const Model& model,
                                       const Decision& decision, const std::optional<Core>& core) {
  return Viewer(history, key, object, model, decision, core).view();
}

}  // namespace faultline
