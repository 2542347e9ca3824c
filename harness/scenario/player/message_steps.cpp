// The part of the Player that waits for messages.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <set>

#include "harness/core/protocol/message_power.hpp"
#include "harness/core/protocol/message_selector.hpp"
#include "harness/core/protocol/protocol_message.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/message_rules.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {
namespace {

NodeSet ends_in(const Roles& roles, std::string_view field) {
  const auto found = roles.find(field);
  return found == roles.end() ? NodeSet() : found->second.front();
}

MessagePower* message_power_of(Environment& environment) {
  return dynamic_cast<MessagePower*>(environment.powers().processes);
}

// Any word may be a name on the wire, so a misspelt kind shows only by this hint.
std::string hint_at_kinds(const std::vector<std::string>& wanted, const MessageCounts& counts) {
  std::set<std::string> seen;
  for (const auto& [key, count] : counts) seen.insert(std::get<0>(key));
  seen.erase("");
  std::vector<std::string> shown(seen.begin(), seen.end());
  const auto was_seen = [&shown](const std::string& kind) { return selects(kind, shown); };
  if (wanted.empty() || std::ranges::any_of(wanted, was_seen)) return "";
  if (shown.empty()) return "; no message had a known kind";
  constexpr std::size_t kMaxShown = 20;
  const std::size_t left_out = shown.size() - std::min(shown.size(), kMaxShown);
  if (left_out > 0) {  // The kinds of the protocol say more than names on the wire.
    std::stable_partition(shown.begin(), shown.end(), [](const std::string& kind) {
      return message_kind_named(kind).has_value();
    });
    shown.resize(kMaxShown);
    shown.push_back(fmt::format("and {} more", left_out));
  }
  return fmt::format("; the run's kinds so far: {}", fmt::join(shown, ", "));
}

}  // namespace

MessageCounts Player::message_counts() const {
  MessagePower* const power = message_power_of(*setup_.parts.environment);
  return power == nullptr ? MessageCounts() : power->message_counts();
}

void Player::take_messages() {
  if (MessagePower* const power = message_power_of(*setup_.parts.environment))
    messages_.add(power->take_messages());
  cast_.see_term(messages_.term());
}

// The next step should follow a message closely, so the pause between two looks grows slowly. An
// environment that reports the next message saves the looks before it. The run stays the same.
Task<> Player::await_next_count(Time begin, Time deadline) {
  const auto look_after = [=](Time time) {
    return std::min(time + kMillisecond + (time - begin) / 1000, deadline);
  };
  Time look = look_after(stage_.now());
  const auto has_come = std::make_shared<bool>(false);
  const std::function<void()> wake = [this, waiting = std::weak_ptr(has_come)] {
    if (waiting.expired()) return;
    *waiting.lock() = true;
    setup_.wake();
  };
  MessagePower* const power = message_power_of(*setup_.parts.environment);
  if (power != nullptr && power->wake_at_next_count(wake)) {
    const std::function<bool()> is_there = [&has_come] { return *has_come; };
    co_await stage_.wait(is_there, deadline);
    // A sleep in virtual time ends on a whole microsecond.
    const auto woken = [](Time at) {
      return (at + kMicrosecond - 1) / kMicrosecond * kMicrosecond;
    };
    while (woken(look) < std::min(stage_.now(), deadline)) look = look_after(woken(look));
  }
  co_await stage_.sleep(look - stage_.now());
}

// A kind of the protocol is spelt right, even if the run has had no such message.
void Player::note_unknown_kinds(const Scenario& scenario) const {
  for (const Step* step : all_steps(scenario.steps)) {
    const bool forbids = step->verb == Verb::await && step->get("expect") == Value("fail");
    if (!step->verb.is_among({Verb::hold, Verb::drop}) && !forbids) continue;
    for (const std::string& kind : kinds_of(*step)) {
      if (message_kind_named(kind) || is_among(kind, "entries entries-reply timeout-now")) continue;
      const std::string hint = hint_at_kinds({kind}, message_counts());
      if (hint.empty()) continue;
      note(printable(
          fmt::format("WARNING: '{}' did nothing for '{}', since no message had that name{}",
                      step->verb.word(), kind, hint)));
    }
  }
}

Task<Player::Outcome> Player::await_messages(const Step& step, const Roles& roles,
                                             Duration patience) {
  using Since = MessageLog::Since;
  take_messages();
  const MessageLog::Watch asked{selectors_of(step, cast_.term()), ends_in(roles, "from"),
                                ends_in(roles, "to")};
  const Value usual = step.get("expect") == Value("fail") ? "now" : "";
  const Since since = step.get("since", usual) == Value("now") ? Since::now
                      : step.has("since") || branches_ > 0     ? Since::fault
                                                               : Since::last_wait;
  MessageLog::Watch watch = messages_.open(asked, since);
  const std::int64_t wanted = count_in(step.get("count", 1))->draw(rng_);
  const Time begin = stage_.now();
  Outcome outcome;
  std::int64_t seen = 0;
  for (Duration waited = 0;; waited = stage_.now() - begin) {
    while (const std::optional<NodeId> sender = messages_.take(watch)) {
      if (++seen < wanted) continue;
      messages_.close(watch, true);
      cast_.see_event(*sender);
      outcome.text = "from " + node_name(*sender);
      co_return outcome;
    }
    if (waited >= patience) break;
    co_await await_next_count(begin, begin + patience);
    take_messages();
  }
  messages_.close(watch, false);
  // The order of two links may be chance, so the system is not to blame for it.
  watch = messages_.open(asked, since == Since::now ? since : Since::fault);
  while (std::ssize(watch.taken) < wanted && messages_.take(watch)) {
  }
  messages_.close(watch, false);
  if (std::ssize(watch.taken) == wanted) {
    outcome = {false, "it came only before the message of an earlier wait; see 'since: fault'"};
    co_return outcome;
  }
  const std::string some =
      seen == 0 ? "no such message" : fmt::format("only {} of {} messages", seen, wanted);
  outcome = {false,
             fmt::format("{} came in {} s{}", some, seconds_text(patience),
                         hint_at_kinds(kinds_of(step), message_counts())),
             true};
  co_return outcome;
}

}  // namespace faultline::scenario
