#include "harness/core/protocol/protocol_check.hpp"

#include <algorithm>
#include <array>

#include "harness/core/protocol/rules.hpp"

namespace faultline {
namespace {

constexpr std::array<const char*, 3> kCaveatNames{"", "voters", "disk"};

// The shape has a letter for each part: 't' for a text, 'n' for a number, and '*' for any value.
bool has_shape(const Value::List& parts, std::string_view shape) {
  return std::ranges::equal(parts, shape, [](const Value& part, char letter) {
    return letter == '*' || (letter == 't' ? part.is_text() : part.is_integer());
  });
}

Value time_or_nothing(Time time) {
  return time == kNever ? Value() : Value(time);
}

Time time_or_never(const Value& value) {
  return value.is_integer() ? value.integer() : kNever;
}

Value::List list_of_texts(const std::vector<std::string>& texts) {
  return {texts.begin(), texts.end()};
}

std::vector<std::string> texts_in_list(const Value& list) {
  std::vector<std::string> texts;
  for (const Value& one : list.items()) {
    if (one.is_text()) texts.push_back(one.text());
  }
  return texts;
}

// Returns the items of the list that have this shape.
std::vector<Value::List> rows_in_list(const Value& list, std::string_view shape) {
  std::vector<Value::List> rows;
  for (const Value& one : list.items()) {
    if (has_shape(one.items(), shape)) rows.push_back(one.items());
  }
  return rows;
}

// Returns the later additions to the mark as rows [name, list]. Empty lists are left out.
Value::List additions_to_tally(const MessageTally& tally) {
  const VoterRecord& voters = tally.voters;
  std::map<std::string, Value::List> lists{
      {"learnt", list_of_texts(tally.learnt)},
      {"changes", Value::List(voters.changes.begin(), voters.changes.end())},
      {"elections", Value::List(voters.elections.begin(), voters.elections.end())}};
  for (const auto& [name, count] : tally.compared)
    lists["compared"].emplace_back(Value::List{name, count});
  for (const MessageTally::Gap& gap : tally.gaps)
    lists["gaps"].emplace_back(Value::List{list_of_texts(gap.rules), gap.why, gap.sample});
  for (const VoterRecord::Period& one : voters.unknown)
    lists["unknown"].emplace_back(Value::List{one.from, time_or_nothing(one.to)});
  for (const VoterRecord::Quorum& one : voters.quorums) {
    lists["quorums"].emplace_back(
        Value::List{one.leader, one.is_commit ? 1 : 0, one.at, one.last_change, one.voters,
                    static_cast<std::int64_t>(one.asked), static_cast<std::int64_t>(one.counted)});
  }
  Value::List rows;
  for (const auto& [name, list] : lists) {
    if (!list.empty()) rows.emplace_back(Value::List{name, list});
  }
  return rows;
}

void read_additions_to_tally(const Value& rows, MessageTally& tally) {
  std::map<std::string, Value> lists;
  for (const Value::List& row : rows_in_list(rows, "t*")) lists[row[0].text()] = row[1];
  VoterRecord& voters = tally.voters;
  tally.learnt = texts_in_list(lists["learnt"]);
  for (const Value& time : lists["changes"].items()) voters.changes.push_back(time_or_never(time));
  for (const Value& time : lists["elections"].items())
    voters.elections.push_back(time_or_never(time));
  for (const Value::List& row : rows_in_list(lists["compared"], "tn"))
    tally.compared[row[0].text()] = row[1].integer();
  for (const Value::List& row : rows_in_list(lists["gaps"], "*tt"))
    tally.gaps.push_back({texts_in_list(row[0]), row[1].text(), row[2].text()});
  for (const Value::List& row : rows_in_list(lists["unknown"], "n*"))
    voters.unknown.push_back({row[0].integer(), time_or_never(row[1])});
  for (const Value::List& row : rows_in_list(lists["quorums"], "nnnnnnn")) {
    voters.quorums.push_back({static_cast<NodeId>(row[0].integer()), row[1].integer() != 0,
                              row[2].integer(), row[3].integer(),
                              static_cast<int>(row[4].integer()),
                              static_cast<std::uint64_t>(row[5].integer()),
                              static_cast<std::uint64_t>(row[6].integer())});
  }
}

// A fault makes a node a learner in one of the groups, so their quorums cannot be judged.
void add_group_to_tally(const MessageTally& group, MessageTally& all) {
  const auto append = [](auto& to, const auto& more) {
    to.insert(to.end(), more.begin(), more.end());
  };
  all.of_protocol += group.of_protocol;
  all.others += group.others;
  all.members_changed = std::min(all.members_changed, group.members_changed);
  for (const auto& [name, is_reached] : group.situations) all.situations[name] |= is_reached;
  for (const auto& [name, count] : group.compared) all.compared[name] += count;
  append(all.voters.changes, group.voters.changes);
  append(all.voters.elections, group.voters.elections);
  append(all.voters.unknown, group.voters.unknown);
}

}  // namespace

Value RuleBreach::value() const {
  Value::List shown;
  for (const Message& one : messages)
    shown.emplace_back(Value::List{one.sent, one.from, one.to, one.text});
  Value::List parts{rule, node, sentence, at, kCaveatNames.at(static_cast<std::size_t>(caveat)),
                    shown};
  if (!doubt.empty() || voters_since != 0) parts.insert(parts.end(), {doubt, voters_since});
  return parts;
}

std::optional<RuleBreach> RuleBreach::parse(const Value& value) {
  Value::List parts = value.items();
  if (has_shape(parts, "tttnt*")) parts.insert(parts.end(), {Value(""), Value(0)});
  if (!has_shape(parts, "tttnt*tn")) return std::nullopt;
  const auto* const caveat = std::ranges::find(kCaveatNames, parts[4].text());
  if (caveat == kCaveatNames.end()) return std::nullopt;
  RuleBreach breach{parts[0].text(), parts[1].text(), parts[2].text(), parts[3].integer(),
                    static_cast<Caveat>(caveat - kCaveatNames.begin())};
  for (const Value& item : parts[5].items()) {
    const Value::List one = item.items();
    if (!has_shape(one, "nttt")) return std::nullopt;
    breach.messages.push_back({one[0].integer(), one[1].text(), one[2].text(), one[3].text()});
  }
  breach.doubt = parts[6].text();
  breach.voters_since = parts[7].integer();
  return breach;
}

Value MessageTally::value() const {
  Value::List reached;
  Value::List missed;
  for (const auto& [name, is_reached] : situations)
    (is_reached ? reached : missed).emplace_back(name);
  Value::List parts{protocol,
                    of_protocol,
                    others,
                    not_understood,
                    problem,
                    time_or_nothing(problem_since),
                    time_or_nothing(members_changed),
                    list_of_texts(skipped),
                    list_of_texts(wiping_faults)};
  const Value::List additions = additions_to_tally(*this);
  if (!situations.empty() || !additions.empty()) parts.insert(parts.end(), {reached, missed});
  if (!additions.empty()) parts.emplace_back(additions);
  return parts;
}

std::optional<MessageTally> MessageTally::parse(const Value& value) {
  Value::List parts = value.items();
  if (parts.size() == 9 || parts.size() == 11) parts.resize(12);  // The last parts are optional.
  if (!has_shape(parts, "tnnnt*******")) return std::nullopt;
  MessageTally tally{parts[0].text(),        parts[1].integer(), parts[2].integer(),
                     parts[3].integer(),     parts[4].text(),    time_or_never(parts[5]),
                     time_or_never(parts[6])};
  tally.skipped = texts_in_list(parts[7]);
  tally.wiping_faults = texts_in_list(parts[8]);
  for (const std::size_t i : {9U, 10U}) {
    for (const std::string& name : texts_in_list(parts[i])) tally.situations[name] = i == 9;
  }
  read_additions_to_tally(parts[11], tally);
  return tally;
}

ProtocolReport merge_reports(const std::vector<ProtocolReport>& groups) {
  if (groups.size() == 1) return groups.front();
  const bool are_all_kinds_seen = std::ranges::any_of(groups, [](const ProtocolReport& one) {
    const auto elections = one.tally.compared.find(std::string(rule::kNoMajority.name));
    return one.tally.problem.empty() && elections != one.tally.compared.end() &&
           elections->second > 0;
  });
  ProtocolReport all{{groups.at(0).tally.protocol}, {}};
  for (const auto& [tally, breaches] : groups) {
    add_group_to_tally(tally, all.tally);
    all.breaches.insert(all.breaches.end(), breaches.begin(), breaches.end());
    if (tally.problem_since >= all.tally.problem_since || (are_all_kinds_seen && breaches.empty()))
      continue;
    all.tally.problem = tally.problem;
    all.tally.problem_since = tally.problem_since;
  }
  std::ranges::stable_sort(all.breaches, {}, &RuleBreach::at);
  return all;
}

}  // namespace faultline
