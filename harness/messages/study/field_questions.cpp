// The questions about the fields that Raft and Paxos share.
#include <set>

#include "harness/messages/field_names.hpp"
#include "harness/messages/study/calibration.hpp"
#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

constexpr std::array kCountedRoles{FieldRole::last_log_index, FieldRole::last_log_term,
                                   FieldRole::prev_log_index, FieldRole::prev_log_term,
                                   FieldRole::commit,         FieldRole::match_index,
                                   FieldRole::slot,           FieldRole::first_slot};

// Returns how often a node's first order after an election has the value of its request in this
// field, and a reply has that value, too. Returns 0 if that fails once, or the value never changes
// although the leader does.
std::size_t elections_that_share(Study& study, const std::vector<const Seen*>& all,
                                 const FieldPath& path) {
  const Protocol protocol = study.mapping().protocol;
  std::map<NodeId, std::string> asked;
  std::set<std::string> answered;
  std::set<std::string> led;
  std::size_t elections = 0;
  for (const Seen* const seen : all) {
    const auto kind = kind_suggested_by(seen->wire->kind, protocol);
    if (!kind || *kind >= MessageKind::chosen) continue;
    const std::string value = compared_text(study.finder(*seen).at(path));
    if (seen->wire->is_reply || is_reply(*kind)) {
      answered.insert(value);
    } else if (*kind == MessageKind::vote || *kind == MessageKind::prepare) {
      asked[(*seen)->from] = value;
    } else if (const auto own = asked.extract((*seen)->from);
               own && *kind != MessageKind::pre_vote) {
      if (own.mapped() != value || value.empty() || value == "0" || !answered.contains(value) ||
          !led.insert(value).second)
        return 0;
      ++elections;
    }
  }
  return elections;
}

// A program may write null for the place before the first entry, which is read as -1. After so many
// entries, a leader's next prev_log_index shows where the log begins. Returns how many more appends
// speak for 1 than for 0, or nullopt if there is no such null.
std::optional<int> support_for_log_from_one(const Study& study) {
  std::optional<int> support;
  std::map<std::tuple<NodeId, NodeId, std::int64_t>, std::set<std::int64_t>> counts;
  for (const Seen* const seen : study.sent(MessageKind::append)) {
    const ReadMessage& one = *seen->message;
    std::set<std::int64_t>& sent = counts[{one.from, one.to, one.term}];
    if (one.index == 0) return std::nullopt;
    if (one.index == -1) {
      sent.insert(std::ssize(one.entries));
      support = support.value_or(0);
    } else if (support) {
      *support += (sent.contains(one.index) ? 1 : 0) - (sent.contains(one.index + 1) ? 1 : 0);
      sent.clear();
    }
  }
  return support;
}

}  // namespace

// Messages without a field of a usual name for their term or ballot are `other` so far.
void ask_for_round(Study& study) {
  constexpr std::ptrdiff_t kMaxMessages = 2000;
  const FieldRole role = round_role(study.mapping().protocol);
  const MessageKind order = study.is_raft() ? MessageKind::append : MessageKind::accept;
  if (!study.is_open(order, role) || !study.sent(order).empty()) return;
  std::vector<const Seen*> all;
  for (const auto& [seen, is_arrival] : study.steps()) {
    if (!is_arrival && std::ssize(all) < kMaxMessages) all.push_back(seen);
  }
  const auto first = std::ranges::find_if(all, [&](const Seen* seen) {
    return kind_suggested_by(seen->wire->kind, study.mapping().protocol) == order;
  });
  if (first == all.end()) return;
  std::vector<FieldPath> fitting;
  for (const FieldPath& path : study.finder(**first).paths()) {
    const bool is_round =
        study.finder(**first).ballot(MappedField{{path}}) != ProtocolMessage::kUnknown;
    const bool is_part = !fitting.empty() && lies_within(path, fitting.back());
    if (is_round && !is_part && elections_that_share(study, all, path) > 0) fitting.push_back(path);
  }
  if (fitting.size() == 1) study.adopt(line_for_field(MessageKind::other, role, {fitting}));
}

