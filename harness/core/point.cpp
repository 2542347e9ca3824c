#include "harness/core/point.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "harness/core/hold.hpp"
#include "harness/core/shown_stack.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

struct CallWords {
  std::string_view name;
  std::string_view past;
};
constexpr std::array<CallWords, 12> kCallWords{{{"open", "opened"},
                                                {"create", "created"},
                                                {"write", "wrote to"},
                                                {"sync", "synced"},
                                                {"truncate", "truncated"},
                                                {"rename", "renamed"},
                                                {"unlink", "removed"},
                                                {"setattr", "changed the attributes of"},
                                                {"connect", "connected to"},
                                                {"accept", "accepted a connection of"},
                                                {"send", "sent a message to"},
                                                {"hold", "went on with"}}};
constexpr std::array<std::string_view, 9> kEffectNames{
    "kill", "power", "pause", "isolate", "eio", "enospc", "short-write", "reset", "delay"};

constexpr std::size_t kPointIdLength = 6;
constexpr std::int64_t kDefaultDelayMs = 2'000;
constexpr std::int64_t kMaxDelayMs = 60'000;

std::string_view subject_of(std::string_view point) {
  point.remove_prefix(std::min(point.size(), point.find(' ') + 1));
  return point.substr(0, point.find(' '));
}

// Returns "truncated `log`", or "sent a message to a node".
std::string deed_at(std::string_view point) {
  const std::optional<PointCall> call = call_of(point);
  if (!call) return fmt::format("reached {}", printable(point));
  const std::string_view past = kCallWords.at(static_cast<std::size_t>(*call)).past;
  const std::string subject = printable(subject_of(point));
  if (!is_on_file(*call)) return fmt::format("{} a {}", past, subject);
  return subject == "." ? fmt::format("{} its folder", past)
                        : fmt::format("{} `{}`", past, subject);
}

std::string what_happened(const Strike& strike) {
  const double seconds = to_seconds(strike.delay);
  switch (strike.fault.effect) {
    case Effect::kill: return "was killed";
    case Effect::power: return "lost power";
    case Effect::pause: return "was paused";
    case Effect::isolate: return "was cut off from the other nodes";
    case Effect::eio: return "got an I/O error (EIO)";
    case Effect::enospc: return "found its disk full (ENOSPC)";
    case Effect::short_write: return "had a short write";
    case Effect::reset: return "had its connection reset";
    case Effect::delay: break;
  }
  return call_of(strike.point) == PointCall::send
             ? fmt::format("had the message held back for {:.1f} s", seconds)
             : fmt::format("had to wait for {:.1f} s", seconds);
}

Error unknown_fault(std::string_view name) {
  std::vector<std::string> names;
  for (const PointFault fault : all_point_faults()) names.push_back(fault.name());
  return Error{fmt::format("there is no fault '{}'; there are: {}", printable(name),
                           fmt::join(names, ", "))};
}

Error wrong_strike() {
  return Error{
      "expected a fault and a point, as in [\"kill-before\",\"rename snapshot\"], and perhaps a "
      "node, a count and the milliseconds of a delay"};
}

// A crash does most harm around the calls that destroy something, and an error where data are
// stored that will take the place of others.
std::uint32_t weight_on_file(PointFault fault, PointCall call) {
  // An open changes nothing, so a crash there is the same as at the next point.
  if (call == PointCall::open) return fault.effect == Effect::eio ? 1 : 0;
  const bool is_sync = call == PointCall::sync;
  const bool is_write = call == PointCall::write;
  const bool destroys =
      call == PointCall::truncate || call == PointCall::rename || call == PointCall::unlink;
  switch (fault.effect) {
    case Effect::kill:
      if (call == PointCall::truncate) return fault.is_after ? 10 : 0;
      if (call == PointCall::rename) return fault.is_after ? 0 : 10;
      return fault.is_after ? 0 : 2;
    case Effect::power: return !fault.is_after ? 0 : destroys ? 5 : 2;
    case Effect::pause:
    case Effect::isolate: return is_sync && !fault.is_after ? 1 : 0;
    case Effect::eio: return is_sync ? 4 : 1;
    case Effect::enospc: return is_write ? 12 : is_sync ? 0 : 1;
    case Effect::short_write: return 3;
    case Effect::delay: return is_sync ? 10 : 1;
    case Effect::reset: break;
  }
  return 0;
}

