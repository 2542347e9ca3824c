// The questions about what kind a message is of.
#include <set>

#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

using Candidacy = std::pair<NodeId, std::int64_t>;  // a node and a term

// The messages with one name on the wire that are read as one kind.
struct Habit {
  std::size_t count = 0;
  std::size_t from_followers = 0;  // These come from a node that follows another one.
  std::map<MessageKind, std::size_t> answers = {};  // These answer a request of that family.
  bool has_list = false;
  bool has_position = false;  // One of them names a place in the log, as a request does.
};
using Habits = std::map<std::pair<MessageKind, std::string>, Habit>;

// Of two nodes, the one that first sends a request of a family in a term counts as the requester.
Habits habits_in(Study& study) {
  Habits habits;
  std::set<std::tuple<MessageKind, std::int64_t, NodeId, NodeId>> asked;
  std::set<Candidacy> stood;
  std::set<Candidacy> follows;
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    const MessageKind family = family_of(one.kind);
    const bool is_election = family == MessageKind::vote || family == MessageKind::prepare;
    if (is_reply(one.kind) || one.kind == MessageKind::chosen) continue;
    const bool is_answer = asked.contains({family, one.term, one.to, one.from});
    if (is_arrival) {
      if (!is_answer) asked.insert({family, one.term, one.from, one.to});
      if (one.kind == MessageKind::append || one.kind == MessageKind::accept)
        follows.insert({one.to, one.term});
      continue;
    }
    if (is_election) stood.insert({one.from, one.term});
    if (seen->is_mapped || seen->wire->kind.empty() || seen->wire->is_reply) continue;
    Habit& habit = habits[{one.kind, seen->wire->kind}];
    ++habit.count;
    habit.has_position |= one.index != ProtocolMessage::kUnknown || !one.entries.empty();
    if (one.kind != MessageKind::other) {
      habit.answers[family] += is_answer ? 1 : 0;
      habit.from_followers +=
          follows.contains({one.from, one.term}) && !stood.contains({one.from, one.term}) ? 1 : 0;
    } else if (FieldFinder finder = study.fresh_finder(*seen);
               finder.has(round_role(study.mapping().protocol))) {
      if (seen->cause != nullptr) ++habit.answers[family_of((*seen->cause)->kind)];
      habit.has_list |= std::ranges::any_of(
          finder.others(), [](const Json* value) { return value->is_array() && !value->empty(); });
    }
  }
  return habits;
}

// A message with a term, but without a usual name, may be the only reply that its request has.
void ask_about_other(Study& study, const std::string& name, const Habit& habit) {
  const Mapping kept = line_for_kind(MessageKind::other, name);
  for (const auto& [family, count] : habit.answers) {
    if (!belongs_to(family, study.mapping().protocol)) continue;
    if (4 * count < 3 * habit.count && !study.sent(reply_to(family)).empty()) continue;
    Mapping line = line_for_kind(reply_to(family), name);
    if (4 * count >= 3 * habit.count && study.sent(reply_to(family)).empty()) {
      study.adopt(line);
    } else {
      add_lines(line_for_field(reply_to(family), FieldRole::ok, {.constant = true}), line);
      study.leave_open({kept, line});
    }
  }
  if (!habit.has_list || !study.is_raft()) return;
  study.leave_open({kept, line_for_kind(MessageKind::snapshot, name)});
}

// A feature that some requests for votes have, and others lack.
struct Mark {
  Mapping line;
  Mapping otherwise;
  std::set<const Seen*> holders = {};
  bool is_explicit = false;  // It is a name on the wire or a flag, and not any value.
};

std::vector<Mark> marks_of_votes(Study& study, const std::vector<const Seen*>& votes) {
  std::map<std::string, Mark> marks;
  std::vector<FieldFinder*> finders;
  for (const Seen* const vote : votes) {
    finders.push_back(&study.finder(*vote));
    const std::string& name = vote->wire->kind;
    if (vote->is_mapped || name.empty()) continue;
    const Mark mark{line_for_kind(MessageKind::pre_vote, name),
                    line_for_kind(MessageKind::vote, name),
                    {},
                    true};
    marks.try_emplace(" " + name, mark).first->second.holders.insert(vote);
  }
  if (study.is_open(MessageKind::vote, FieldRole::pre_vote)) {
    for (const FieldPath& path : study.free_paths(MessageKind::vote, FieldRole::id, finders)) {
      for (std::size_t i = 0; i < votes.size(); ++i) {
        const Json* const value = finders[i]->at(path);
        if (value == nullptr || value->is_structured() ||
            scalar_text(value) == votes[i]->wire->kind)
          continue;
        const MappedField field{.at = {path}, .is = {compared_text(value)}};
        const Mark mark{
            line_for_field(MessageKind::other, FieldRole::pre_vote, field),
            line_for_field(MessageKind::other, FieldRole::pre_vote, {.constant = false}),
            {},
            value->is_boolean()};
        marks.try_emplace(path_text(path) + " " + field.is.front(), mark)
            .first->second.holders.insert(votes[i]);
      }
    }
  }
  std::vector<Mark> all;
  for (auto& [key, mark] : marks) all.push_back(std::move(mark));
  return all;
}

