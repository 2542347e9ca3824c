#include "harness/import/operations/unused_fields.hpp"

#include <algorithm>
#include <boost/container_hash/hash.hpp>
#include <charconv>
#include <string_view>

#include "harness/import/operations/parts.hpp"
#include "harness/import/times/time_literal.hpp"
#include "harness/store/jsonl/op_words.hpp"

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

// Returns whether the text looks like "n1", "node-2" or "10.0.0.3:2379".
bool names_a_node(std::string_view text) {
  const std::size_t digit = text.find_first_of("0123456789");
  return digit < text.size() && (std::ranges::count(text, '.') == 3 ||
                                 is_one_of(letters_of(text.substr(0, digit)),
                                           {"n", "node", "server", "replica", "localhost"}));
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
  are_flags = are_flags && value.kind == Edn::Kind::boolean;
  has_lists = has_lists || !value.items.empty();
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
  are_nodes = are_nodes && names_a_node(value.name());
  are_codes = are_codes && number >= 200 && number < 600;
  const Outcome said = are_numbers && !are_codes ? Outcome::other : outcome_in(value.value());
  has_trouble = has_trouble || (said != Outcome::ok && said != Outcome::other);
}

// A store gives each change of a key a new version. A version that a client sends, or that two
// changes share, may be the condition of a change instead.
void UnusedFields::Usage::see_version(const Op& op, std::size_t hash, bool is_change) {
  if (op.type == OpType::invoke) meaning = Meaning::condition;
  if (op.type != OpType::ok || !is_change) return;
  boost::hash_combine(hash, op.key);
  if (!versions.insert(hash).second) meaning = Meaning::condition;
}

void UnusedFields::Usage::see_uniformity(const Edn& value, const Op& op) {
  const bool is_remark = meaning == Meaning::remark;
  if (!is_uniform || (is_remark && op.type == OpType::invoke)) return;
  std::string words(value.spelling());
  if (is_remark) std::erase_if(words, [](char c) { return c >= '0' && c <= '9'; });
  const Value seen = value.items.empty() ? Value(words) : value.value();
  is_uniform = firsts.emplace(is_remark ? Value(op.f.id()) : op.key, seen).first->second == seen;
}

UnusedFields::Usage& UnusedFields::usage_of(const Field& field, const Edn& value, Symbol f) {
  const auto [known, is_first] = usages_.try_emplace(&field);
  Usage& usage = known->second;
  if (!is_first) return usage;
  usage.meaning = meaning_of_name(field.name, f);
  usage.has_dates = value.is_text() && time_of_text(value.spelling());
  usage.may_be_id =
      value.kind != Edn::Kind::boolean && !value.is_map() && !names_a_node(value.name());
  usage.is_reported = field.name.starts_with("result.");
  return usage;
}

void UnusedFields::end(Kind kind, const Parts& parts, const Op& op, unsigned traits,
                       std::uint32_t line) {
  const bool is_call = (kind & kCall) != 0;
  const bool is_end = (kind & kEnd) != 0;
  const bool is_read = (traits & kOnlyReturns) != 0;
  const bool changes = (traits & kChanges) != 0 && !is_read;
  const bool is_ok = op.type == OpType::ok;
  const auto function = static_cast<std::uint8_t>(op.f.id() % 64);
  calls_ += is_call ? 1 : 0;
  ends_ += is_end ? 1 : 0;
  functions_ |= std::uint64_t{1} << function;
  if (std::exchange(by_function_[function].traits, traits) == 0)
    has_transactions_ |= op.f.name() == "txn";
  if (is_ok) by_function_[function].lines.push_back(line);
  has_reads_ |= !changes || has_transactions_;
  has_deletes_ |= (traits & kDeletes) != 0;
  has_results_ |=
      !changes && is_ok && (parts.names(Role::result) || (is_read && parts.names(Role::value)));
  for (const auto& [field, value, has_parts] : current_) {
    if (field->role == Role::expected && ((traits & kSwaps) != 0 || is_blank(value))) continue;
    Usage& usage = usage_of(*field, *value, op.f);
    usage.functions |= std::uint64_t{1} << function;
    if (is_call && usage.may_be_id) usage.request_id.see_call(*value, parts, op, is_read, line);
    if (usage.meaning == Meaning::incidental) continue;
    const std::size_t hash = value->items.empty() ? std::hash<std::string_view>()(value->spelling())
                                                  : value->value().hash();
    usage.has_parts &= has_parts;
    if (usage.meaning != Meaning::moment) usage.see_value(*value, kind, hash);
    if (usage.meaning == Meaning::version) {
      usage.see_version(op, hash, changes);
      if (changes && is_ok && !usage.is_reported &&
          goes_back(usage.last_versions[op.key], *value, parts))
        usage.meaning = Meaning::condition;
    }
    usage.successes[function] += is_ok ? 1 : 0;
    usage.calls += is_call ? 1 : 0;
    usage.ends += is_end ? 1 : 0;
    if (usage.meaning != Meaning::moment) usage.see_uniformity(*value, op);
    const bool has_answer =
        !is_blank(parts[Role::result]) || (is_read && !is_blank(parts[Role::value]));
    usage.doubles_result |= is_end && (traits & kChanges) != 0 && has_answer;
    usage.doubles_value |=
        is_read ? is_end && has_answer : is_call && parts[Role::value] != nullptr;
    // An operation that did not succeed may say why in any field.
    if (op.type == OpType::fail ||
        (op.type == OpType::info && !(is_call && changes && !usage.is_reported)))
      continue;
    usage.is_of_changes |= changes;
    if (usage.meaning == Meaning::remark && (!is_end || parts[Role::type] != nullptr)) continue;
    usage.sightings.push_back({line, static_cast<std::uint32_t>(hash), function, !changes,
                               !changes && is_ok && has_answer && !op.value.is_nothing(),
                               is_blank(value)});
  }
}

}  // namespace faultline::formats
