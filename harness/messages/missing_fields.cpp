#include "harness/messages/missing_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "harness/core/protocol/rules.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/mapping_lines.hpp"
#include "harness/messages/wire/fields_text.hpp"

namespace faultline::messages {

struct MissingFields::Need {
  enum Weight : std::uint8_t {
    optional,   // The rules are named as not judged.
    necessary,  // The verdict is unknown, too, unless the mapping says that there is no such field.
    basic       // No later message can be judged.
  };

  MessageKind kind = MessageKind::other;
  FieldRole role = FieldRole::term;
  Weight weight = optional;
  const char* rules = nullptr;  // It is null for all rules.
  bool suffices_once = false;   // Some messages may lack it, as an entry may have no command.
  MessageKind stand_in = MessageKind::other;  // This kind may have the field instead.
};

namespace {

std::span<const MissingFields::Need> all_needs() {
  using enum MessageKind;
  using Role = FieldRole;
  using enum MissingFields::Need::Weight;
  constexpr const char* kOfPosition = "stale-vote forgotten-entry";
  constexpr const char* kOfPrevious = "denied-entry false-ack log-matching";
  constexpr const char* kOfAcks = "stale-vote forgotten-entry denied-entry false-ack early-commit";
  constexpr const char* kOfEntries =
      "stale-vote forgotten-entry denied-entry false-ack log-matching leader-rewrites "
      "commit-replaced";
  constexpr const char* kOfCommit = "early-commit commit-replaced";
  constexpr const char* kOfValues = "two-values wrong-value commit-replaced";
  static constexpr std::array<MissingFields::Need, 36> kNeeds{{
      {vote, Role::last_log_index, necessary, kOfPosition},
      {vote, Role::last_log_term, necessary, kOfPosition},
      {vote_reply, Role::ok, basic, nullptr},
      {vote_reply, Role::term, optional, "two-votes stale-vote old-term no-majority"},
      {append, Role::entries, basic, nullptr},
      {append, Role::term, optional, kOfEntries},
      {append, Role::prev_log_index, necessary, kOfPrevious},
      {append, Role::entry_index, basic, nullptr},
      {append, Role::entry_term, basic, nullptr},
      {append, Role::prev_log_term, necessary, kOfPrevious},
      {append, Role::entry_command, necessary, "log-matching", true},
      {append, Role::commit, optional, "false-ack early-commit commit-replaced", true, heartbeat},
      {append_reply, Role::ok, basic, nullptr},
      {append_reply, Role::term, optional,
       "stale-vote old-term forgotten-entry denied-entry false-ack"},
      {append_reply, Role::match_index, optional, kOfAcks},
      {append_reply, Role::refused_index, optional, "denied-entry"},
      {snapshot, Role::last_included_index, optional, "false-ack"},
      {prepare, Role::first_slot, optional, "forgotten-value"},
      {prepare_reply, Role::ok, basic, nullptr},
      {prepare_reply, Role::accepted, optional, "forgotten-value wrong-value"},
      {prepare_reply, Role::entry_index, basic, nullptr},
      {prepare_reply, Role::entry_term, basic, nullptr},
      {prepare_reply, Role::entry_command, necessary, "wrong-value", true},
      {prepare_reply, Role::accepted_value, necessary, "wrong-value", true},
      {accept, Role::slot, basic, nullptr},
      {accept, Role::entry_index, basic, nullptr},
      {accept, Role::value, necessary, kOfValues, true},
      {accept, Role::entry_command, necessary, kOfValues, true},
      {accept, Role::commit, optional, kOfCommit, true, chosen},
      {accept_reply, Role::ok, basic, nullptr},
      {accept_reply, Role::slot, optional, "forgotten-value"},
      {accept_reply, Role::entry_index, optional, "forgotten-value"},
      {chosen, Role::entry_index, necessary, kOfCommit},
      {chosen, Role::slot, optional, kOfCommit},
      {chosen, Role::value, optional, "commit-replaced", true},
      {chosen, Role::entry_command, optional, "commit-replaced", true},
  }};
  return kNeeds;
}

std::vector<std::string> rules_of(const MissingFields::Need& need, const Mapping& mapping) {
  std::vector<std::string> rules;
  std::istringstream words(need.rules == nullptr ? "" : need.rules);
  for (std::string word; words >> word;) {
    if (std::ranges::count(mapping.skipped, word) == 0) rules.push_back(word);
  }
  return rules;
}

}  // namespace

void MissingFields::see(const SentMessage& message, const FieldsRead& read, const Json& fields) {
  constexpr std::size_t kMaxSample = 160;
  for (std::size_t i = 0; i < kFieldRoles; ++i) {
    if (!read.wanted.test(i)) continue;
    Count& count = counts_[{message.kind, static_cast<FieldRole>(i)}];
    ++count.wanted;
    if (!read.lacking.test(i)) continue;
    count.follows_entries |= has_entries_ || !message.entries.empty();
    const auto before = std::exchange(count.spare, {message.from, read.spare_number});
    count.may_hide |= before.first == message.from && before.second != read.spare_number;
    if (count.lacking++ > 0) continue;
    count.first = message.sent;
    count.sample = fields_text(fields, kMaxSample);
  }
  has_entries_ |= !message.entries.empty();
}

MissingFields::Count MissingFields::count_of(const Need& need) const {
  const auto found = counts_.find({need.kind, need.role});
  return found == counts_.end() ? Count() : found->second;
}

bool MissingFields::is_lacking(const Need& need, const Count& count) const {
  if (count.lacking == 0) return false;
  const Count other = count_of({need.stand_in, need.role, need.weight, nullptr});
  const bool may_hide = count.may_hide && mapping_.field(need.kind, need.role) == nullptr;
  return !need.suffices_once ||
         (count.lacking == count.wanted && (other.lacking == other.wanted || may_hide));
}

bool MissingFields::has_open_field() const {
  return std::ranges::any_of(all_needs(), [this](const Need& need) {
    return need.role != FieldRole::refused_index && is_lacking(need, count_of(need));
  });
}

void MissingFields::complete(MessageTally& tally) const {
  for (const Need& need : all_needs()) {
    const Count count = count_of(need);
    if (!is_lacking(need, count)) continue;
    const MappedField* const mapped = mapping_.field(need.kind, need.role);
    const bool is_misnamed = mapped != nullptr && !mapped->at.empty() &&
                             count.lacking == count.wanted && !mapping_.is_library;
    std::string why = fmt::format("{} of {} {} messages lack {}", count.lacking, count.wanted,
                                  name_of(need.kind), name_of(need.role));
    if (need.kind == MessageKind::append && need.role == FieldRole::term) {
      why += " above 0";
    } else if (is_misnamed)
      why += ", which the mapping seeks in " + path_text(mapped->at.front());
    std::vector<std::string> rules = rules_of(need, mapping_);
    const bool is_waived = (mapped != nullptr && mapped->at.empty()) || rules.empty();
    if (need.weight == Need::basic && count.first < tally.problem_since) {
      tally.problem = fmt::format("{}, such as {}", why, count.sample);
      tally.problem_since = count.first;
    } else if (tally.problem.empty() && !is_waived &&
               (is_misnamed || (need.weight == Need::necessary &&
                                (count.follows_entries || mapping_.is_on_trial)))) {
      tally.problem = fmt::format("{}, such as {}", why, count.sample);
    }
    if (!rules.empty()) tally.gaps.push_back({std::move(rules), std::move(why), count.sample});
  }
}

}  // namespace faultline::messages