// The requests for votes that one node has sent in one term.
struct Campaign {
  std::vector<const Seen*> requests;
  bool is_won = false;
};

std::map<Candidacy, Campaign> campaigns_in(const Study& study,
                                           const std::vector<const Seen*>& votes) {
  std::map<Candidacy, Campaign> all;
  for (const Seen* const vote : votes) all[{(*vote)->from, (*vote)->term}].requests.push_back(vote);
  for (const Seen* const append : study.sent(MessageKind::append)) {
    const auto own = all.find({(*append)->from, (*append)->term});
    if (own != all.end()) own->second.is_won = true;
  }
  return all;
}

struct Support {
  int in_favour = 0;
  int against = 0;
};

// A pre-vote comes before another request, in its term or the next one. It elects nobody by itself.
Support support_of(const Mark& mark, const std::map<Candidacy, Campaign>& campaigns) {
  Support support;
  const auto is_marked = [&](const Seen* vote) { return mark.holders.contains(vote); };
  for (const auto& [candidacy, campaign] : campaigns) {
    const auto marked = std::ranges::count_if(campaign.requests, is_marked);
    const auto before = campaigns.find({candidacy.first, candidacy.second - 1});
    if (marked == std::ssize(campaign.requests)) {
      support.against += campaign.is_won ? 2 : 0;
    } else if (marked > 0) {
      ++(is_marked(campaign.requests.front()) ? support.in_favour : support.against);
    } else if (mark.is_explicit && before != campaigns.end()) {
      support.in_favour += is_marked(before->second.requests.back()) ? 1 : 0;
    }
  }
  return support;
}

// The replies to a pre-vote with a name of its own may have one, too.
void add_names_of_replies(const Study& study, Mark& mark) {
  std::map<std::string, Support> names;
  for (const Seen* const reply : study.sent(MessageKind::vote_reply)) {
    if (reply->wire->is_reply || reply->is_mapped || reply->cause == nullptr) continue;
    Support& support = names[reply->wire->kind];
    ++(mark.holders.contains(reply->cause) ? support.in_favour : support.against);
  }
  for (const auto& [name, support] : names) {
    if (!name.empty() && support.in_favour > support.against)
      add_lines(line_for_kind(MessageKind::pre_vote_reply, name), mark.line);
  }
}

// In a group of its own, a term follows the one before it, and a leader has asked for votes. A
// field that only names the sender fails this as soon as another node is elected.
bool may_be_group(Study& study, const FieldPath& path) {
  std::map<std::string, std::int64_t> terms;  // by group: the highest one
  std::set<std::string> led;
  std::int64_t first = ProtocolMessage::kUnknown;
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_arrival || one.kind == MessageKind::other || one.kind == MessageKind::pre_vote) continue;
    const auto group_of = [&](const Seen& message) {
      return compared_text(study.fresh_finder(message).at(path));
    };
    const std::string group = group_of(*seen);
    if (is_reply(one.kind)) {
      if (!group.empty() && one.request && seen->cause != nullptr &&
          group != group_of(*seen->cause))
        return false;
      if (group.empty() && !one.request) return false;
      continue;
    }
    if (group.empty()) return false;
    if (first == ProtocolMessage::kUnknown) first = one.term;
    const bool is_election = one.kind == MessageKind::vote || one.kind == MessageKind::prepare;
    if (!is_election && !terms.contains(group)) return false;
    std::int64_t& own = terms.try_emplace(group, first - 1).first->second;
    const auto precedes = [&](const auto& other) { return other.second == one.term - 1; };
    if (study.is_raft() && own < one.term - 1 && std::ranges::any_of(terms, precedes)) return false;
    own = std::max(own, one.term);
    if (!is_election) led.insert(group);
  }
  return led.size() > 1 && (study.is_raft() || !study.names_node(path, true));
}

}  // namespace

