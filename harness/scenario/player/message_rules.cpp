#include "harness/scenario/player/message_rules.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/protocol/message_selector.hpp"

namespace faultline::scenario {
namespace {

// Returns nullopt if the rule is about no other messages. A rule that is about more than these
// kinds gets exceptions, such as "!vote".
std::optional<MessageRule> rule_without(MessageRule rule, const std::vector<std::string>& kinds) {
  if (kinds.empty()) return std::nullopt;
  const auto is_exception = [](const std::string& one) { return one.starts_with('!'); };
  const bool is_about_all = std::ranges::all_of(rule.kinds, is_exception);
  for (const std::string& kind : kinds) {
    std::erase_if(rule.kinds, [&](const auto& one) { return one == kind || kind_in(one) == kind; });
    const auto may_overlap = [&](const std::string& one) {
      return !is_exception(one) && (kind_in(one).empty() || kind_in(kind) != kind);
    };
    if ((is_about_all || std::ranges::any_of(rule.kinds, may_overlap)) &&
        std::ranges::count(rule.kinds, "!" + kind) == 0)
      rule.kinds.push_back("!" + kind);
  }
  const bool is_empty = !is_about_all && std::ranges::all_of(rule.kinds, is_exception);
  return is_empty ? std::nullopt : std::optional(std::move(rule));
}

FieldRange range_of_field(const Value& value, std::int64_t term) {
  if (value == Value("current")) return {term, term};
  if (value == Value("newer")) return {term + 1};
  if (value == Value("older")) return {0, term - 1};
  const Range numbers = *numbers_in(value);
  return {numbers.min, numbers.max};
}

}  // namespace

std::vector<std::string> kinds_of(const Step& step) {
  std::vector<std::string> kinds;
  for (std::string& kind : words_of(plain_text(step.get("message", "all")))) {
    if (kind == "all") return {};
    if (std::ranges::count(kinds, kind) == 0) kinds.push_back(std::move(kind));
  }
  return kinds;
}

std::vector<std::string> selectors_of(const Step& step, std::int64_t term) {
  std::string conditions;
  for (const char* const name : {"term", "index"}) {
    if (step.has(name)) add_field(name, range_of_field(step.get(name), term), conditions);
  }
  const std::int64_t answer = is_among(plain_text(step.get("answer")), "yes true") ? 1 : 0;
  if (step.has("answer")) add_field("ok", {answer, answer}, conditions);
  std::vector<std::string> selectors = kinds_of(step);
  if (selectors.empty() && !conditions.empty()) selectors.emplace_back();
  for (std::string& selector : selectors) selector += conditions;
  return selectors;
}

bool is_about_messages(const Step& step) {
  return verb_of(step).function == kStartMessages ||
         (step.verb == Verb::await && step.has("message"));
}

std::vector<MessageRule> election_rules(NodeId favourite, const NodeSet& nodes,
                                        bool silences_leader) {
  MessageRule of_candidates{true, words_of(kCandidateKinds)};
  MessageRule of_leaders{true, words_of(kLeaderKinds)};
  for (const NodeId from : nodes) {
    for (const NodeId to : nodes) {
      if (from == favourite || from == to) continue;
      of_candidates.links.emplace(from, to);
      if (to == favourite || silences_leader) of_leaders.links.emplace(from, to);
    }
  }
  return {of_candidates, of_leaders};
}

RuleList RuleList::of(std::vector<MessageRule> in_force, std::vector<MessageRule> known) {
  RuleList list{std::move(in_force), {}};
  while (!list.lasting.empty()) {
    const auto found = std::ranges::find(known, list.lasting.back());
    if (found == known.end()) break;
    list.temporary.insert(list.temporary.begin(), *found);
    list.lasting.pop_back();
    known.erase(found);
  }
  return list;
}

// A rule with a count may be used up, so the same one is added again.
void RuleList::add(MessageRule rule) {
  if (rule.count == 0 && std::ranges::count(lasting, rule) > 0) return;
  // Rules would pile up in a scenario that holds all messages again and again.
  std::erase_if(lasting, [&rule](const MessageRule& old) {
    return rule.count == 0 && rule.kinds.empty() && old.count == 0 && old.drops == rule.drops &&
           std::ranges::includes(rule.links, old.links);
  });
  const auto first_hold = std::ranges::find(lasting, false, &MessageRule::drops);
  const auto place = rule.drops ? first_hold : lasting.end();
  lasting.insert(place, std::move(rule));
}

void RuleList::allow(const std::vector<std::string>& kinds, const LinkSet& links) {
  const auto is_named = [&links](const auto& link) { return links.contains(link); };
  for (MessageRule& rule : std::exchange(lasting, {})) {
    std::optional<MessageRule> rest = rule_without(rule, kinds);
    if (rest == rule) {
      lasting.push_back(std::move(rule));
      continue;
    }
    std::erase_if(rule.links, is_named);
    if (!rule.links.empty()) lasting.push_back(std::move(rule));
    if (rest) std::erase_if(rest->links, std::not_fn(is_named));
    if (rest && !rest->links.empty()) lasting.push_back(std::move(*rest));
  }
}

Op RuleList::op() const {
  std::vector<MessageRule> all = lasting;
  all.insert(all.end(), temporary.begin(), temporary.end());
  return messages_with(all);
}

}  // namespace faultline::scenario
