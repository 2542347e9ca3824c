#include "harness/core/protocol/message_filter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <sstream>
#include <utility>

#include "harness/core/protocol/message_selector.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// A kind such as "!vote" is an exception. A rule with only exceptions is about all other messages.
bool rule_fits(const MessageRule& rule, MessageFilter::Kinds kinds, NodeId from, NodeId to) {
  if (!rule.links.contains({from, to})) return false;
  bool names_kinds = false;
  bool is_named = false;
  for (const std::string_view kind : rule.kinds) {
    const bool is_exception = kind.starts_with('!');
    const bool has_it = selects(kind.substr(is_exception ? 1 : 0), kinds);
    if (is_exception && has_it) return false;
    names_kinds |= !is_exception;
    is_named |= has_it;
  }
  return is_named || !names_kinds;
}

bool is_rule_used_up(const MessageRule& rule, std::int64_t taken) {
  return rule.count > 0 && taken >= rule.count;
}

bool could_be_part_of_rule(const MessageRule& part, const MessageRule& whole) {
  return part.drops == whole.drops && part.count == whole.count &&
         std::ranges::includes(whole.links, part.links);
}

}  // namespace

std::string MessageRule::text() const {
  std::string text = drops ? "drop " : "hold ";
  text += kinds.empty() ? "all" : fmt::format("{}", fmt::join(kinds, ","));
  if (!links.empty()) text += " " + names_of(links);
  return count == 0 ? text : fmt::format("{} first {}", text, count);
}

// A rule may have no links, since `shrink` takes out those of the nodes that it removes.
Result<MessageRule> MessageRule::parse(std::string_view text) {
  const Error mistake{fmt::format(
      "expected a rule such as 'hold vote,append n1>n2' or 'drop all n1>n2 first 2'; found '{}'",
      printable(text))};
  std::istringstream words{std::string(text)};
  std::string action;
  std::string names;
  words >> action >> names;
  if ((action != "hold" && action != "drop") || names.empty() || names.ends_with(',') ||
      names.find('>') != std::string::npos)
    return mistake;
  MessageRule rule{.drops = action == "drop"};
  std::istringstream items(names == "all" ? "" : names);
  for (std::string kind; std::getline(items, kind, ',');) {
    if (kind.empty() || kind == "!") return mistake;
    rule.kinds.push_back(kind);
  }
  std::string word;
  while (words >> word && word != "first") {
    const LinkSet links = links_of(word);
    const auto is_between_nodes = [](const auto& link) {
      return link.first != kClients && link.second != kClients && link.first != link.second;
    };
    if (links.empty() || !std::ranges::all_of(links, is_between_nodes)) return mistake;
    rule.links.insert(links.begin(), links.end());
  }
  if (word != "first") return rule;
  words >> word;
  const char* const end = word.data() + word.size();
  if (std::from_chars(word.data(), end, rule.count).ptr != end || rule.count < 1 || words >> word)
    return mistake;
  return rule;
}

// A rule keeps its count even if it now covers fewer links. Otherwise, healing one node would make
// a rule that is used up take messages on the other links again.
void MessageFilter::set_rules(std::vector<MessageRule> rules) {
  std::erase_if(rules, [](const MessageRule& rule) { return rule.links.empty(); });
  constexpr std::int64_t kIsNew = -1;
  std::vector<std::int64_t> taken(rules.size(), kIsNew);
  std::vector<std::size_t> gone;
  for (std::size_t old = 0; old < rules_.size(); ++old) {
    std::size_t same = 0;
    while (same < rules.size() && (taken[same] != kIsNew || rules[same] != rules_[old])) ++same;
    if (same < rules.size()) {
      taken[same] = taken_[old];
    } else {
      gone.push_back(old);
    }
  }
  for (std::size_t i = 0; i < rules.size(); ++i) {
    if (taken[i] != kIsNew) continue;
    const auto whole = std::ranges::find_if(
        gone, [&](std::size_t old) { return could_be_part_of_rule(rules[i], rules_[old]); });
    taken[i] = whole == gone.end() ? 0 : taken_[*whole];
  }
  rules_ = std::move(rules);
  taken_ = std::move(taken);
}

MessageFilter::Action MessageFilter::decide(Kinds kinds, NodeId from, NodeId to) {
  ++counts_[{std::string(), from, to}];
  for (auto kind = kinds.begin(); kind != kinds.end(); ++kind) {
    if (!kind_in(*kind).empty() && std::find(kinds.begin(), kind, *kind) == kind)
      ++counts_[{*kind, from, to}];
  }
  if (keeps_messages_) messages_.push_back({{kinds.begin(), kinds.end()}, from, to});
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (is_rule_used_up(rules_[i], taken_[i]) || !rule_fits(rules_[i], kinds, from, to)) continue;
    ++taken_[i];
    return rules_[i].drops ? Action::drop : Action::hold;
  }
  return Action::pass;
}

std::vector<SeenMessage> MessageFilter::take_messages(std::size_t max) {
  keeps_messages_ = true;
  const auto end = messages_.begin() + static_cast<std::ptrdiff_t>(std::min(max, messages_.size()));
  std::vector<SeenMessage> taken(std::move_iterator(messages_.begin()), std::move_iterator{end});
  messages_.erase(messages_.begin(), end);
  return taken;
}

MessageFilter::Action MessageFilter::reconsider(Kinds kinds, NodeId from, NodeId to) {
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (!rule_fits(rules_[i], kinds, from, to)) continue;
    if (!rules_[i].drops) return Action::hold;
    if (is_rule_used_up(rules_[i], taken_[i])) continue;
    ++taken_[i];
    return Action::drop;
  }
  return Action::pass;
}

// A rule that holds ends the search even if it is used up, since it may hold this very message.
bool MessageFilter::drops_all(Kinds kinds, NodeId from, NodeId to) const {
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const MessageRule& rule = rules_[i];
    if (rule.drops && is_rule_used_up(rule, taken_[i])) continue;
    if (rule_fits(rule, kinds, from, to)) return rule.drops && rule.count == 0;
  }
  return false;
}

}  // namespace faultline