// A program that sends its answers as requests gets a reply to each request, too.
void ask_for_receipts(Study& study) {
  if (study.given().has_receipts) return;
  for (const MessageKind kind : {MessageKind::append_reply, MessageKind::accept_reply}) {
    const std::vector<const Seen*>& replies = study.sent(kind);
    const auto marked =
        std::ranges::count_if(replies, [](auto* one) { return one->wire->is_reply; });
    if (marked > 0 && 4 * marked < 3 * std::ssize(replies)) study.adopt({.has_receipts = true});
  }
}

// Two leaders of one term write to each other in at most half of their messages. So a name that
// answers in three quarters of its messages is that of a reply.
void ask_for_replies(Study& study) {
  const Habits habits = habits_in(study);
  for (const auto& [names, habit] : habits) {
    const auto& [kind, name] = names;
    const auto is_whole_request = [kind = kind](const auto& other) {
      return other.first.first == kind && other.second.has_position;
    };
    if (kind == MessageKind::other) {
      ask_about_other(study, name, habit);
    } else if (4 * habit.answers.at(family_of(kind)) >= 3 * habit.count) {
      study.adopt(line_for_kind(reply_to(kind), name));
    } else if (kind == MessageKind::heartbeat && 5 * habit.from_followers > 3 * habit.count) {
      study.adopt(line_for_kind(MessageKind::other, name));
    } else if (!habit.has_position && std::ranges::any_of(habits, is_whole_request)) {
      // A refusal of an old leader has a later term, so it does not look like an answer.
      study.leave_open({line_for_kind(kind, name), line_for_kind(reply_to(kind), name)});
    }
  }
}

// If each connection has one request, and each reply goes back on such a one, they belong together.
void ask_for_pairs(Study& study) {
  if (study.given().replies_in_order) return;
  std::map<std::uint64_t, std::array<int, 2>> counts;  // of requests and replies
  bool is_needed = false;
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_arrival || one.kind >= MessageKind::chosen) continue;
    auto& [requests, replies] = counts[seen->connection];
    ++(is_reply(one.kind) ? replies : requests);
    if (seen->connection == 0 || requests > 1 || replies > requests ||
        is_reply(one.kind) != (seen->side == Side::acceptor))
      return;
    is_needed |= is_reply(one.kind) && !one.request;
  }
  if (is_needed) study.adopt({.replies_in_order = true});
}

void ask_for_pre_votes(Study& study) {
  constexpr std::size_t kMaxVotes = 2000;
  std::vector<const Seen*> votes = study.sent(MessageKind::vote);
  votes.resize(std::min(votes.size(), kMaxVotes));
  const auto campaigns = campaigns_in(study, votes);
  std::vector<Mark> marks = marks_of_votes(study, votes);
  std::ranges::stable_sort(marks, std::greater(), &Mark::is_explicit);
  bool is_decided = false;
  for (Mark& mark : marks) {
    const auto [in_favour, against] = support_of(mark, campaigns);
    const int needed = mark.is_explicit ? 1 : 2;
    if (!mark.line.kinds.empty()) add_names_of_replies(study, mark);
    if (!is_decided && in_favour >= 2 * against + needed) {
      is_decided = true;
      study.adopt(mark.line);
    } else if (mark.is_explicit && against < in_favour + 2) {
      study.leave_open({mark.otherwise, mark.line, is_decided});
    }
  }
}

// Two groups look just like a cluster in which every node votes twice, so the user must say.
void ask_for_groups(Study& study) {
  const MessageKind kind = study.is_raft() ? MessageKind::vote : MessageKind::prepare;
  if (!study.is_open(kind, FieldRole::group)) return;
  const Mapping single = line_for_field(MessageKind::other, FieldRole::group, {});
  std::set<std::string> folders;  // as of "/meta/append" and "/data/append"
  for (const Seen* const seen :
       study.sent(study.is_raft() ? MessageKind::append : MessageKind::accept))
    folders.insert(seen->wire->kind.substr(0, seen->wire->kind.rfind('/') + 1));
  for (const std::string& folder : folders) {
    if (folders.size() > 1 && !folder.empty()) study.leave_open({single, {.prefix = folder}});
  }
  std::vector<FieldFinder*> finders;
  for (const Seen* const seen : thinned(study.sent(kind), 4))
    finders.push_back(&study.finder(*seen));
  for (const FieldPath& path : study.free_paths(kind, FieldRole::group, finders)) {
    if (!may_be_group(study, path)) continue;
    study.leave_open({single, line_for_field(MessageKind::other, FieldRole::group, {{path}})});
  }
}

}  // namespace faultline::messages