// The only list of records that an append or a promise has holds its entries.
void ask_for_lists(Study& study) {
  const MessageKind kind = study.is_raft() ? MessageKind::append : MessageKind::prepare_reply;
  const FieldRole role = study.is_raft() ? FieldRole::entries : FieldRole::accepted;
  if (!study.is_open(kind, role) || study.path_of(kind, role) != nullptr) return;
  std::set<FieldPath> lists;
  for (const Seen* const seen : thinned(study.sent(kind), 1000)) {
    FieldFinder& finder = study.finder(*seen);
    FieldPath outer;
    for (const FieldPath& path : study.free_paths(kind, role, {&finder})) {
      const Json* const value = finder.at(path);
      const std::vector<FieldFinder::Item> items = finder.items(value);
      const bool is_list = !items.empty() && items.front().value != value &&
                           finder.inside(*items.front().value).fields().is_structured();
      if (is_list && outer.empty()) lists.insert(outer = path);
    }
  }
  if (lists.size() == 1) study.adopt(line_for_field(kind, role, {{*lists.begin()}}));
}

// Every log begins with a zero somewhere. If no message has one, then the encoder leaves them out.
void ask_for_zeros(Study& study) {
  if (study.given().omits_zeros == false) return;
  Mapping lines{.omits_zeros = true};
  bool has_zero = false;
  bool has_absence = false;
  for (auto kind = MessageKind::pre_vote; kind < MessageKind::other;
       kind = static_cast<MessageKind>(static_cast<int>(kind) + 1)) {
    for (const FieldRole role : kCountedRoles) {
      const FieldPath* const path = study.path_of(kind, role);
      if (path == nullptr) continue;
      if (study.is_open(kind, role)) add_lines(line_for_field(kind, role, {{*path}}), lines);
      for (const Seen* const seen : thinned(study.sent(kind))) {
        const Json* const value = study.finder(*seen).at(*path);
        has_zero |= number_in(value) == 0;
        has_absence |= !is_reply(kind) && (value == nullptr || value->is_null());
      }
    }
  }
  const std::optional<int> support = has_absence ? support_for_log_from_one(study) : std::nullopt;
  if (study.given().omits_zeros || (has_absence && !has_zero) || support > 0) {
    study.adopt(lines);
  } else if (support == 0) {
    study.leave_open({{.omits_zeros = false}, lines});
  }
}

// Nearly all replies have the term or the ballot of their request.
void ask_for_rounds_of_replies(Study& study) {
  using enum MessageKind;
  for (const MessageKind kind : {vote_reply, append_reply, prepare_reply, accept_reply}) {
    Quantity round{.kinds = {kind},
                   .role = round_role(study.mapping().protocol),
                   .form = study.is_raft() ? Quantity::Form::number : Quantity::Form::ballot};
    for (const Seen* const reply : study.sent(kind)) {
      if (reply->has_sole_cause && reply->cause != nullptr && !(*reply)->request)
        round.samples.push_back({reply, (*reply->cause)->term});
    }
    calibrate(study, round);
  }
}

std::vector<Study::Alternative> readings_by_similar_names(Study& study) {
  using enum MessageKind;
  std::vector<Study::Alternative> readings;
  for (const auto& [kind, role] : {std::pair(vote, FieldRole::last_log_index),
                                   {vote, FieldRole::last_log_term},
                                   {append, FieldRole::prev_log_term},
                                   {append, FieldRole::commit},
                                   {heartbeat, FieldRole::commit},
                                   {accept, FieldRole::commit}}) {
    if (study.path_of(kind, role) != nullptr || !study.is_open(kind, role)) continue;
    std::vector<FieldFinder*> finders;
    for (const Seen* const seen : thinned(study.sent(kind), 20))
      finders.push_back(&study.finder(*seen));
    for (const FieldPath& path : study.free_paths(kind, role, finders)) {
      const auto is_part = [name = plain_name(path.back())](const auto& usual) {
        return name.find(usual) != std::string::npos;
      };
      const auto has_number = [&path](FieldFinder* one) {
        return one->number(MappedField{{path}}) != ProtocolMessage::kUnknown;
      };
      if (std::ranges::any_of(usual_names(role), is_part) &&
          std::ranges::any_of(finders, has_number))
        readings.push_back({line_for_field(kind, role, {}), line_for_field(kind, role, {{path}})});
    }
  }
  return readings;
}

}  // namespace faultline::messages
