// The questions about the terms, indexes and commands of Raft. All indexes are measured against
// prev_log_index, so it does not matter whether a log begins at 0 or at 1.
#include <set>

#include "harness/core/protocol/rules.hpp"
#include "harness/messages/study/calibration.hpp"
#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

constexpr std::int64_t kNoIndex = ProtocolMessage::kUnknown;
using Link = std::tuple<NodeId, NodeId, std::int64_t>;  // a leader, a follower and a term

Link link_of(const SentMessage& append) {
  return {append.from, append.to, append.term};
}

std::int64_t end_of(const SentMessage& append) {
  return append.entries.empty() ? append.index : append.entries.back().index;
}

// Returns the first of the appends with the lowest index, which is where all logs begin, or null.
const ReadMessage* first_append(const Study& study) {
  const ReadMessage* first = nullptr;
  for (const Seen* const seen : study.sent(MessageKind::append)) {
    if ((*seen)->index != kNoIndex && (first == nullptr || (*seen)->index < first->index))
      first = seen->message.get();
  }
  return first;
}

// A leader is idle if it has sent a follower nothing new twice in a row.
Quantity commits_when_idle(const Study& study) {
  Quantity commit{.kinds = {MessageKind::append}, .role = FieldRole::commit, .is_optional = true};
  std::map<std::int64_t, std::int64_t> ends;  // by term
  std::map<Link, int> idle;
  std::map<std::pair<std::int64_t, std::int64_t>, const Seen*> latest;  // by term and end
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_arrival || (one.kind != MessageKind::append && one.kind != MessageKind::heartbeat))
      continue;
    if (std::ranges::count(commit.kinds, one.kind) == 0 && study.is_open(one.kind, commit.role))
      commit.kinds.push_back(one.kind);
    std::int64_t& end = ends.try_emplace(one.term, kNoIndex).first->second;
    end = std::max(end, end_of(one));
    const bool is_new = !one.entries.empty() || (one.index != kNoIndex && one.index != end);
    int& count = idle[link_of(one)] = is_new ? 0 : idle[link_of(one)] + 1;
    if (count > 1 && end != kNoIndex) latest[{one.term, end}] = seen;
  }
  for (const auto& [key, seen] : latest) commit.samples.push_back({seen, key.second});
  return commit;
}

// `commit` may count the committed entries of a log that begins at index 0. Such a count is always
// above the first prev_log_index. A commit that is always the last index is taken for an early one.
void ask_for_commit(Study& study) {
  const MessageKind kind = MessageKind::append;
  const ReadMessage* const first = first_append(study);
  if (first == nullptr || !study.is_open(kind, FieldRole::commit)) return;
  Quantity commit = commits_when_idle(study);
  const FieldPath* const named = study.path_of(kind, FieldRole::commit);
  const auto is_above_start = [&](const Seen* one) {
    return (*one)->commit > first->index || (*one)->commit == kNoIndex;
  };
  const bool may_be_count = std::ranges::all_of(study.sent(kind), is_above_start);
  if (may_be_count) commit.offsets.push_back(-1);
  if (named == nullptr || first->commit < first->index) commit.offsets.push_back(1);
  const std::size_t learnt = study.learnt().size();
  calibrate(study, commit);
  if (named == nullptr || !may_be_count || study.learnt().size() > learnt) return;
  std::int64_t end = first->index;
  const auto differs = [&](const Seen* one) {
    end = std::max(end, end_of(*one->message));
    return (*one)->commit < end_of(*one->message) || (*one)->commit > end;
  };
  if (first->index != -1 && std::ranges::none_of(study.sent(kind), differs)) return;
  study.leave_open({line_for(commit, {{*named}}), line_for(commit, {{*named}, -1})});
}

