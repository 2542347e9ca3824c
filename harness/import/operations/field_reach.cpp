// Decides what an unused field may mean, by the operations that have it and by its values; see
// unused_fields.hpp.
#include <algorithm>
#include <bit>
#include <iterator>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/operations/unused_fields.hpp"

namespace faultline::formats {

// Returns whether the values show that the field describes the test or the record, and not the
// operation: every operation has it, and it is a time stamp, an id, or the same for each key.
bool UnusedFields::is_label(const Usage& usage) const {
  constexpr double kSecondsSince1970 = 1e9;
  if ((usage.calls != calls_ || calls_ == 0) && usage.ends != ends_) return false;
  if (usage.meaning == Meaning::remark) return usage.is_uniform && !usage.has_trouble;
  // A number on every acquire may be its lease, but a read has no use for such an argument.
  const bool may_be_mode = usage.has_texts && usage.has_words && std::has_single_bit(functions_);
  if ((!usage.are_labels || may_be_mode) && !has_reads_) return false;
  // A field named like a condition is a label only if it looks like "version":"1.2".
  if (usage.meaning == Meaning::condition)
    return usage.are_labels && !usage.are_numbers && usage.sample.size() == 1 && !usage.has_words &&
           has_reads_;
  return usage.is_uniform || usage.has_dates ||
         (usage.are_numbers && usage.ascends && usage.last > kSecondsSince1970) ||
         (!usage.repeats && !usage.has_words && !usage.are_codes);
}

// Returns whether each function has the field always or never. A store reports a version for every
// change, but only some changes may have a condition.
bool UnusedFields::is_whole(const Usage& usage) const {
  if (usage.ends == 0) return usage.calls == calls_;
  return std::ranges::equal(usage.successes, by_function_, [](std::size_t some, const Function& f) {
    return some == 0 || some == f.lines.size() || (f.traits & kOnlyReturns) != 0;
  });
}

bool UnusedFields::is_harmless(const Usage& usage) const {
  if (usage.sightings.empty() || usage.has_parts) return true;
  if (usage.meaning == Meaning::moment) return usage.functions == functions_;
  if (is_label(usage) || (usage.meaning == Meaning::id && !usage.repeats)) return true;
  if (usage.meaning == Meaning::span && !usage.is_of_changes) return true;
  if (!is_whole(usage) || usage.meaning == Meaning::condition) return false;
  if (usage.meaning == Meaning::version) return usage.is_of_changes || usage.is_reported;
  const bool may_be_value = usage.is_of_changes && !usage.doubles_value && !is_shared(usage);
  if (usage.are_nodes) return !may_be_value && (has_results_ || is_shared(usage));
  return usage.meaning == Meaning::place && !usage.are_flags && !usage.has_trouble &&
         !may_be_value &&
         (is_shared(usage) || !usage.is_of_changes || !usage.repeats || usage.is_reported);
}

// Returns whether both reads and changes fill in the field. A read has no use for the condition or
// the expiry of a change, so such a field describes how an operation went.
bool UnusedFields::is_shared(const Usage& usage) const {
  if (usage.meaning == Meaning::condition || !usage.is_of_changes) return false;
  const bool is_everywhere = usage.functions == functions_ && is_whole(usage);
  if (has_transactions_ || !has_reads_)
    return is_everywhere && !usage.has_lists &&
           (has_transactions_ || !std::has_single_bit(functions_));
  return has_results_ && std::ranges::any_of(usage.sightings, [&](const Sighting& one) {
           return one.is_read && !one.is_blank && (one.has_answer || is_everywhere);
         });
}

// Returns whether the field may be a promise of a change that the store has broken, or its answer.
bool UnusedFields::may_be_condition(const Usage& usage) const {
  constexpr std::size_t kOften = 20;
  const auto is_set = [&](const Sighting& one) { return !one.is_read && !one.is_blank; };
  const auto may_refuse = [&](const Sighting& one) {
    return (by_function_[one.function].traits & (kSwaps | kGrants)) != 0;
  };
  if (!usage.is_of_changes || usage.meaning == Meaning::remark || is_shared(usage)) return false;
  if (usage.meaning == Meaning::condition || usage.meaning == Meaning::version) return true;
  std::array<std::uint64_t, 2> having{};  // the functions for which it is set, and blank
  for (const Sighting& one : usage.sightings)
    having[one.is_blank ? 1 : 0] |= std::uint64_t{1} << one.function;
  if (usage.are_flags &&
      ((having[0] & having[1]) != 0 || std::ranges::any_of(usage.sightings, may_refuse)))
    return true;
  if (usage.has_lists || (!has_results_ && has_reads_)) return true;
  if (usage.is_reported || usage.calls == 0 ||
      std::ranges::any_of(usage.sightings, &Sighting::is_read))
    return false;
  // A condition on a version fails only if that repeats, and no store breaks a condition all the
  // time.
  const auto count = static_cast<std::size_t>(std::ranges::count_if(usage.sightings, is_set));
  if (!usage.repeats && !usage.has_words && usage.sample.size() > 1 && is_whole(usage))
    return false;
  return has_deletes_ || !has_reads_ || !usage.is_uniform || count < kOften * usage.firsts.size();
}

// Returns the records in which a shared field has an unusual value, which may say that something
// went wrong. A value is usual if a change has it, and a read that succeeded.
std::vector<std::uint32_t> UnusedFields::odd_lines(const Usage& usage) const {
  const bool has_answers = std::ranges::any_of(usage.sightings, &Sighting::has_answer);
  boost::unordered_flat_set<std::uint32_t> of_reads;
  boost::unordered_flat_set<std::uint32_t> of_changes;
  for (const Sighting& one : usage.sightings) {
    if (!one.is_read) of_changes.insert(one.hash);
    if (has_answers ? one.has_answer : one.is_read) of_reads.insert(one.hash);
  }
  // Numbers that vary among successes are measurements, and no codes.
  const bool varies = of_reads.empty() ? of_changes.size() > 3 : of_reads.size() > 1;
  if (!usage.has_words && !usage.are_codes && varies) return {};
  // "kind":"query" beside "kind":"update" only repeats the function.
  if (has_answers && of_reads.size() == 1 && of_changes.size() == 1 && is_whole(usage)) return {};
  std::vector<std::uint32_t> lines;
  for (const Sighting& one : usage.sightings) {
    const bool is_usual = of_reads.contains(one.hash) && of_changes.contains(one.hash) &&
                          (has_answers || of_reads.size() == 1);
    if (!is_usual && (usage.has_words || !one.has_answer)) lines.push_back(one.line);
  }
  return lines;
}

// Returns the records that the field marks. If it may confirm a success, its absence is a mark,
// too.
std::vector<std::uint32_t> UnusedFields::marked_lines(const Usage& usage) const {
  std::array<std::size_t, 64> counts{};
  for (const Sighting& one : usage.sightings) counts[one.function] += one.is_blank ? 0 : 1;
  const auto may_confirm = [&](std::size_t f) {
    const Function& function = by_function_[f];
    return (usage.functions >> f & 1) != 0 && (function.traits & kOnlyReturns) == 0 &&
           ((function.traits & (kSwaps | kGrants)) != 0 || 4 * counts[f] >= function.lines.size());
  };
  const bool is_padded =
      usage.is_of_changes && std::ranges::any_of(usage.sightings, &Sighting::is_read);
  std::vector<std::uint32_t> lines;
  for (const Sighting& one : usage.sightings) {
    if (!one.is_blank || !is_padded || may_confirm(one.function)) lines.push_back(one.line);
  }
  for (std::size_t f = 0; f < counts.size() && usage.are_flags; ++f) {
    if (counts[f] > 0 && may_confirm(f))
      std::ranges::copy(by_function_[f].lines, std::back_inserter(lines));
  }
  return lines;
}

UnusedField UnusedFields::assess(const Usage& usage) const {
  if (is_harmless(usage)) return {FieldReach::none, {}, false};
  UnusedField field{FieldReach::own_outcome, {}, may_be_condition(usage), usage.are_flags};
  const bool is_complete = usage.functions == functions_ && is_whole(usage);
  if (is_shared(usage) && (is_complete || !usage.are_flags)) {
    field.lines = odd_lines(usage);
    return field;
  }
  field.lines = marked_lines(usage);
  if (usage.meaning == Meaning::remark) return field;
  if (!usage.is_of_changes) {
    if (usage.meaning != Meaning::version) field.reach = FieldReach::own_answer;
  } else {
    const bool may_end =
        !is_whole(usage) || (!usage.is_uniform && (usage.has_words || usage.sample.size() < 4));
    field.reach = may_end ? FieldReach::everything : FieldReach::effect;
  }
  return field;
}

// The first role that turns the verdict is suggested, so the likeliest comes first.
void UnusedFields::add_roles(const std::string& name, const Usage& usage,
                             RecordedHistory& history) const {
  const Schema& used = history.schema;
  const auto add = [&](Role role, bool is_possible) {
    if (is_possible) history.possible_roles.push_back({name, role});
  };
  // The two events of an operation share its id, but seldom their time.
  const auto shared = std::ranges::count_if(
      usage.sample, [](const auto& entry) { return entry.second == kOperation; });
  add(Role::time,
      usage.calls + usage.ends == calls_ + ends_ && !used.has(Role::time) &&
          !used.has(Role::call) && 2 * shared < std::ssize(usage.sample) &&
          (usage.has_dates || (usage.are_numbers && (usage.repeats || !usage.ascends))));
  const bool is_place = usage.meaning == Meaning::place || (usage.are_nodes && used.has(Role::key));
  if (is_label(usage) || usage.meaning == Meaning::condition || usage.meaning == Meaning::version ||
      (is_place && is_harmless(usage)))
    return;
  const bool is_everywhere = usage.calls == calls_ && usage.meaning != Meaning::remark;
  const bool may_name = is_everywhere && !usage.are_flags && !usage.has_parts && !usage.is_reported;
  const bool may_end = !usage.has_parts && (usage.has_trouble || (usage.has_words && !may_name));
  const bool may_return =
      usage.ends > 0 && !usage.doubles_result && (!is_everywhere || !has_results_);
  const bool matters = !usage.sightings.empty();
  add(Role::result, may_return && !may_end);
  add(Role::value,
      usage.is_of_changes && usage.calls > 0 && !usage.doubles_value && !is_shared(usage));
  add(Role::outcome, may_end && matters);
  add(Role::error, usage.has_trouble || (usage.are_flags && matters));
  add(Role::result, may_return && may_end && matters);
  add(Role::key, may_name);
  add(Role::process, may_name && !used.has(Role::process));
}

void UnusedFields::finish(RecordedHistory& history) const {
  for (const auto& [field, usage] : usages_) {
    if (usage.may_be_id && !usage.is_reported) usage.request_id.finish(field->name, history);
  }
  for (const Field& field : history.schema.fields) {
    if (field.role != Role::unknown && field.role != Role::expected) continue;
    const auto found =
        std::ranges::find(usages_, field.name, [](auto& one) { return one.first->name; });
    UnusedField& unused = history.unused_fields[field.name];
    unused = found == usages_.end() ? assess({}) : assess(found->second);
    // A second answer of a read, or "rejected":true, may say that a valid history is not.
    const Outcome named = outcome_in(Value(own_name(field.name)));
    unused.may_hide_violation |=
        !unused.lines.empty() &&
        (field.name == "result.beside-value" ||
         (unused.is_flag && (named == Outcome::fail || named == Outcome::no)));
    if (found != usages_.end() && !found->second.sample.empty())
      add_roles(field.name, found->second, history);
  }
}

}  // namespace faultline::formats
