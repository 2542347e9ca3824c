// The questions about the ballots, slots and values of Paxos.
#include <set>

#include "harness/messages/study/calibration.hpp"
#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

constexpr std::array kKindsOfPaxos{MessageKind::heartbeat, MessageKind::prepare,
                                   MessageKind::prepare_reply, MessageKind::accept,
                                   MessageKind::accept_reply};

// Returns the lines that read every ballot as `make` says, for the place where it was found.
Mapping lines_for_ballots(const Study& study,
                          const std::function<MappedField(const FieldPath&)>& make) {
  Mapping lines;
  for (const FieldRole role :
       {FieldRole::ballot, FieldRole::accepted_ballot, FieldRole::entry_term}) {
    for (const MessageKind kind : kKindsOfPaxos) {
      const FieldPath* const path = study.path_of(kind, role);
      if (path == nullptr || !study.is_open(kind, role)) continue;
      const MappedField field = make(*path);
      if (lines.fields.try_emplace(role, field).first->second != field)
        lines.kinds[kind].fields[role] = field;
    }
  }
  return lines;
}

FieldPath joined(FieldPath path, const std::string& part) {
  path.push_back(part);
  return path;
}

// The proposer's part has one value for each node, and the round rises when a node tries again.
// Returns how many prepares contradict that.
std::size_t contradictions(Study& study, const FieldPath& round, const FieldPath& proposer) {
  std::map<NodeId, std::string> ids;
  std::map<std::string, NodeId> owners;
  std::size_t count = 0;
  std::int64_t highest = ProtocolMessage::kUnknown;
  for (const Seen* const seen : thinned(study.sent(MessageKind::prepare), 1000)) {
    FieldFinder& finder = study.finder(*seen);
    const std::string id = compared_text(finder.at(proposer));
    const std::int64_t number = number_in(finder.at(round));
    const bool is_own = ids.try_emplace((*seen)->from, id).first->second == id &&
                        owners.try_emplace(id, (*seen)->from).first->second == (*seen)->from;
    count += !is_own || number == ProtocolMessage::kUnknown ? 2 : number < highest ? 1 : 0;
    highest = std::max(highest, number);
  }
  return count;
}

void ask_for_order(Study& study, const FieldPath& ballot, const std::array<std::string, 2>& parts) {
  std::array<Mapping, 2> lines;
  std::array<std::size_t, 2> against{};
  std::size_t current = 0;
  const Seen& first = *study.sent(MessageKind::prepare).front();
  for (const std::size_t i : {0U, 1U}) {
    const auto make = [&](const FieldPath& path) {
      return MappedField{.at = {joined(path, parts.at(i))}, .then = joined(path, parts.at(1 - i))};
    };
    lines.at(i) = lines_for_ballots(study, make);
    against.at(i) = contradictions(study, make(ballot).at.front(), make(ballot).then);
    const bool is_current = std::ranges::all_of(study.sent(first->kind), [&](const Seen* seen) {
      return study.fresh_finder(*seen).number(make(ballot)) == (*seen)->term;
    });
    if (is_current) current = i;
  }
  if (against[0] == against[1]) return study.leave_open({lines.at(current), lines.at(1 - current)});
  study.adopt(lines.at(against[0] < against[1] ? 0 : 1));
}

// A field that names the proposer may break ties. That is sure if acceptors store it with a value.
void ask_for_tie_breaker(Study& study, const FieldPath& ballot) {
  FieldFinder& first = study.finder(*study.sent(MessageKind::prepare).front());
  for (const FieldPath& path : study.free_paths(MessageKind::prepare, FieldRole::group, {&first})) {
    const auto is_in_all = [&](MessageKind kind, bool is_of_sender) {
      return std::ranges::all_of(thinned(study.sent(kind)), [&](const Seen* seen) {
        const Seen* const source = is_of_sender ? seen : seen->cause;
        const Json* const own = study.finder(*seen).at(path);
        return source == nullptr || (*seen)->request ||
               (own != nullptr &&
                compared_text(own) == compared_text(study.finder(*source).at(path)));
      });
    };
    if (!is_in_all(MessageKind::accept, true) ||
        node_number_in(first.at(path)) == ProtocolMessage::kUnknown ||
        contradictions(study, ballot, path) >= study.sent(MessageKind::prepare).size())
      continue;
    Mapping lines = lines_for_ballots(
        study, [&](const FieldPath& own) { return MappedField{.at = {own}, .then = path}; });
    if (lines.fields.contains(FieldRole::entry_term))
      lines.fields[FieldRole::entry_term].then = {path.back()};
    const bool is_stored =
        std::ranges::any_of(study.sent(MessageKind::prepare_reply), [&](auto* one) {
          FieldFinder& finder = study.finder(*one);
          const auto items = finder.items(FieldRole::accepted);
          return !items.empty() && finder.inside(*items.front().value).at({path.back()}) != nullptr;
        });
    // Without such a field, two nodes never have the same ballot.
    std::map<std::int64_t, NodeId> owners;
    const bool is_shared = std::ranges::any_of(study.sent(MessageKind::prepare), [&](auto* one) {
      return owners.try_emplace((*one)->term, (*one)->from).first->second != (*one)->from;
    });
    if (is_stored && is_in_all(MessageKind::accept_reply, false)) return study.adopt(lines);
    if (!is_shared) continue;
    study.leave_open(
        {lines_for_ballots(study, [](const FieldPath& own) { return MappedField{{own}}; }), lines});
  }
}