// A yes names the last entry of its request, or the one after that. A paired reply needs no index,
// but the leader may rely on one that it has.
void ask_for_match(Study& study) {
  const MessageKind kind = MessageKind::append_reply;
  Quantity match{{kind}, FieldRole::match_index, {}, {0, -1, 1}, Quantity::Form::number, true};
  const MessageKind sibling = MessageKind::snapshot_reply;
  if (!study.sent(sibling).empty() && study.is_open(sibling, match.role))
    match.kinds.push_back(sibling);
  std::set<std::pair<NodeId, std::int64_t>> known;
  bool is_needed = study.path_of(kind, FieldRole::match_index) != nullptr;
  for (const Seen* const reply : study.sent(kind)) {
    is_needed |= (*reply)->is_ok && !(*reply)->request;
    if (!(*reply)->is_ok || !reply->has_sole_cause || reply->cause == nullptr) continue;
    const ReadMessage& request = *reply->cause->message;
    if (request.kind == MessageKind::append && known.insert({request.to, end_of(request)}).second)
      match.samples.push_back({reply, end_of(request)});
  }
  if (is_needed) calibrate(study, match);
  study.read_again();
  match.samples.clear();
  for (const Seen* const reply : study.sent(kind)) {
    if ((*reply)->is_ok && reply->cause != nullptr && (*reply->cause)->index > 0)
      match.samples.push_back({reply, end_of(*reply->cause->message)});
  }
  doubt_near_numbers(study, match);
}

// A candidate's log mostly ends with the latest entry that it has sent or acknowledged.
Quantity ends_of_candidates(const Study& study, MessageKind kind, FieldRole role) {
  const bool is_index = role == FieldRole::last_log_index;
  Quantity quantity{{kind}, role};
  const ReadMessage* const first = first_append(study);
  if (first == nullptr) return quantity;
  if (is_index) quantity.offsets = {0, -1, 1};
  std::map<NodeId, std::pair<std::int64_t, std::int64_t>> ends;  // a term and an index
  std::set<std::tuple<NodeId, std::int64_t>> known;
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_arrival) continue;
    auto& end = ends.try_emplace(one.from, first->log_term, first->index).first->second;
    const bool is_ack =
        one.kind == MessageKind::append_reply && one.is_ok && seen->cause != nullptr;
    const ReadMessage& append = is_ack ? *seen->cause->message : one;
    if (append.kind == MessageKind::append && !append.entries.empty())
      end = std::max(end, {append.entries.back().term, append.entries.back().index});
    const std::int64_t expected = is_index ? end.second : end.first;
    if (one.kind == kind && expected != kNoIndex && known.insert({one.from, expected}).second)
      quantity.samples.push_back({seen, expected});
  }
  return quantity;
}

// The first leader's log ends where its first append begins, unless that names the first new entry.
void ask_for_first_new(Study& study, const FieldPath& path) {
  const ReadMessage* const first = first_append(study);
  const std::vector<const Seen*>& votes = study.sent(MessageKind::vote);
  if (first == nullptr || votes.empty() || first->index != (*votes.front())->index + 1) return;
  if (first->commit == (*votes.front())->index && first->log_term == (*votes.front())->log_term &&
      first->log_term != kNoIndex)
    study.adopt(line_for_field(MessageKind::append, FieldRole::prev_log_index, {{path}, -1}));
}

}  // namespace

// The rules take term 0 for "no entry". A program whose first leader has that term writes -1 there.
void ask_for_first_term(Study& study) {
  const ReadMessage* const first = first_append(study);
  if (first == nullptr || first->term != 0 || first->log_term != -1) return;
  Mapping lines;
  for (const auto& [names, seen] : study.replay().kinds) {
    for (const FieldRole role :
         {FieldRole::term, FieldRole::last_log_term, FieldRole::prev_log_term,
          FieldRole::last_included_term, FieldRole::entry_term}) {
      if (!seen.paths.contains(role)) continue;
      if (!study.is_open(names.first, role)) return;
      add_lines(line_for_field(names.first, role, {{seen.paths.at(role)}, 1}), lines);
    }
  }
  study.adopt(lines);
}

