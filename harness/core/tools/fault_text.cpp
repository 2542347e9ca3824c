#include "harness/core/tools/fault_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

using NodeNames = std::set<std::string>;
using NamedLinks = std::set<std::pair<std::string, std::string>>;  // from, to

// Parses "n1>n2 n2>n1". Returns no links for any other text.
NamedLinks links_in(const std::string& text) {
  NamedLinks links;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const auto arrow = word.find('>');
    const bool is_link = arrow != std::string::npos && arrow > 0 && arrow + 1 < word.size();
    if (!is_link) return {};
    links.emplace(word.substr(0, arrow), word.substr(arrow + 1));
  }
  return links;
}

std::string joined(const NodeNames& names) {
  return fmt::format("{}", fmt::join(names, " "));
}

// "from n1 to n2 n3", if it is every link from some to others.
std::optional<std::string> one_way(const NamedLinks& links) {
  NodeNames from;
  NodeNames to;
  for (const auto& [a, b] : links) {
    from.insert(a);
    to.insert(b);
  }
  const bool apart =
      std::ranges::none_of(from, [&](const auto& name) { return to.contains(name); });
  if (!apart || links.size() != from.size() * to.size()) return std::nullopt;
  return fmt::format("from {} to {}", joined(from), joined(to));
}

// "between n1 and n2 n3", if it is every link between groups, and none within.
std::optional<std::string> both_ways(const NamedLinks& links) {
  std::vector<NodeNames> groups;
  NodeNames seen;
  for (const auto& link : links) {
    const auto& name = link.first;
    if (!seen.insert(name).second) continue;
    const auto own = std::ranges::find_if(groups, [&](const NodeNames& group) {
      return !links.contains({name, *group.begin()});
    });
    (own == groups.end() ? groups.emplace_back() : *own).insert(name);
  }
  std::size_t between = 0;
  for (const NodeNames& group : groups) between += group.size() * (seen.size() - group.size());
  const bool fits = std::ranges::all_of(links, [&](const auto& link) {
    const auto has_both = [&](const NodeNames& group) {
      return group.contains(link.first) && group.contains(link.second);
    };
    return seen.contains(link.second) && std::ranges::none_of(groups, has_both);
  });
  if (!fits || between != links.size()) return std::nullopt;
  std::ranges::stable_sort(groups, {}, &NodeNames::size);
  std::vector<std::string> names;
  for (const NodeNames& group : groups) names.push_back(joined(group));
  return fmt::format("between {}", fmt::join(names, " and "));
}

// "start-partition-clients" -> "partition"
std::string name_of(std::string name) {
  constexpr std::string_view kStart = "start-";
  constexpr std::string_view kClients = "-clients";
  if (name.starts_with(kStart)) name.erase(0, kStart.size());
  if (name.ends_with(kClients)) name.resize(name.size() - kClients.size());
  return name;
}

// The senders of a rule may be among its receivers, as in "from n1 n2 to n1 n2 n3".
std::string words_for_rule_links(const LinkSet& links) {
  if (auto groups = both_ways(links_in(names_of(links)))) return *groups;
  NodeSet senders;
  NodeSet receivers;
  for (const auto& [from, to] : links) senders.insert(from), receivers.insert(to);
  std::size_t possible = 0;
  for (const NodeId from : senders) possible += receivers.size() - receivers.count(from);
  if (possible != links.size()) return "on " + names_of(links);
  return fmt::format("from {} to {}", names_of(senders), names_of(receivers));
}

std::string words_for_rule(const MessageRule& rule) {
  std::vector<std::string> named;
  std::vector<std::string> spared;
  for (const std::string& kind : rule.kinds)
    kind.starts_with('!') ? spared.push_back(kind.substr(1)) : named.push_back(kind);
  std::string text = rule.drops ? "drop " : "hold ";
  if (rule.count > 0)
    text += rule.count == 1 ? "the next " : fmt::format("the next {} ", rule.count);
  if (named.empty())
    text += rule.count == 0 ? "all messages" : rule.count == 1 ? "message" : "messages";
  text += fmt::format("{}", fmt::join(named, ", "));
  if (!spared.empty()) text += fmt::format(" except {}", fmt::join(spared, ", "));
  return text + " " + words_for_rule_links(rule.links);
}

std::optional<std::string> words_for_rules(const std::vector<MessageRule>& rules) {
  std::string text;
  for (const MessageRule& rule : rules) text += (text.empty() ? "" : "; ") + words_for_rule(rule);
  return text.empty() ? std::nullopt : std::optional(printable(text));
}

}  // namespace

std::optional<std::string> told_by_links(const Op& fault) {
  if (fault.f == kStartMessages) return words_for_rules(FaultOp::of(fault)->rules);
  const Value::List parts = fault.value.items();
  const bool has_shape =
      fault.value.is_list() && parts.size() >= 2 && std::ranges::all_of(parts, &Value::is_text);
  const NamedLinks links = has_shape ? links_in(parts.back().text()) : NamedLinks();
  if (links.empty()) return std::nullopt;
  std::string text = name_of(fault.f.name());
  for (std::size_t i = 0; i + 2 < parts.size(); ++i) text += " " + parts[i].text();
  auto groups = both_ways(links);
  if (!groups) groups = one_way(links);
  const std::string& shape = parts[parts.size() - 2].text();
  return printable(text + " " + groups.value_or(shape + " " + parts.back().text()));
}

}  // namespace faultline
