#include "harness/import/operations/unused_fields.hpp"

#include <algorithm>
#include <bit>
#include <boost/container_hash/hash.hpp>
#include <charconv>
#include <string_view>

#include "harness/import/operations/parts.hpp"
#include "harness/import/times/time_literal.hpp"

namespace faultline::formats {
namespace {

// Returns whether the version of a change is 0, or less than that of one which ended before it, so
// that the client may have chosen it. `last` keeps the version and the end of the last change.
bool goes_back(Value& last, const Edn& version, const Parts& parts) {
  if (!version.integer() || parts[Role::call] == nullptr || parts[Role::end] == nullptr)
    return false;
  const Value now = version.value();
  const auto was = std::exchange(last, Value::List{now, parts[Role::end]->value()}).items();
  return now == 0 || (was.size() == 2 && now < was[0] && was[1] < parts[Role::call]->value());
}

}  // namespace

void UnusedFields::Usage::see_value(const Edn& value, Kind kind, std::size_t hash) {
  constexpr std::size_t kMaxSampled = 4096;
  const std::string_view text = value.spelling();
  double number = 0;
  are_numbers = are_numbers && value.is_number();
  if (are_numbers) (void)std::from_chars(text.data(), text.data() + text.size(), number);
  ascends = ascends && number >= std::exchange(last, number);
  are_labels = are_labels && !has_dates && (!value.name().empty() || is_blank(&value));
  if ((hash & mask) != 0) return;
  const std::uint8_t kinds = std::exchange(sample[hash], sample[hash] | kind);
  repeats = repeats || (kinds & kind) != 0;
  if (sample.size() > kMaxSampled) {
    mask = 2 * mask + 1;
    erase_if(sample, [&](const auto& entry) { return (entry.first & mask) != 0; });
  }
  if (kinds != 0) return;
  has_texts = has_texts || !value.name().empty();
  if (value.is_text() && told_duration(value).value_or(ToldTime()).has_unit()) are_labels = false;
  has_words = has_words || !value.items.empty() || !is_token(text);
  are_codes = are_codes && number >= 200 && number < 600;
  const Outcome said = are_numbers && !are_codes ? Outcome::other : outcome_in(value.value());
  has_trouble = has_trouble || (said != Outcome::ok && said != Outcome::other);
}

// A store gives each change of a key a new version. A version that a client sends, or that two
// changes or two values share, may be the condition of a change instead.
void UnusedFields::Usage::see_version(const Op& op, std::size_t hash, bool is_change) {
  if (op.type == OpType::invoke) meaning = Meaning::condition;
  if (op.type != OpType::ok) return;
  boost::hash_combine(hash, op.key);
  const Value value =
      op.f == f::kCas && op.value.items().size() == 2 ? op.value.items()[1] : op.value;
  auto& [known, is_made] = versions.try_emplace(hash, value, false).first->second;
  const bool holds_value = op.f == f::kCas || is_one_of(op.f.name(), {"put", "write", "set"});
  if (is_change && !holds_value) known = Value();
  const bool differs = !known.is_nothing() && !value.is_nothing() && !value.is_list() &&
                       !known.is_list() && known != value;
  if (differs || (is_change && std::exchange(is_made, true))) meaning = Meaning::condition;
}

void UnusedFields::end(Kind kind, const Parts& parts, const Op& op, unsigned traits,
                       std::uint32_t line) {
  const bool is_call = (kind & kCall) != 0;
  const bool is_end = (kind & kEnd) != 0;
  const bool is_read = (traits & kOnlyReturns) != 0;
  const bool changes = (traits & kChanges) != 0;
  const std::uint64_t function = std::uint64_t{1} << op.f.id() % 64;
  calls_ += is_call ? 1 : 0;
  ends_ += is_end ? 1 : 0;
  functions_ |= function;
  const bool has_changed = changes && !is_read && op.type == OpType::ok;
  changes_[op.f.id() % 64] += has_changed ? 1 : 0;
  has_reads_ = has_reads_ || is_read || !changes || op.f.name() == "txn";
  for (const auto& [field, value] : current_) {
    if (field->role == Role::expected && ((traits & kSwaps) != 0 || is_blank(value))) continue;
    const auto [known, is_first] = usages_.try_emplace(field);
    Usage& usage = known->second;
    const std::string_view text = value->spelling();
    if (is_first) usage.meaning = meaning_of_name(field->name, op.f);
    if (is_first) usage.has_dates = value->is_text() && time_of_text(text);
    usage.functions |= function;
    if (usage.meaning == Meaning::incidental || usage.meaning == Meaning::moment) continue;
    const std::size_t hash =
        value->items.empty() ? std::hash<std::string_view>()(text) : value->value().hash();
    usage.see_value(*value, kind, hash);
    if (usage.meaning == Meaning::version) {
      usage.see_version(op, hash, changes);
      if (field->name.starts_with("result.")) {
        usage.is_of_changes = true;  // so the store reported it, and no read asked for it
      } else if (has_changed && goes_back(usage.versions[op.key.hash()].first, *value, parts)) {
        usage.meaning = Meaning::condition;
      }
    }
    usage.changes[op.f.id() % 64] += has_changed ? 1 : 0;
    usage.calls += is_call ? 1 : 0;
    usage.ends += is_end ? 1 : 0;
    const bool is_remark = usage.meaning == Meaning::remark;
    if (usage.is_uniform && (is_end || !is_remark)) {
      std::string words(text);
      if (is_remark) std::erase_if(words, [](char c) { return c >= '0' && c <= '9'; });
      const Value seen = value->items.empty() ? Value(words) : value->value();
      usage.is_uniform =
          usage.firsts.emplace(is_remark ? Value(op.f.id()) : op.key, seen).first->second == seen;
    }
    const bool has_answer =
        !is_blank(parts[Role::result]) || (is_read && !is_blank(parts[Role::value]));
    if (is_end && changes && has_answer) usage.doubles_result = true;
    if (is_read ? is_end && has_answer : is_call && parts[Role::value] != nullptr)
      usage.doubles_value = true;
    // An operation that did not succeed may say why in any field.
    if (op.type == OpType::fail || (op.type == OpType::info && !(is_call && changes))) continue;
    usage.is_of_changes = usage.is_of_changes || changes;
    const bool is_settled = !is_end || parts[Role::type] != nullptr;
    if (!is_remark || !is_settled) usage.lines.push_back(line);
  }
}

// Returns whether the values show that the field describes the test or the record, and not the
// operation: every operation has it, and it is a time stamp, an id, or the same for each key.
bool UnusedFields::is_label(const Usage& usage) const {
  constexpr double kSecondsSince1970 = 1e9;
  if ((usage.calls != calls_ || calls_ == 0) && usage.ends != ends_) return false;
  if (usage.meaning == Meaning::remark) return usage.is_uniform && !usage.has_trouble;
  // A number on every acquire may be its lease, but a read has no use for such an argument.
  const bool may_be_mode = usage.has_texts && usage.has_words && std::has_single_bit(functions_);
  if ((!usage.are_labels || may_be_mode) && !has_reads_) return false;
  // Of the possible conditions, only the version of a program is a label: "version":"1.2".
  if (usage.meaning == Meaning::condition)
    return usage.are_labels && !usage.are_numbers && usage.sample.size() == 1 && !usage.has_words &&
           has_reads_;
  return usage.is_uniform || usage.has_dates ||
         (usage.are_numbers && usage.ascends && usage.last > kSecondsSince1970) ||
         (!usage.repeats && !usage.has_words && !usage.are_codes);
}

FieldReach UnusedFields::reach_of(const Usage& usage) const {
  if (usage.meaning == Meaning::moment) {
    return usage.functions == functions_ ? FieldReach::none : FieldReach::everything;
  }
  if (usage.lines.empty() || is_label(usage)) return FieldReach::none;
  if (usage.meaning == Meaning::id && !usage.repeats) return FieldReach::none;
  if (usage.meaning == Meaning::remark) return FieldReach::own_outcome;
  if (usage.meaning == Meaning::version) {
    // A store reports the version of every change, but only some changes may have a condition.
    const auto is_whole = [](std::size_t some, std::size_t all) {
      return some == 0 || some == all;
    };
    if (!std::ranges::equal(usage.changes, changes_, is_whole)) return FieldReach::everything;
    return usage.is_of_changes ? FieldReach::none : FieldReach::own_outcome;
  }
  return usage.is_of_changes ? FieldReach::everything : FieldReach::own_answer;
}

void UnusedFields::finish(RecordedHistory& history) const {
  const Schema& used = history.schema;
  for (const Field& field : used.fields) {
    if (field.role != Role::unknown && field.role != Role::expected) continue;
    const auto found =
        std::ranges::find(usages_, field.name, [](auto& one) { return one.first->name; });
    UnusedField& unused = history.unused_fields[field.name];
    unused.reach = found == usages_.end() ? FieldReach::none : reach_of(found->second);
    if (found == usages_.end() || found->second.sample.empty()) continue;
    const Usage& usage = found->second;
    if (unused.reach != FieldReach::none) unused.lines = usage.lines;
    const auto add = [&](Role role, bool is_possible) {
      if (is_possible) history.possible_roles.push_back({field.name, role});
    };
    // The two events of an operation share its id, but seldom their time.
    const auto shared = std::ranges::count_if(
        usage.sample, [](const auto& entry) { return entry.second == kOperation; });
    add(Role::time,
        usage.calls + usage.ends == calls_ + ends_ && !used.has(Role::time) &&
            !used.has(Role::call) && 2 * shared < std::ssize(usage.sample) &&
            (usage.has_dates || (usage.are_numbers && (usage.repeats || !usage.ascends))));
    if (is_label(usage) || usage.meaning == Meaning::condition || usage.meaning == Meaning::version)
      continue;
    // The first role that turns the verdict is suggested, so the likeliest comes first.
    const bool may_name = usage.calls == calls_ && usage.meaning != Meaning::remark;
    const bool may_end = usage.has_trouble || (usage.has_words && !may_name);
    const bool may_return = usage.ends > 0 && !usage.doubles_result && !may_name;
    add(Role::result, may_return && !may_end);
    add(Role::value, usage.is_of_changes && usage.calls > 0 && !usage.doubles_value);
    add(Role::outcome, may_end && !usage.lines.empty());
    add(Role::error, usage.has_trouble);
    add(Role::result, may_return && may_end && !usage.lines.empty());
    add(Role::key, may_name);
    add(Role::process, may_name && !used.has(Role::process));
  }
}

}  // namespace faultline::formats