// After sending entries, a leader advances prev_log_index past them. Its commit advances later.
void ask_for_previous(Study& study) {
  const MessageKind kind = MessageKind::append;
  const FieldRole role = FieldRole::prev_log_index;
  if (!study.is_open(kind, role)) return;
  if (const FieldPath* const path = study.path_of(kind, role))
    return ask_for_first_new(study, *path);
  std::vector<const Seen*> appends = study.sent(kind);
  appends.resize(std::min<std::size_t>(appends.size(), 1000));
  std::vector<FieldFinder*> finders;
  for (const Seen* const seen : appends) finders.push_back(&study.finder(*seen));
  std::vector<FieldPath> fitting;
  for (const FieldPath& path : study.free_paths(kind, role, thinned(finders, 20))) {
    std::map<Link, std::pair<std::int64_t, std::int64_t>> latest;  // its value, and the end
    std::size_t steps = 0;
    std::size_t misses = 0;
    for (std::size_t i = 0; i < appends.size(); ++i) {
      const ReadMessage& one = *appends[i]->message;
      const std::int64_t value = finders[i]->number(MappedField{{path}});
      const std::pair now(value, value + std::ssize(one.entries));
      const auto before = std::exchange(latest.try_emplace(link_of(one), now).first->second, now);
      if (value != before.first) ++(value == before.second ? steps : misses);
    }
    if (steps > 1 && steps >= 3 * misses) fitting.push_back(path);
  }
  if (fitting.size() != 1) return;
  study.adopt(line_for_field(kind, role, {fitting}));
  study.read_again();
  ask_for_first_new(study, fitting.front());
}

// A new entry has the term of the leader that first sends it.
void ask_for_entries(Study& study) {
  const MessageKind kind = MessageKind::append;
  Quantity terms{{kind}, FieldRole::entry_term};
  std::int64_t highest = kNoIndex;
  for (const Seen* const seen : study.sent(kind)) {
    if ((*seen)->entries.empty() || end_of(*seen->message) <= highest) continue;
    highest = end_of(*seen->message);
    terms.samples.push_back({seen, (*seen)->term, std::ssize((*seen)->entries) - 1});
  }
  calibrate(study, terms);
  study.read_again();
  Quantity previous{{kind}, FieldRole::prev_log_term};
  Quantity commands{{kind}, FieldRole::entry_command};
  std::map<std::int64_t, std::int64_t> known;  // the term of each index
  std::set<std::int64_t> sampled;
  for (const Seen* const seen : study.sent(kind)) {
    const ReadMessage& one = *seen->message;
    if (known.empty() && one.index <= 0) known[one.index] = 0;
    if (known.contains(one.index) && sampled.insert(one.index).second)
      previous.samples.push_back({seen, known[one.index]});
    for (std::ptrdiff_t i = 0; const ProtocolMessage::Entry& entry : one.entries) {
      known[entry.index] = entry.term;
      if (entry.term != kNoIndex && entry.index != kNoIndex)
        commands.samples.push_back({seen, entry.index ^ (entry.term % 1000) << 40, i});
      ++i;
    }
  }
  calibrate(study, previous);
  find_payload(study, commands);
}

// A node that never stood may pass on the entries that it gets. No field says whose they are then.
void ask_for_relays(Study& study) {
  std::set<std::pair<NodeId, std::int64_t>> stood;
  std::set<std::tuple<NodeId, std::int64_t, std::int64_t, std::int64_t>> received;
  std::size_t copies = 0;
  std::size_t others = 0;
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (one.kind == MessageKind::vote) stood.insert({one.from, one.term});
    if (one.kind != MessageKind::append || one.entries.empty()) continue;
    if (is_arrival) {
      received.insert({one.to, one.term, one.index, end_of(one)});
    } else if (!stood.contains({one.from, one.term})) {
      ++(received.contains({one.from, one.term, one.index, end_of(one)}) ? copies : others);
    }
  }
  if (copies > 3 * others && study.is_open(MessageKind::append, FieldRole::term)) {
    const FieldPath& term = *study.path_of(MessageKind::append, FieldRole::term);
    study.leave_open({line_for_field(MessageKind::append, FieldRole::term, {{term}}),
                      {.skipped = {std::string(rule::kTwoLeaders.name)}}});
  }
}

void ask_for_positions(Study& study) {
  ask_for_commit(study);
  ask_for_match(study);
  for (const FieldRole role : {FieldRole::last_log_index, FieldRole::last_log_term}) {
    study.read_again();
    for (const MessageKind kind : {MessageKind::pre_vote, MessageKind::vote})
      calibrate(study, ends_of_candidates(study, kind, role));
  }
}

}  // namespace faultline::messages
