#include "harness/scenario/step_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/protocol/protocol_message.hpp"
#include "harness/core/tools/answer_label.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

void need(const Step& step, std::string_view field) {
  if (!step.get(field).is_nothing()) return;
  refuse(step.position, fmt::format("'{}' needs the field '{}'", step.verb.word(), field));
}

// Refuses a field that another one would leave without effect.
void check_pairs(const Step& step) {
  if (step.has("delay") && std::ranges::count(step.get("fault").items(), Value("delay")) == 0)
    refuse(step.find("delay")->position, "only 'fault: delay' has a length");
  if (step.has("afterwards") && !step.steps.empty())
    refuse(step.position, "the trap's own steps replace the later ones; leave 'afterwards' out");
  if (step.has("aim") && (step.has("at") || step.has("count") || step.has("delay")))
    refuse(step.position, "with 'aim' the seed chooses 'at', 'count' and 'delay'");
  if (step.has("kind") && step.has("any"))
    refuse(step.position, "'any' is an older form of 'kind'; leave it out");
  if (!drawn_kind_of(step).empty() && (step.has("function") || step.has("value")))
    refuse(step.position, "for a kind of fault, the seed chooses 'function' and 'value'");
  const bool is_judged = step.get("expect", "any") != Value("any") || step.has("returns");
  if (is_judged && !waits_for_outcome(step))
    refuse(step.position, "with 'wait: off' the outcome is not known, so it cannot be expected");
}

void check_links(const Step& step) {
  const bool has_direction = step.has("from") || step.has("to");
  const bool is_good = step.has("between")
                           ? !has_direction && step.get("between").items().size() > 1
                           : has_direction || !step.verb.is_among({Verb::cut, Verb::connect});
  if (!is_good) refuse(step.position, "expected links as [a, b], or as {from: a, to: b}");
}

void check_expectation(const Step& step) {
  if (step.has("that") == step.has("never"))
    refuse(step.position, "expected either a limit such as 'elections <= 2', or {never: TEXT}");
  if (step.has("that") && step.has("nodes"))
    refuse(step.position, "only 'never' has the field 'nodes'");
}

void check_wait(Step& step) {
  const auto is_condition = [](const Field& field) { return is_among(field.name, kConditions); };
  if (std::ranges::count_if(step.fields, is_condition) != 1) {
    refuse(step.position,
           fmt::format("'await' needs one of: {}", fmt::join(words_of(kConditions), ", ")));
  }
  std::stable_partition(step.fields.begin(), step.fields.end(), is_condition);
  Field& condition = step.fields.front();
  if (step.has("nodes") && condition.name != "log")
    refuse(step.position, "only 'log' has the field 'nodes'; write {ready: NAME}, for example");
  if ((step.has("from") || step.has("to") || step.has("count")) && condition.name != "message")
    refuse(step.position, "only 'message' has the fields 'from', 'to' and 'count'");
  for (const std::string& field : words_of(kMessageFields)) {
    if (step.has(field) && condition.name != "message")
      refuse(step.position, fmt::format("only 'message' has the field '{}'", field));
  }
  if (step.has("since") && !is_among(condition.name, "message log"))
    refuse(step.position, "only 'message' and 'log' have the field 'since'");
  if (step.has("within") && condition.name == "time")
    refuse(step.position, "a wait for a time has no field 'within'");
  if (condition.name != "writes") return;
  step.verb = Verb::writes;
  condition.name = "count";
}

void check_answer(const Step& step) {
  for (const std::string& name : words_of(plain_text(step.get("message")))) {
    const std::optional<MessageKind> kind = message_kind_named(name);
    if (name == "entries" || (kind && !is_reply(*kind)))
      refuse(step.position, fmt::format("'{}' is no reply, so it has no 'answer'", name));
  }
}

void check_expected_failure(const Step& step) {
  const VerbForm& verb = verb_of(step);
  const bool is_event =
      step.verb.is_among({Verb::await, Verb::stand, Verb::elect, Verb::hand_over}) &&
      !step.has("time");
  if (verb.kind != VerbForm::Kind::operation && !is_event) {
    refuse(step.position,
           "only an operation, a wait for an event, an election or a handover can expect to fail; "
           "'any' allows it");
  }
  if (step.has("returns")) refuse(step.position, "an operation that fails returns nothing");
}

}  // namespace

