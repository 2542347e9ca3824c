#include "harness/report/content/story/fault_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/shown_stack.hpp"
#include "harness/core/tools/fault_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/run_events.hpp"

namespace faultline::storytelling {
namespace {

constexpr std::size_t kMaxFaultText = 100;

// Returns null if the change is of no known kind.
const FaultWords* change_words(const std::string& what) {
  static const std::map<std::string, FaultWords> kWords{
      {"remove", {"remove the member {}", "remove"}},
      {"add-voter", {"add {} as a voter", "add"}},
      {"add-learner", {"make {} a learner", "learner"}},
      {"lead", {"hand the leadership over to {}", "hand-over"}}};
  const auto found = kWords.find(what);
  return found == kWords.end() ? nullptr : &found->second;
}

std::string text_part(const Value& value, std::size_t index) {
  const Value::List parts = value.items();
  return index < parts.size() && parts[index].is_text() ? parts[index].text() : "";
}

Names names_among(const NodeSet& some, Names nodes) {
  std::erase_if(nodes, [&some](const std::string& name) {
    return !some.contains(node_named(name).value_or(kClients));
  });
  return nodes;
}

FaultWords strike_words(Strike strike) {
  static const std::map<Effect, const char*> kLabels{
      {Effect::kill, "killed"},      {Effect::power, "power off"}, {Effect::pause, "paused"},
      {Effect::isolate, "isolated"}, {Effect::eio, "I/O error"},   {Effect::enospc, "disk full"}};
  const std::string call = innermost_call(shown_stack(std::exchange(strike.stack, {})));
  FaultWords words{strike.sentence(), strike.fault.name(), {strike.node}, call};
  words.text.replace(0, printable(strike.node).size(), "{}");
  if (const auto known = kLabels.find(strike.fault.effect); known != kLabels.end())
    words.label = known->second;
  return words;
}

FaultWords link_words(const FaultOp& fault, const std::string& told, const Names& nodes) {
  const NodeSet hit = most_linked(fault.links);
  const Names names = names_among(hit, nodes);
  const bool is_of_one =
      hit.size() == 1 && std::ranges::all_of(fault.links, [&hit](const auto& link) {
        return hit.contains(link.first) || hit.contains(link.second);
      });
  if (fault.leaves == Harm::isolated && is_of_one && fault.links.size() == 2 * (nodes.size() - 1))
    return {"isolate {} from the other nodes", "isolated", names};
  return {abridged(told, kMaxFaultText), std::string(fault.function->label), names};
}

// Returns what the value says besides its nodes, as far as a reader needs it.
std::string detail_of(const Op& done, const FaultOp& fault) {
  if (fault.kind->name == kUpgradeNemesis) return "to " + text_part(done.value, 1);
  if (done.f == kCutAndChange) return "during a partition around " + text_part(done.value, 2);
  const std::string first = text_part(done.value, 0);
  if (fault.is_cure() || std::ranges::count(first, '=') == 0) return "";
  return first + std::string(fault.function->unit);
}

}  // namespace

NodeSet most_linked(const LinkSet& links) {
  std::map<NodeId, int> counts;
  for (const auto& [from, to] : links) ++counts[from], ++counts[to];
  counts.erase(kClients);
  int max = 0;
  for (const auto& [node, count] : counts) max = std::max(max, count);
  NodeSet nodes;
  for (const auto& [node, count] : counts) {
    if (count == max) nodes.insert(node);
  }
  return nodes;
}

FaultWords fault_words(const Op& done, const Names& nodes) {
  FaultWords words{abridged(nemesis_text(done), kMaxFaultText), "fault"};
  if (const std::optional<FaultOp> fault = FaultOp::of(done)) {
    if (fault->strike) return strike_words(*fault->strike);
    if (const auto told = told_by_links(done)) return link_words(*fault, *told, nodes);
    const FaultFunction& function = *fault->function;
    if (!function.words.empty()) {
      words = {std::string(function.words), std::string(function.label)};
    } else if (const FaultWords* const change = change_words(text_part(done.value, 0))) {
      words = *change;
    }
    words.detail = abridged(detail_of(done, *fault), kMaxFaultText);
    words.nodes = names_among(fault->nodes, nodes);
  }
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