struct Proposal {
  std::int64_t slot;
  std::int64_t ballot;
};

// An item of a promise shows by its value which proposal it reports.
Quantity reports_in(Study& study, FieldRole role) {
  const MessageKind kind = MessageKind::prepare_reply;
  Quantity quantity{{kind}, role};
  if (role != FieldRole::entry_index)
    quantity.form = role == FieldRole::entry_term ? Quantity::Form::ballot : Quantity::Form::digest;
  std::map<std::pair<NodeId, std::uint64_t>, Proposal> received;  // by node and digest
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    for (const ProtocolMessage::Entry& entry : one.entries) {
      if (one.kind == MessageKind::accept && entry.digest > 1)
        received[{is_arrival ? one.to : one.from, entry.digest}] = {entry.index, one.term};
    }
    if (one.kind != kind || is_arrival || quantity.samples.size() > 200) continue;
    FieldFinder& finder = study.finder(*seen);
    for (std::ptrdiff_t i = -1; const auto& item : finder.items(FieldRole::accepted)) {
      FieldFinder inner = finder.inside(*item.value);
      ++i;
      for (const FieldPath& path : inner.paths()) {
        const std::uint64_t digest = inner.digest(inner.at(path)) | 1U;
        const auto known = received.find({one.from, digest});
        if (known == received.end()) continue;
        const auto& [slot, ballot] = known->second;
        const auto value = static_cast<std::int64_t>(digest);
        quantity.samples.push_back({seen,
                                    role == FieldRole::entry_index  ? slot
                                    : role == FieldRole::entry_term ? ballot
                                                                    : value,
                                    i});
        break;
      }
    }
  }
  return quantity;
}

// A promise may leave out the slots up to a number, by which it says that those are chosen.
Quantity ends_of_promises(const Study& study) {
  Quantity end{{MessageKind::prepare_reply}, FieldRole::commit};
  for (const Seen* const seen : study.sent(MessageKind::prepare_reply)) {
    const ReadMessage& one = *seen->message;
    if (!one.is_ok || seen->cause == nullptr || (*seen->cause)->index == ProtocolMessage::kUnknown)
      continue;
    end.samples.push_back(
        {seen, one.entries.empty() ? (*seen->cause)->index : one.entries.front().index});
  }
  return end;
}

// If hardly any announced or reported value is one that was proposed, it may have another form.
void doubt_form(Study& study, MessageKind kind, FieldRole role) {
  const FieldPath* const path = study.path_of(kind, role);
  if (path == nullptr || !study.is_open(kind, role)) return;
  std::set<std::uint64_t> proposed;
  for (const Seen* const seen : study.sent(MessageKind::accept)) {
    for (const ProtocolMessage::Entry& entry : (*seen)->entries) proposed.insert(entry.digest);
  }
  std::array<std::size_t, 2> counts{};
  for (const Seen* const seen : study.sent(kind)) {
    for (const auto& entry : (*seen)->entries) ++counts.at(proposed.count(entry.digest));
  }
  if (counts[0] > counts[1])
    study.leave_open({line_for_field(kind, role, {{*path}}), line_for_field(kind, role, {})});
}

}  // namespace

// An acceptor may tell all learners what it has accepted, before anybody has counted.
void ask_for_decisions(Study& study) {
  std::map<std::pair<NodeId, std::int64_t>, bool> is_fresh;  // by node and slot
  std::set<std::pair<NodeId, std::int64_t>> proposed;
  std::map<std::string, std::array<std::size_t, 2>> counts;  // those that are fresh come second
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (one.entries.empty() || one.kind == MessageKind::prepare_reply) continue;
    const std::pair key(is_arrival ? one.to : one.from, one.entries.front().index);
    if (is_arrival) is_fresh[key] = one.kind == MessageKind::accept;
    if (!is_arrival && one.kind == MessageKind::accept) proposed.insert(key);
    if (is_arrival || one.kind != MessageKind::chosen || seen->wire->kind.empty()) continue;
    auto& count = counts[seen->wire->kind];
    if (!proposed.contains(key) && !seen->is_mapped) ++count.at(is_fresh[key] ? 1 : 0);
  }
  for (const auto& [name, count] : counts) {
    if (4 * count[1] <= count[0]) continue;
    const Mapping line = line_for_kind(MessageKind::accept_reply, name);
    // If no other message announces a decision, then a server may wrongly take this one for it.
    if (counts.size() > 1 && count[1] > count[0]) {
      study.adopt(line);
    } else {
      study.leave_open({line_for_kind(MessageKind::chosen, name), line});
    }
  }
}