std::uint32_t weight_on_connection(PointFault fault, PointCall call, bool is_of_client) {
  // A node that loses power just after its answer shows whether it had stored the write.
  if (is_of_client)
    return call == PointCall::send && fault == PointFault{Effect::power, true} ? 4 : 0;
  if (call != PointCall::send) return strikes_node(fault.effect) ? 0 : 1;
  switch (fault.effect) {
    case Effect::kill: return fault.is_after ? 0 : 1;
    case Effect::power: return fault.is_after ? 3 : 0;
    case Effect::pause: return fault.is_after ? 2 : 0;
    case Effect::isolate: return 2;
    case Effect::delay: return 3;
    default: return 1;
  }
}

}  // namespace

std::string_view name_of(PointCall call) {
  return kCallWords.at(static_cast<std::size_t>(call)).name;
}

std::optional<PointCall> call_of(std::string_view point) {
  const auto* const found =
      std::ranges::find(kCallWords, point.substr(0, point.find(' ')), &CallWords::name);
  if (found == kCallWords.end()) return std::nullopt;
  return static_cast<PointCall>(found - kCallWords.begin());
}

bool changes_file(std::string_view point) {
  const PointCall call = call_of(point).value_or(PointCall::open);
  return is_on_file(call) && call != PointCall::open;
}

bool is_while_starting(std::string_view point) {
  const std::size_t last = point.rfind(' ');
  return last != std::string_view::npos && point.substr(last + 1) == kStarting;
}

std::string point_at_place(std::string_view place) {
  return fmt::format("{} {}", name_of(PointCall::hold), place);
}

std::string_view place_of(std::string_view point) {
  const std::string_view pattern = point;  // It may have only the first words of a name.
  const bool is_end_of_hold =
      matches_point(pattern, kShortHoldPoint) || matches_point(pattern, kLongHoldPoint);
  if (call_of(point) != PointCall::hold || is_end_of_hold) return {};
  return point.substr(point.find(' ') + 1);
}

std::string call_and_subject(std::string_view point) {
  if (!place_of(point).empty()) return std::string(point);
  std::string pattern(point.substr(0, point.find(' ', point.find(' ') + 1)));
  return is_while_starting(point) ? pattern.append(" ").append(kStarting) : pattern;
}

std::string point_id(std::string_view point) {
  const std::uint64_t hash = stable_hash(point);
  return fmt::format("{:06x}", (hash ^ hash >> 24 ^ hash >> 48) & 0xffffff);
}

bool matches_point(std::string_view pattern, std::string_view point) {
  if (pattern.starts_with('#')) return pattern.substr(1) == point_id(point);
  const bool is_at_start = is_while_starting(pattern);
  if (is_at_start != is_while_starting(point)) return false;
  if (is_at_start) pattern.remove_suffix(kStarting.size() + 1);
  return point.starts_with(pattern) &&
         (point.size() == pattern.size() || point[pattern.size()] == ' ');
}

std::string_view name_of(Effect effect) {
  return kEffectNames.at(static_cast<std::size_t>(effect));
}

std::string PointFault::name() const {
  const std::string_view side = is_after ? "-after" : "-before";
  return fmt::format("{}{}", name_of(effect), strikes_node(effect) ? side : "");
}

std::optional<PointFault> PointFault::named(std::string_view name) {
  for (const PointFault fault : all_point_faults()) {
    if (fault.name() == name) return fault;
  }
  return std::nullopt;
}

bool PointFault::can_strike(PointCall call) const {
  if (call == PointCall::hold)
    return (strikes_node(effect) && !is_after) || effect == Effect::delay;
  switch (effect) {
    case Effect::eio: return is_on_file(call);
    case Effect::enospc:
      return call == PointCall::create || call == PointCall::write || call == PointCall::sync ||
             call == PointCall::rename;
    case Effect::short_write: return call == PointCall::write;
    case Effect::reset: return !is_on_file(call);
    case Effect::delay: return call != PointCall::accept;
    // A program learns that its message was taken before the supervisor sees the message.
    case Effect::pause: return is_after || call != PointCall::send;
    default: return true;
  }
}

Value Strike::value() const {
  Value::List parts{fault.name(), point, node, count, delay / kMillisecond, previous};
  if (!stack.empty()) parts.emplace_back(stack);
  return parts;
}

