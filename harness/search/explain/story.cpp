#include "harness/search/explain/story.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "harness/core/node.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/search/explain/cast.hpp"

namespace faultline::explain {
namespace {

using Line = Explanation::Line;
using Window = Explanation::Window;

// The bug itself often comes a little before the rise, which only marks that its effect can no
// longer be undone, or a little after it, when a message arrives or a timer expires.
Window window_around(const Rise& rise, const Original& original) {
  const Duration room = std::max<Duration>(0, kLongestWindow - (rise.to - rise.from));
  const Time to = std::clamp(just_after(original.visible), rise.to, rise.to + room / 3);
  return {std::max<Time>(0, rise.from - room * 2 / 3), to};
}

// Returns the event that has an operation's result, or else the invocation.
const RunEvent& with_result(const Original& original, const RunEvent& event) {
  if (event.kind != RunEvent::Kind::operation) return event;
  const History& history = original.history;
  const Op* const done = completion_of(history, original.invocation_of(event.position.value_or(0)));
  const RunEvent* const whole =
      done == nullptr ? nullptr
                      : event_at(original, static_cast<std::size_t>(done - history.data()));
  return whole == nullptr ? event : *whole;
}

// An operation is shown once, at its invocation, with its result and the node that answered.
Line whole_line_of(const Original& original, const RunEvent& event) {
  const RunEvent& whole = with_result(original, event);
  Line line = line_of(event);
  if (&whole == &event) return line;
  const auto answer = std::ranges::find_if(original.events, [&](const RunEvent& one) {
    return one.to == node_name(kClients) && one.copies > 0 && one.ended == whole.at;
  });
  line.text = answer == original.events.end()
                  ? fmt::format("{}  [ended at {}]", whole.text, moment_text(whole.at))
                  : fmt::format("{}  [{} answered at {}]", whole.text, answer->from,
                                moment_text(answer->at));
  return line;
}

std::string evidence_of(const TriedEvent& tried) {
  return fmt::format("needed: {} futures fail with it, {} {}", tried.with.text(),
                     tried.without.text(),
                     tried.event->kind == RunEvent::Kind::message ? "if it is lost" : "without it");
}

// A rise can end just after the finding, which must stay the last line.
Line turn_of(const Rise& rise, std::string_view what, Time visible) {
  const bool is_sharp = rise.to - rise.from <= 2 * kMicrosecond;
  return {std::min(rise.to, visible), "turn", "",
          fmt::format("{} {} futures fail from here on, and {} before{}{}", what, rise.after.text(),
                      rise.before.text(), is_sharp ? "" : " " + moment_text(rise.from),
                      is_sure(rise) ? "" : " (too few to be sure)")};
}

// Returns when the rise was. If it is short and has one or two faults or calls, they are named.
std::string when(const Original& original, const Rise& rise) {
  constexpr Duration kShort = kMillisecond;
  if (rise.to - rise.from > kShort) {
    return fmt::format("between {:.3f} s and {:.3f} s", to_seconds(rise.from), to_seconds(rise.to));
  }
  std::vector<std::string> within;
  for (const RunEvent& event : original.events) {
    const bool is_within = rise.from <= event.at && event.at < rise.to;
    if (!is_within || !event.position || !original.can_omit(event)) continue;
    within.push_back(
        fmt::format("the {} \"{}\"", to_string(event.kind), with_result(original, event).text));
  }
  std::string time = fmt::format("at {:.3f} s", to_seconds(rise.to));
  if (within.empty() || within.size() > 2) return time;
  return fmt::format("{}, with {}", time, fmt::join(within, " and "));
}

std::string summary_of(const Original& original, const Turns& turns, const Curve& curve) {
  const std::vector<Level> levels = levels_of(curve);
  if (levels.empty()) return "No future was tried.";
  std::string text =
      turns.first
          ? fmt::format("The failure {} likely {}. ",
                        is_sure(*turns.first) ? "became" : "may have become",
                        when(original, *turns.first))
          : fmt::format("No moment stands out: {} futures fail that begin at {:.3f} s or later. ",
                        levels[0].futures.text(), to_seconds(levels[0].first));
  if (turns.damage) {
    text += fmt::format("The damage {} done {}. ", is_sure(*turns.damage) ? "was" : "may have been",
                        when(original, *turns.damage));
  }
  return text + fmt::format(
                    "The failure was seen at {:.3f} s. A future is the run until some moment, and "
                    "then has other random choices, no new faults, and only the final reads.",
                    to_seconds(original.visible));
}

std::string note_on(const std::vector<TriedEvent>& tried) {
  std::map<Need, std::size_t> counts;
  for (const TriedEvent& one : tried) ++counts[one.need];
  std::string note =
      fmt::format("Experiments took away {}, one at a time: {} needed, {} not needed",
                  counted(tried.size(), "event"), counts[Need::needed], counts[Need::not_needed]);
  const std::size_t rest = counts[Need::unclear] + counts[Need::open];
  if (rest > 0) note += fmt::format(", {} undecided", rest);
  return note + ". A line without counts is context, and may or may not matter.";
}

Explanation::Cause cause_of(const Original& original, const TriedEvent& tried) {
  const Line line = whole_line_of(original, *tried.event);
  const bool is_fault = tried.event->kind == RunEvent::Kind::fault;
  return {line.at, line.kind, is_fault ? line.text : line.actor + ": " + line.text, tried.with,
          tried.without};
}

// `first` is the earliest moment of interest, which may be long before the window.
void add_surroundings(Time first, const Window& window, Time visible, Cast& cast) {
  const Window all{std::min(first - kLongestWindow / 2, window.from), visible};
  cast.add_faults(window);
  cast.add_context(RunEvent::Kind::log, all, 12);
  cast.add_context(RunEvent::Kind::message, all, 4);
  cast.add_context(RunEvent::Kind::mark, all, 3);
  cast.add_symptom();
  cast.add_key_moment(visible);
  cast.add_context(RunEvent::Kind::log, {std::max(window.to, visible - kLongestWindow), visible},
                   3);
}

}  // namespace

std::string moment_text(Time time) {
  return fmt::format("{:.6f} s", to_seconds(time));
}

Line line_of(const RunEvent& event) {
  const std::string fate = event.fate();
  return {event.at, std::string(to_string(event.kind)), event.actor(),
          fate.empty() ? event.text : fmt::format("{}  [{}]", event.text, fate)};
}

std::string phrase_of(const Original& original, const RunEvent& event) {
  const std::string actor = event.kind == RunEvent::Kind::fault     ? ""
                            : event.kind == RunEvent::Kind::message ? " " + event.actor()
                                                                    : " of " + event.actor();
  return fmt::format("the {}{} at {} ({})", to_string(event.kind), actor, moment_text(event.at),
                     with_result(original, event).text);
}

void tell_story(const Original& original, const Rarity& rarity,
                const std::vector<TriedEvent>& tried, Explanation& explanation) {
  const Turns turns = turns_of(explanation.curve, explanation.blackout_curve);
  explanation.summary = summary_of(original, turns, explanation.curve);
  Window window{std::max<Time>(0, original.visible - kLongestWindow), original.visible};
  Cast cast(original, rarity);
  if (const std::optional<Rise>& rise = turns.main()) {
    explanation.rise = Window{rise->from, rise->to};
    explanation.window = window = window_around(*rise, original);
  } else {
    cast.add_key_moment(original.visible);
  }
  for (const TriedEvent& one : tried) {
    if (one.need != Need::needed) continue;
    explanation.causes.push_back(cause_of(original, one));
    cast.add_cause(*one.event, evidence_of(one));
  }
  std::ranges::stable_sort(explanation.causes, {}, &Explanation::Cause::at);
  Time first = explanation.causes.empty() ? window.to : explanation.causes.front().at;
  for (const Rise& rise : turns.all()) {
    cast.add_rise(rise);
    first = std::min(first, rise.to);
  }
  add_surroundings(first, window, original.visible, cast);

  std::vector<Line>& story = explanation.story;
  for (const auto& [event, evidence] : cast.chosen()) {
    story.push_back(whole_line_of(original, *event));
    story.back().evidence = evidence;
  }
  for (const Rise& rise : turns.likely) {
    story.push_back(turn_of(rise, "the failure becomes more likely:", original.visible));
  }
  if (turns.damage) {
    story.push_back(turn_of(*turns.damage,
                            "the damage is done: even if all messages are lost for 2 s,",
                            original.visible));
  }
  story.push_back({original.visible, "finding", "", explanation.finding});
  std::ranges::stable_sort(story, {}, &Line::at);
  if (!tried.empty()) explanation.notes.push_back(note_on(tried));
}

void tell_race(const Race& race, Explanation& explanation) {
  const Hold& hold = race.hold;
  const std::string delay =
      printable(fmt::format("a thread is held for {} ms in {}", hold.length / kMillisecond,
                            hold.stack.empty() ? hold.place : hold.stack));
  const bool provokes = race.with.failed > 0;
  explanation.summary = fmt::format(
      "A race of threads at {:.3f} s decides the failure. The test {} if {}, so that thread comes "
      "too {}. {}",
      to_seconds(hold.until), provokes ? "fails" : "passes", delay, provokes ? "late" : "early",
      explanation.summary);
  std::vector<Line>& story = explanation.story;
  story.insert(
      std::ranges::lower_bound(story, hold.until, {}, &Line::at),
      {hold.until, "fault", "experiment", delay,
       fmt::format("{} it: {} futures fail with it, {} without it",
                   provokes ? "provokes" : "prevents", race.with.text(), race.without.text())});
}

}  // namespace faultline::explain
