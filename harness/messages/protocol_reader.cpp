#include "harness/messages/protocol_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/mapping_lines.hpp"
#include "harness/messages/wire/fields_text.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxKindsSeen = 60;
constexpr std::size_t kMaxGroups = 10'000;

std::string described(const WireMessage& wire, const SentMessage& message) {
  return fmt::format("{} from {} to {}", wire.kind.empty() ? "a message" : wire_name(wire),
                     node_name(message.from), node_name(message.to));
}

// Returns "term, success as ok".
std::string found_text(const FoundPaths& paths) {
  std::vector<std::string> parts;
  for (const auto& [role, path] : paths) {
    const std::string name = path_text(path);
    const bool is_same = plain_name(name) == plain_name(name_of(role));
    parts.push_back(is_same ? name : fmt::format("{} as {}", name, name_of(role)));
  }
  return printable(fmt::format("{}", fmt::join(parts, ", ")));
}

}  // namespace

std::string wire_name(const WireMessage& wire) {
  return wire.is_reply && !wire.kind.empty() ? wire.kind + "-reply" : wire.kind;
}

ProtocolReader::ProtocolReader(const Mapping& mapping)
    : mapping_(mapping), pairs_(mapping), missing_(mapping) {
  const auto note = [this](const MappedFields& fields) {
    for (const auto& [role, field] : fields) {
      if (!field.same_as.empty()) compared_paths_.push_back(field.same_as);
    }
  };
  note(mapping.fields);
  for (const auto& [kind, one] : mapping.kinds) note(one.fields);
}

void ProtocolReader::give_up(std::string problem, Time now) {
  if (now >= problem_since_) return;
  problem_ = std::move(problem);
  problem_since_ = now;
}

void ProtocolReader::note_not_understood(const WireMessage& wire, std::string detail) {
  ++not_understood_;
  KindSeen& seen = unread_[unread_.size() < kMaxKindsSeen ? wire_name(wire) : ""];
  if (seen.count++ == 0) seen.detail = std::move(detail);
}

void ProtocolReader::note_undecoded(const WireMessage& wire, const SentMessage& way,
                                    const OpenRequests& open) {
  if (open.has_snapshot) return;
  if (mapping_.has_other_traffic && !open.has_protocol) {
    ++others_;
    return;
  }
  note_not_understood(wire, wire.problem);
  give_up(fmt::format(
              "{} cannot be decoded: {}{}", described(wire, way), wire.problem,
              open.has_protocol ? "" : "; if it belongs to another protocol, set other_traffic"),
          way.sent);
}

FieldFinder ProtocolReader::finder_for(const WireMessage& wire, const SentMessage& way) {
  return {
      wire.fields,
      {&mapping_, wire.is_protobuf, way.to, compared_paths_.empty() ? nullptr : &said_[way.to]}};
}

std::vector<ProtocolReader::Reading> ProtocolReader::read(const WireMessage& wire,
                                                          const SentMessage& way,
                                                          OpenRequests& open) {
  const bool is_foreign = !wire.kind.empty() && !wire.kind.starts_with(mapping_.prefix);
  if (is_foreign || !wire.problem.empty()) {
    if (is_foreign) ++others_;
    if (!is_foreign) note_undecoded(wire, way, open);
    return {{.message = std::make_shared<ReadMessage>(ReadMessage{way}), .is_mapped = true}};
  }
  FieldFinder finder = finder_for(wire, way);
  // The fields of a mapped batch say nothing of a kind, even if they have the same numbers.
  KindGuess guess = mapping_.batch.empty() ? guess_kind(mapping_, wire, finder) : KindGuess();
  std::vector<Reading> all;
  for (WireMessage& one : messages_in_batch(mapping_, wire, guess, finder)) {
    const auto item = std::make_shared<const WireMessage>(std::move(one));
    FieldFinder inner = finder_for(*item, way);
    all.push_back(read_one(*item, way, guess_kind(mapping_, *item, inner), inner, open));
    all.back().item = item;
  }
  if (!all.empty()) return all;
  if (!mapping_.batch.empty()) {
    guess = wire.is_protobuf ? KindGuess{.is_named = true, .is_mapped = true}
                             : guess_kind(mapping_, wire, finder);
  }
  all.push_back(read_one(wire, way, std::move(guess), finder, open));
  return all;
}