Result<Strike> Strike::parse(const Value& value) {
  Value::List parts = value.items();
  const Value::List defaults{"", "", "any", 1, kDefaultDelayMs, "", ""};
  if (parts.size() < 2 || parts.size() > defaults.size()) return wrong_strike();
  for (std::size_t i = 0; i < defaults.size(); ++i) {
    if (i == parts.size()) parts.push_back(defaults[i]);
    if (defaults[i].is_text() ? !parts[i].is_text() : !parts[i].is_integer()) return wrong_strike();
  }
  const std::optional<PointFault> fault = PointFault::named(parts[0].text());
  const std::int64_t delay_ms = parts[4].integer();
  if (!fault) return unknown_fault(parts[0].text());
  if (parts[3].integer() < 1) return Error{"the count must be at least 1"};
  if (delay_ms < 0 || delay_ms > kMaxDelayMs) {
    return Error{fmt::format("a delay has 0 to {} milliseconds", kMaxDelayMs)};
  }
  const std::string& point = parts[1].text();
  const std::optional<PointCall> call = call_of(point);
  if (!call && !(point.starts_with('#') && point.size() == kPointIdLength + 1)) {
    std::vector<std::string_view> calls;
    calls.reserve(kCallWords.size());
    for (const CallWords& words : kCallWords) calls.push_back(words.name);
    return Error{fmt::format("'{}' is not a point; a point begins with one of {}", printable(point),
                             fmt::join(calls, ", "))};
  }
  if (call && is_on_file(*call) &&
      subject_of(point).find_first_of("0123456789") != std::string_view::npos) {
    return Error{fmt::format("'{}': a point has # in place of each number in the name of its file",
                             printable(point))};
  }
  const bool is_at_place = !place_of(point).empty();
  if (is_at_place && parts[3].integer() > 1)
    return Error{"only the next visit of a place can be struck, so the count must be 1"};
  const bool delays_end_of_hold =
      call == PointCall::hold && !is_at_place && fault->effect == Effect::delay;
  if (call && (!fault->can_strike(*call) || delays_end_of_hold)) {
    return Error{fmt::format("{} cannot strike at {}", fault->name(), name_of(*call))};
  }
  const Duration delay = fault->effect == Effect::delay ? delay_ms * kMillisecond : 0;
  return Strike{*fault, point,           parts[2].text(), parts[3].integer(),
                delay,  parts[5].text(), parts[6].text()};
}

std::optional<Strike> Strike::of(const Op& op) {
  if (!op.is_nemesis() || op.f != kStrike || op.type == OpType::invoke || !op.error.empty()) {
    return std::nullopt;
  }
  Result<Strike> strike = parse(op.value);
  return strike ? std::optional(std::move(*strike)) : std::nullopt;
}

std::string Strike::sentence() const {
  const std::string where = shown_stack(stack).empty() ? "" : " in " + printable(stack);
  if (const std::string_view place = place_of(point);
      fault.effect == Effect::delay && !place.empty())
    return Hold{.place = std::string(place), .length = delay, .node = node, .stack = stack}
        .sentence();
  if (call_of(point) == PointCall::hold) {
    return fmt::format("{} {} while a thread was held{}", printable(node), what_happened(*this),
                       where);
  }
  std::string when = strikes_node(fault.effect) ? (fault.is_after ? "after" : "before") : "when";
  if (when == "before" && !previous.empty()) {
    when = fmt::format("after it {}, before", deed_at(previous));
  }
  return fmt::format("{} {} {} it {}{}{}{}", printable(node), what_happened(*this), when,
                     deed_at(point), is_while_starting(point) ? ", while it was starting" : "",
                     where.empty() ? "" : ",", where);
}

std::optional<PointPair> PointPair::parse(std::string_view text) {
  if (text.find_first_not_of("0123456789abcdef") != kPointIdLength || text[kPointIdLength] != ':') {
    return std::nullopt;
  }
  const std::optional<PointFault> fault = PointFault::named(text.substr(kPointIdLength + 1));
  if (!fault) return std::nullopt;
  return PointPair{std::string(text.substr(0, kPointIdLength)), *fault};
}

std::uint32_t weight_of(PointFault fault, std::string_view point, int nodes) {
  const std::optional<PointCall> call = call_of(point);
  if (!call || !fault.can_strike(*call)) return 0;
  if (call == PointCall::hold) return 0;  // These have an aim of their own.
  // A request whose answer is lost may be sent again, and carried out twice.
  const bool is_reply =
      matches_point("send node reply", point) ||
      (*call == PointCall::send && point.find("-reply") != std::string_view::npos);
  if (fault.effect == Effect::reset && is_reply) return 10;
  if (!is_on_file(*call)) return weight_on_connection(fault, *call, subject_of(point) == "client");
  const std::uint32_t weight = weight_on_file(fault, *call);
  if (nodes > 1 && !is_while_starting(point)) return weight;
  // No other node is waiting for this one, so less depends on how long it takes.
  if (fault.effect == Effect::isolate || fault.effect == Effect::pause) return 0;
  return fault.effect == Effect::delay ? weight / 5 : weight;
}

std::vector<PointFault> all_point_faults() {
  std::vector<PointFault> all;
  for (std::size_t i = 0; i < kEffectNames.size(); ++i) {
    const auto effect = static_cast<Effect>(i);
    all.push_back({effect, false});
    if (strikes_node(effect)) all.push_back({effect, true});
  }
  return all;
}

}  // namespace faultline