[[noreturn]] void refuse(Position position, const std::string& what) {
  throw UsageError(mistake_at(position, printable(what)).message);
}

void check_value(const Field& field) {
  const std::string text = plain_text(field.value);
  const auto takes = [&](std::string_view fields, bool is_good, std::string_view what) {
    if (is_good || !is_among(field.name, fields)) return;
    refuse(field.position, fmt::format("expected {}; found '{}'", what, text));
  };
  const auto count = count_in(field.value);
  takes("times keep", count.has_value(), "a number up to 100000, or a range such as 2..5");
  takes("times", count && count->max > 0, "a number above 0, or the steps are never played");
  takes("across", is_among(text, kOccasions), "nodes, leaders, restart, snapshot, errors or twin");
  takes("as", text.find_first_not_of(kLabelCharacters) == std::string::npos,
        "a word in lower case");
  takes("afterwards", field.value.is_text() && is_among(text, "ok any"), "ok or any");
  takes("count writes", (count && count->min > 0) || field.value.is_nothing(),
        "a number from 1 to 100000, or a range such as 2..5");
  takes("time within delay", time_in(field.value).has_value(),
        "a time with its unit, up to 60m, such as 300ms, 2s or 1s..3s");
  takes("expect", field.value.is_text() && is_among(text, "ok fail any"),
        "ok, fail or any (a result belongs to 'returns')");
  takes("state wait", is_among(text, "on off true false"), "on or off");
  takes("aim", field.value.is_text() && is_among(text, "rare common starting amid message"),
        "rare, common, starting, amid or message");
  takes("key", field.value.is_integer() && count, "a key from 0 to 100000");
  takes("log never at fault name function any", !text.empty(), "a text");
  takes("message",
        field.value.is_nothing() ||
            (!words_of(text).empty() && text.find_first_of("!>\t\n\v\f\r") == std::string::npos),
        "kinds of messages, such as vote or [append, heartbeat]");
  const bool has_numbers = numbers_in(field.value).has_value();
  takes("term", has_numbers || (field.value.is_text() && is_among(text, "current older newer")),
        "a number, a range such as 2..5, or one of current, older and newer");
  takes("index", has_numbers, "a number, or a range such as 2..5");
  takes("answer", is_among(text, "yes no true false"), "yes or no");
  takes("since", is_among(text, "fault now"), "fault or now");
  takes("until", is_among(text, "pre-vote vote"), "pre-vote or vote");
  takes("that", elections_in(field.value).has_value(),
        "a limit such as 'elections <= 2' (others belong to 'require' above the steps)");
}

void check_fields(Step& step) {
  const VerbForm& verb = verb_of(step);
  for (const std::string& field : verb.field_names()) {
    if (is_among(field + "!", verb.fields)) need(step, field);
  }
  if (verb.kind == VerbForm::Kind::group && step.steps.empty()) need(step, "steps");
  if (step.verb == Verb::strike && !step.has("aim")) need(step, "at");
  if (step.verb == Verb::nemesis && drawn_kind_of(step).empty()) need(step, "function");
  if (step.verb.is_among(
          {Verb::cut, Verb::connect, Verb::packet, Verb::hold, Verb::drop, Verb::allow}))
    check_links(step);
  if (step.verb == Verb::expect) check_expectation(step);
  if (step.verb == Verb::await) check_wait(step);
  if (step.verb != Verb::name) check_pairs(step);
  if (step.verb == Verb::allow && step.has("term") && !numbers_in(step.get("term")))
    refuse(step.position, "the term may have risen since the messages were held; leave 'term' out");
  if (step.verb != Verb::name && step.has("answer")) check_answer(step);
  if (step.verb != Verb::name && step.get("expect") == Value("fail")) check_expected_failure(step);
}

}  // namespace faultline::scenario