void ask_for_ballots(Study& study) {
  const MessageKind kind = MessageKind::prepare;
  const FieldPath* const path = study.path_of(kind, FieldRole::ballot);
  if (path == nullptr || !study.is_open(kind, FieldRole::ballot) || study.sent(kind).empty())
    return;
  std::vector<std::string> parts;
  for (const FieldPath& inner : study.finder(*study.sent(kind).front()).paths()) {
    if (inner == joined(*path, inner.back())) parts.push_back(inner.back());
  }
  if (parts.size() == 2) return ask_for_order(study, *path, {parts[0], parts[1]});
  ask_for_tie_breaker(study, *path);
}

// A prepare covers all later slots if most proposals have no prepare of their own. Its leader then
// mostly begins to propose at its first slot.
void ask_for_slots(Study& study) {
  const MessageKind kind = MessageKind::prepare;
  std::map<std::pair<NodeId, std::int64_t>, const Seen*> latest;  // by node and ballot
  std::set<std::tuple<NodeId, std::int64_t, std::int64_t>> prepared;
  std::array<std::set<std::tuple<NodeId, std::int64_t, std::int64_t>>, 2> proposals;
  Quantity first{{kind}, FieldRole::first_slot, {}, {0, 1}, Quantity::Form::number, true};
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (!is_arrival && one.kind == kind) {
      latest[{one.from, one.term}] = seen;
      prepared.insert({one.from, one.term, one.index});
    }
    if (is_arrival || one.kind != MessageKind::accept || one.entries.empty()) continue;
    const std::tuple key(one.from, one.term, one.entries.front().index);
    proposals.at(prepared.count(key)).insert(key);
    if (const auto own = latest.extract({one.from, one.term}))
      first.samples.push_back({own.mapped(), std::get<2>(key)});
  }
  const FieldPath* const slot = study.path_of(kind, FieldRole::slot);
  if (slot == nullptr || study.mapping().field(kind, FieldRole::first_slot) != nullptr)
    return calibrate(study, first);
  if (!study.is_open(kind, FieldRole::slot) || !study.is_open(kind, FieldRole::first_slot)) return;
  const Mapping line = line_for_field(kind, FieldRole::first_slot, {{*slot}});
  const bool has_several = std::ranges::any_of(study.sent(reply_to(kind)), [](const Seen* promise) {
    return (*promise)->entries.size() > 1;
  });
  if (has_several || proposals[0].size() > proposals[1].size()) {
    study.adopt(line);
    study.read_again();
    return ask_for_slots(study);
  }
  if (!proposals[0].empty())
    study.leave_open({line_for_field(kind, FieldRole::slot, {{*slot}}), line});
}

void ask_for_values(Study& study) {
  using enum MessageKind;
  Quantity proposed{{accept}, FieldRole::value};
  for (const Seen* const seen : study.sent(accept)) {
    if ((*seen)->entries.size() == 1 && study.path_of(accept, FieldRole::entries) == nullptr)
      proposed.samples.push_back(
          {seen, (*seen)->entries.front().index ^ ((*seen)->term % 999'983) << 40});
  }
  if (study.path_of(accept, FieldRole::values) == nullptr) find_payload(study, proposed);
  study.read_again();
  Quantity announced{.kinds = {chosen}, .role = FieldRole::value, .form = Quantity::Form::digest};
  std::map<std::int64_t, std::uint64_t> latest;  // by slot
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_arrival || one.entries.size() != 1) continue;
    const ProtocolMessage::Entry& entry = one.entries.front();
    if (one.kind == accept && entry.digest > 1) latest[entry.index] = entry.digest;
    if (one.kind == chosen && latest.contains(entry.index))
      announced.samples.push_back({seen, static_cast<std::int64_t>(latest[entry.index])});
  }
  if (study.path_of(chosen, FieldRole::entries) == nullptr) calibrate(study, announced);
  for (const FieldRole role :
       {FieldRole::entry_command, FieldRole::entry_index, FieldRole::entry_term}) {
    study.read_again();
    if (study.path_of(prepare_reply, role) == nullptr) calibrate(study, reports_in(study, role));
  }
  study.read_again();
  doubt_near_numbers(study, ends_of_promises(study));
  doubt_form(study, chosen, FieldRole::value);
  doubt_form(study, prepare_reply, FieldRole::entry_command);
  doubt_form(study, prepare_reply, FieldRole::accepted_value);
}

}  // namespace faultline::messages
