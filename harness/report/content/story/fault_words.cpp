#include "harness/report/content/story/fault_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/fault_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/run_events.hpp"

namespace faultline::storytelling {
namespace {

constexpr std::size_t kMaxFaultText = 100;

// The key is the function of an operation, or the kind of a change of members.
const std::map<std::string, FaultWords>& known_words() {
  using enum FailureStory::Condition;
  static const std::map<std::string, FaultWords> kWords{
      {"kill", {"kill {}", "killed", down}},
      {"start", {"start {}", "started"}},
      {"restart", {"kill and restart {}", "restarted"}},
      {"shut-down", {"stop {}", "stopped", down}},
      {"start-up", {"start {}", "started"}},
      {"pause", {"pause {}", "paused", paused}},
      {"resume", {"resume {}", "resumed"}},
      {"recover", {"heal {}", "healed"}},
      {"stop-partition", {"heal the partition", "healed"}},
      {"stop-partition-clients", {"connect the clients again", "healed"}},
      {"stop-packet", {"heal the fault of packets", "healed"}},
      {"stall", {"pause {}, and then deliver old messages to it", "stalled"}},
      {"lag", {"hold {} back until it needs a snapshot", "lags", cut}},
      {"catch-up", {"let {} catch up", "healed"}},
      {"skew-clock", {"skew the clock of {}", "clock", disturbed}},
      {"restore-clock", {"restore the clock of {}", "healed"}},
      {"fail-disk", {"break the disk of {}", "disk fails", disturbed}},
      {"restore-disk", {"repair the disk of {}", "healed"}},
      {"slow-disk", {"slow down the disk of {}", "slow disk", disturbed}},
      {"speed-up-disks", {"speed up the disk of {} again", "healed"}},
      {"start-corruption", {"make the disk of {} return wrong data", "bad reads", disturbed}},
      {"stop-corruption", {"repair the disk of {}", "healed"}},
      {"file-damage", {"restart {} with a damaged file", "damaged"}},
      {"wipe", {"restart {} with an empty disk", "wiped"}},
      {"start-interrupt", {"begin to interrupt threads", "interrupts", disturbed}},
      {"stop-interrupt", {"stop interrupting threads", "healed"}},
      {"start-holds", {"begin to hold threads at random places", ""}},
      {"stop-holds", {"stop holding threads", ""}},
      {"compact", {"compact the store", "compact"}},
      {"defragment", {"defragment {}", "defragment"}},
      {"begin-defragment", {"begin to defragment {}", "defragment"}},
      {"upgrade", {"upgrade {}", "upgraded"}},
      {"downgrade", {"downgrade {}", "downgraded"}},
      {"remove", {"remove the member {}", "remove"}},
      {"add-voter", {"add {} as a voter", "add"}},
      {"add-learner", {"make {} a learner", "learner"}},
      {"lead", {"hand the leadership over to {}", "hand-over"}},
      {"restore-members", {"restore all members", "member"}}};
  return kWords;
}

std::string text_part(const Value& value, std::size_t index) {
  const Value::List parts = value.items();
  return index < parts.size() && parts[index].is_text() ? parts[index].text() : "";
}

// Returns the nodes of the first part of the value that names any.
Names named_nodes(const Value& value, const Names& nodes) {
  for (const Value& part : value.items()) {
    const std::set<std::string> words = nodes_in(part);
    Names named = nodes;
    std::erase_if(named, [&](const std::string& node) { return !words.contains(node); });
    if (!named.empty()) return named;
  }
  return {};
}

FaultWords strike_words(Strike strike) {
  using enum FailureStory::Condition;
  static const std::map<Effect, std::pair<const char*, Condition>> kEffects{
      {Effect::kill, {"killed", down}},    {Effect::power, {"power off", down}},
      {Effect::pause, {"paused", paused}}, {Effect::isolate, {"isolated", cut}},
      {Effect::eio, {"I/O error", well}},  {Effect::enospc, {"disk full", well}}};
  const std::string call = innermost_call(std::exchange(strike.stack, {}));
  FaultWords words{strike.sentence(), strike.fault.name(), well, {strike.node}, call};
  words.text.replace(0, printable(strike.node).size(), "{}");
  if (const auto known = kEffects.find(strike.fault.effect); known != kEffects.end()) {
    words.label = known->second.first;
    words.condition = known->second.second;
  }
  return words;
}

// The last part of the value has the links: "n1>n2 n2>n1". The nodes with most of them are marked.
FaultWords link_words(const Op& done, const std::string& told, const Names& nodes) {
  std::string ends = done.value.list().back().text();
  const auto links = static_cast<std::size_t>(std::ranges::count(ends, '>'));
  std::ranges::replace(ends, '>', ' ');
  std::map<std::string, std::size_t> counts;
  std::istringstream names(ends);
  for (std::string name; names >> name;) ++counts[name];
  std::size_t max = 0;
  for (const std::string& node : nodes) max = std::max(max, counts[node]);
  Names hit = nodes;
  std::erase_if(hit, [&](const std::string& node) { return counts[node] < max; });
  const std::string text = abridged(told, kMaxFaultText);
  if (done.f.name() == "start-packet") return {text, "packets", Condition::disturbed, hit};
  if (done.f.name() != "start-partition") return {text, "no clients", Condition::disturbed, hit};
  if (hit.size() == 1 && links == max && links == 2 * (nodes.size() - 1)) {
    return {"isolate {} from the other nodes", "isolated", Condition::cut, hit};
  }
  return {text, "links cut", Condition::cut, hit};
}

FaultWords own_fault_words(const FaultKind& kind, Symbol f) {
  const std::string name = printable(kind.name);
  if (is_cure(f)) return {"heal " + name + " on {}", "healed"};
  if (f.name() == kind.strike) return {"inject " + name + " on {}", name, Condition::disturbed};
  return {"run " + name + " on {}", name};
}

// Returns what the value says besides its nodes, as far as a reader needs it.
std::string detail_of(const Op& done, const FaultKind& kind) {
  if (kind.name == "upgrade") return "to " + text_part(done.value, 1);
  if (done.f == kCutAndChange) return "during a partition around " + text_part(done.value, 2);
  const std::string first = text_part(done.value, 0);
  if (is_cure(done.f) || std::ranges::count(first, '=') == 0) return "";
  if (kind.name == "slow-disk") return first + " ms for a sync";
  return kind.name == "clock" ? first + "; the true speed is 1000" : first;
}

}  // namespace

FaultWords fault_words(const Op& done, const Names& nodes) {
  if (const auto strike = Strike::of(done)) return strike_words(*strike);
  if (const auto told = told_by_links(done)) return link_words(done, *told, nodes);
  FaultWords words{abridged(nemesis_text(done), kMaxFaultText), "fault"};
  if (const FaultKind* const kind = fault_kind_of(done.f)) {
    const bool is_change = kind->name == "membership" && !is_cure(done.f);
    const auto known = known_words().find(is_change ? text_part(done.value, 0) : done.f.name());
    if (known != known_words().end()) words = known->second;
    if (kind->is_own) words = own_fault_words(*kind, done.f);
    if (kind->name == "lag" && text_part(done.value, 0) == "pause") {
      words.condition = Condition::paused;
    }
    words.detail = abridged(detail_of(done, *kind), kMaxFaultText);
  }
  words.nodes = named_nodes(done.value, nodes);
  return words;
}

std::string listed(const Names& names) {
  if (names.size() < 2) return names.empty() ? "" : printable(names.front());
  return printable(
      fmt::format("{} and {}", fmt::join(names.begin(), names.end() - 1, ", "), names.back()));
}

std::string abridged(std::string_view text, std::size_t max) {
  if (text.size() <= max) return printable(text);
  std::size_t end = text.rfind(' ', max);
  if (end == std::string_view::npos || end < max / 2) end = max;
  while (end > 0 && utf8_length(text.substr(end)) == 0) --end;
  return printable(text.substr(0, end)) + " ...";
}

std::string innermost_call(std::string_view stack) {
  const std::size_t name_end = stack.find('`', 1);
  const std::string_view call = stack.substr(0, stack.find(',', name_end));
  return call.empty() ? "" : "in " + abridged(call, kMaxFaultText);
}

}  // namespace faultline::storytelling