ProtocolReader::Reading ProtocolReader::read_one(const WireMessage& wire, const SentMessage& way,
                                                 KindGuess guess, FieldFinder& finder,
                                                 OpenRequests& open) {
  const auto message = std::make_shared<ReadMessage>(ReadMessage{way});
  const bool is_request = guess.kind != MessageKind::other && !is_reply(guess.kind);
  if (guess.kind != MessageKind::other) finder.turn_to(guess.kind);
  const bool may_be_reply = is_reply(guess.kind) || !guess.is_named || wire.is_reply;
  if (may_be_reply && !is_request && !is_receipt(mapping_, wire)) {
    const ReadPtr request = pairs_.request_for(wire, guess, finder, *message, open);
    message->request = request;
    if (request) message->group = request->group;
  }
  // Gossip may have the same names on the wire as the protocol, and so may a snapshot's records.
  const bool may_be_foreign = (mapping_.has_other_traffic && !open.has_protocol) ||
                              (open.has_snapshot && !wire.is_reply && !is_reply(guess.kind));
  const bool is_foreign = may_be_foreign && !message->request && !mapping_.is_neutral() &&
                          !finder.has(round_role(mapping_.protocol));
  if (wire.is_failure || (wire.fields.empty() && !wire.is_protobuf) || is_foreign) guess = {};
  message->kind = message->request ? reply_to(message->request->kind) : guess.kind;
  if (message->kind != MessageKind::other)
    guess.problem = read_kind(wire, guess, finder, message, open);
  if (!guess.problem.empty()) {
    note_not_understood(wire, guess.problem + ": " + fields_text(wire.fields, 200));
    give_up(fmt::format("{} is not understood: {}", described(wire, way), guess.problem), way.sent);
    *message = {way};
  } else if (message->kind == MessageKind::other) {
    note_other(wire, guess, finder);
    const auto label = std::ranges::find_if(
        mapping_.labels, [&](const auto& one) { return fits(one.second, wire, finder); });
    if (label != mapping_.labels.end()) return {message, label->first, nullptr, true};
  }
  return {.message = message, .is_mapped = guess.is_mapped};
}

// Returns why the message is not understood, or an empty text.
std::string ProtocolReader::read_kind(const WireMessage& wire, const KindGuess& guess,
                                      FieldFinder& finder, const ReadPtr& message,
                                      OpenRequests& open) {
  finder.turn_to(message->kind);
  const MessageKind kind = message->kind = corrected_kind(mapping_, message->kind, finder);
  if (kind == MessageKind::other) return "";
  KindSeen& seen = kinds_[{kind, kinds_.size() < 2 * kMaxKindsSeen ? wire_name(wire) : ""}];
  finder.turn_to(kind, &seen.paths);
  if (!message->request) message->group = printable(finder.text(FieldRole::group));
  const MappedField* const group = finder.mapped(FieldRole::group);
  if (group != nullptr && !group->at.empty() && message->group.empty() && !message->request)
    return "it names no group";
  if (!groups_.contains(message->group)) {
    if (groups_.size() == kMaxGroups)
      return fmt::format("there are more than {} groups", kMaxGroups);
    groups_.insert(message->group);
  }
  FieldsRead read = read_fields(mapping_, guess, finder, *message);
  if (!read.problem.empty()) return std::move(read.problem);
  if (seen.count++ == 0 || (is_reply(kind) && !message->is_ok && seen.count < 4))
    seen.detail = fields_text(wire.fields, 100);
  is_unsure_ |= read.is_unsure;
  missing_.see(*message, read, wire.fields);
  open.has_protocol = true;
  if (kind == MessageKind::append_reply && !message->is_ok && !message->request &&
      finder.has(FieldRole::refused_index))
    message->request = pairs_.refused_request(*message, finder.number(FieldRole::refused_index));
  if (kind == MessageKind::chosen || is_reply(kind)) return "";
  pairs_.note_request(wire, finder, message, open);
  for (const FieldPath& path : compared_paths_) {
    if (const Json* const value = finder.at(path))
      said_[message->from][path] = compared_text(value);
  }
  return "";
}

void ProtocolReader::note_other(const WireMessage& wire, const KindGuess& guess,
                                FieldFinder& finder) {
  ++others_;
  is_unsure_ |= !guess.is_mapped && !wire.is_protobuf && finder.has(round_role(mapping_.protocol));
  if (kinds_.size() >= kMaxKindsSeen) return;
  KindSeen& seen = kinds_[{MessageKind::other, wire_name(wire)}];
  if (seen.count++ == 0) seen.detail = fields_text(wire.fields, 100);
}

// Two names for one kind may be a vote and a pre-vote, or an answer and a receipt.
bool ProtocolReader::is_unsure() const {
  const auto have_same_kind = [](const auto& one, const auto& next) {
    return one.first.first == next.first.first && one.first.first != MessageKind::other;
  };
  return is_unsure_ || missing_.has_open_field() ||
         std::ranges::adjacent_find(kinds_, have_same_kind) != kinds_.end();
}

void ProtocolReader::complete(MessageTally& tally) const {
  tally.others = others_;
  tally.not_understood = not_understood_;
  tally.skipped = mapping_.skipped;
  tally.wiping_faults = mapping_.wiping_faults;
  for (const auto& [names, seen] : kinds_) {
    if (seen.count == 0) continue;
    std::string detail = found_text(seen.paths);
    // A sample of a reply helps the user to find the flag that says yes.
    if (names.first == MessageKind::other || (is_reply(names.first) && !tally.problem.empty()))
      detail += (detail.empty() ? "" : ", in ") + seen.detail;
    tally.kinds.push_back({std::string(name_of(names.first)), names.second, seen.count, detail});
  }
  for (const auto& [name, seen] : unread_)
    tally.kinds.push_back({"not understood", name, seen.count, seen.detail});
  // These problems are mostly the cause of the check's own, but the earliest time counts.
  MessageTally own{.problem = problem_, .problem_since = problem_since_};
  missing_.complete(own);
  tally.gaps.insert(tally.gaps.end(), own.gaps.begin(), own.gaps.end());
  if (own.problem_since != kNever || tally.problem.empty()) tally.problem = own.problem;
  tally.problem_since = std::min(tally.problem_since, own.problem_since);
}

}  // namespace faultline::messages
