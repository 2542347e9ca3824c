#include "harness/messages/study/study.hpp"

#include <set>

namespace faultline::messages {
namespace {

bool is_role_of_items(FieldRole role) {
  return role >= FieldRole::entry_term;
}

}  // namespace

MessageKind family_of(MessageKind kind) {
  if (kind >= MessageKind::chosen) return kind;
  if (kind <= MessageKind::vote_reply) return MessageKind::vote;
  return kind < MessageKind::prepare ? MessageKind::append : request_of(kind);
}

Study::Study(Transcript& transcript, const Mapping& given, const MakeCheck& make_check)
    : transcript_(transcript), given_(given), make_check_(make_check), mapping_(given) {
  read_again();
}

void Study::read_again() {
  if (!std::exchange(is_outdated_, false)) return;
  finder_of_.clear();
  finders_.clear();
  replay_ = transcript_.replay(mapping_, make_check_);
  keep_busiest_group();
  find_causes();
  sent_.clear();
  for (const auto& [seen, is_arrival] : replay_.steps) {
    if (!is_arrival) sent_[(*seen)->kind].push_back(seen);
  }
}

void Study::keep_busiest_group() {
  std::map<std::string, std::size_t> counts;
  for (const Seen& seen : replay_.seen)
    counts[seen->group] += seen->kind != MessageKind::other ? 1 : 0;
  if (counts.size() < 2) return;
  const std::string group =
      std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; })->first;
  std::erase_if(replay_.steps,
                [&](const Replay::Step& step) { return (*step.seen)->group != group; });
}

void Study::find_causes() {
  struct Open {
    const Seen* latest = nullptr;
    int count = 0;
  };
  std::map<std::tuple<NodeId, NodeId, MessageKind>, Open> open;  // by receiver, sender and family
  std::map<std::pair<NodeId, NodeId>, const Seen*> unanswered;
  std::map<const SentMessage*, const Seen*> requests;
  for (const auto& [seen, is_arrival] : replay_.steps) {
    const ReadMessage& message = *seen->message;
    const bool is_request = message.kind < MessageKind::chosen && !is_reply(message.kind);
    if (is_arrival) {
      if (!is_request) continue;
      Open& one = open[{message.to, message.from, family_of(message.kind)}];
      one = {seen, one.count + 1};
      unanswered[{message.to, message.from}] = seen;
      continue;
    }
    if (is_request) requests[&message] = seen;
    seen->cause = std::exchange(unanswered[{message.from, message.to}], nullptr);
    if (!is_reply(message.kind)) continue;
    Open& one = open[{message.from, message.to, family_of(message.kind)}];
    seen->cause = message.request ? requests[message.request.get()] : one.latest;
    seen->has_sole_cause = std::exchange(one.count, 0) == 1 || message.request;
  }
}

const std::vector<const Seen*>& Study::sent(MessageKind kind) const {
  static const std::vector<const Seen*> kNone;
  const auto found = sent_.find(kind);
  return found == sent_.end() ? kNone : found->second;
}

const FieldPath* Study::path_of(MessageKind kind, FieldRole role) const {
  for (const auto& [names, seen] : replay_.kinds) {
    if (names.first == kind && seen.paths.contains(role)) return &seen.paths.at(role);
  }
  return nullptr;
}

FieldFinder Study::fresh_finder(const Seen& seen) const {
  FieldFinder finder(seen.wire->fields, {&mapping_, seen.wire->is_protobuf, seen->to});
  finder.open_payloads(round_role(mapping_.protocol));
  finder.turn_to(seen->kind);
  return finder;
}

FieldFinder& Study::finder(const Seen& seen) {
  FieldFinder*& known = finder_of_[&seen];
  if (known == nullptr) known = &finders_.emplace_back(fresh_finder(seen));
  return *known;
}

FieldFinder& Study::finder(FieldFinder& outer, const FieldFinder::Item& item) {
  FieldFinder& inner = finders_.emplace_back(outer.inside(*item.value));
  inner.open_payloads(FieldRole::entry_term);
  return inner;
}

std::vector<FieldPath> Study::free_paths(MessageKind kind, FieldRole wanted,
                                         const std::vector<FieldFinder*>& finders) const {
  constexpr std::size_t kMaxPaths = 100;
  std::vector<FieldPath> taken;
  for (std::size_t i = 0; i < kFieldRoles; ++i) {
    const auto role = static_cast<FieldRole>(i);
    const FieldPath* const path = path_of(kind, role);
    if (role == wanted || is_role_of_items(role) != is_role_of_items(wanted)) continue;
    if (path != nullptr) taken.push_back(*path);
    const MappedField* const mapped = mapping_.field(kind, role);
    if (mapped != nullptr && !mapped->then.empty()) taken.push_back(mapped->then);
  }
  std::vector<FieldPath> paths;
  for (FieldFinder* const finder : finders) {
    for (FieldPath& path : finder->paths()) {
      const auto overlaps = [&](const FieldPath& other) {
        const auto [mine, theirs] = std::ranges::mismatch(path, other);
        return mine == path.end() || theirs == other.end();
      };
      if (paths.size() < kMaxPaths && std::ranges::count(paths, path) == 0 &&
          std::ranges::none_of(taken, overlaps))
        paths.push_back(std::move(path));
    }
  }
  return paths;
}

// A flag may differ between two nodes by chance. So with one sample of each node, the values must
// have a constant offset from the numbers of the nodes.
bool Study::names_node(const FieldPath& path, bool is_of_sender) {
  constexpr std::size_t kMaxOfKind = 40;
  std::map<NodeId, std::string> ids;
  std::set<std::string> all;
  std::set<std::int64_t> offsets;
  std::size_t samples = 0;
  for (const auto& [kind, of_kind] : sent_) {
    for (const Seen* const seen : thinned(of_kind, kind == MessageKind::other ? 0 : kMaxOfKind)) {
      const Json* const value = finder(*seen).at(path);
      if (value == nullptr) continue;
      const std::string text = compared_text(value);
      const NodeId node = is_of_sender ? (*seen)->from : (*seen)->to;
      if (value->is_boolean() || ids.try_emplace(node, text).first->second != text) return false;
      all.insert(text);
      offsets.insert(node_number_in(value) - node);
      ++samples;
    }
  }
  return all.size() == ids.size() && (offsets.size() == 1 || samples > ids.size());
}

void Study::adopt(const Mapping& lines, bool is_sure) {
  add_lines(lines, mapping_);
  if (is_sure) add_lines(lines, sure_);
  learnt_.push_back(lines_text(lines));
  is_outdated_ = true;
}

void Study::leave_open(Alternative alternative) {
  alternatives_.push_back(std::move(alternative));
}

}  // namespace faultline::messages
