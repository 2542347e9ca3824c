#include "harness/import/operations/habits.hpp"

#include <algorithm>
#include <map>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/parts.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::size_t kMaxHabits = 200;

bool has_flag_within(const Edn& map, std::string_view flag) {
  for (std::size_t i = 0; map.is_map() && i + 1 < map.items.size(); i += 2) {
    if (map.items[i].name() == flag || has_flag_within(map.items[i + 1], flag)) return true;
  }
  return false;
}

// Returns whether the flag can tell how any function ended, unlike "committed" and "found".
bool is_general_flag(std::string_view flag) {
  return functions_of_flag(flag) == 0 &&
         !is_one_of(letters_of(own_name(flag)), {"committed", "applied"});
}

}  // namespace

std::optional<Variant> variant_in(const Edn& result) {
  const std::vector<Edn>& items = result.items;
  if (items.empty() || items[0].name().empty()) return std::nullopt;
  if (items.size() == 2 && result.kind != Edn::Kind::set)
    return Variant{result.is_map() ? "{" : "[", items[0].name(), {}, &items[1]};
  if (!result.is_map() || items.size() != 4) return std::nullopt;
  const bool is_tag = !items[1].name().empty() ||
                      (items[1].kind == Edn::Kind::boolean && asks_yes_or_no(items[0].name()));
  if (!is_tag) return std::nullopt;
  return Variant{items[0].name(), items[1].spelling(), items[2].name(), &items[3]};
}

Habits::Habits(const Records& records, const Schema& schema) {
  constexpr std::size_t kSample = 500;
  PartFinder finder(schema, {Role::f, Role::process, Role::value, Role::result, Role::type});
  std::map<std::string, Symbol> open;  // by process, since a completion may lack its function
  TraitsCache traits;
  Records::Pass pass(records);
  for (std::size_t count = 1; count % kSample != 0 || decide_flags(); ++count) {
    const Record* const record = pass.next();
    if (record == nullptr || !record->tree.untagged().is_map()) break;
    const Parts parts = finder.parts_of(record->tree.untagged());
    const Edn* const process = parts[Role::process];
    Symbol& f = open[std::string(process == nullptr ? "" : process->source)];
    if (parts[Role::f] != nullptr) f = Symbol::of(finder.function_of(parts));
    const std::string type =
        parts[Role::type] == nullptr ? "" : letters_of(word_of(*parts[Role::type]));
    if (f.empty() || type == "invoke" || event_word(type) == EventWord::call) continue;
    const bool has_answer = shows_answer(parts, traits.of(f));
    ++counts_[f.id()];
    has_answers_ = has_answers_ || has_answer;
    see_flags(*parts.record, schema, f, has_answer);
    const Edn* result = parts[Role::result];
    if (result != nullptr && count < kSample) see_result(*result, traits.of(f));
    for (; result != nullptr && result->is_map();
         result = result->items.size() == 2 ? &result->items[1] : nullptr) {
      see_flags(*result, schema, f, has_answer);
    }
  }
  decide_flags();
  choose_success();
}

void Habits::see_flags(const Edn& map, const Schema& schema, Symbol f, bool has_answer) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i + 1].kind != Edn::Kind::boolean) continue;
    const std::string_view name = map.items[i].name();
    auto use = std::ranges::find_if(
        flags_, [&](const FlagUse& known) { return known.f == f && known.name == name; });
    if (use == flags_.end()) {
      const Field field{std::string(name), schema.role_of(name)};
      const std::string_view meant = name_as_outcome(field);
      if (meant.empty() || trouble_named(meant) || flags_.size() == kMaxHabits) continue;
      use = flags_.insert(use, {field.name, f, traits_of(f.name())});
    }
    const bool is_true = map.items[i + 1].source == "true";
    ++(is_true ? use->trues : use->falses);
    use->answers += has_answer && !is_true ? 1 : 0;
  }
}

// A flag that is never true for a function may be a member of a struct that all functions share.
Bearing Habits::decide(const FlagUse& use) const {
  const auto is_elsewhere = [&](const auto& holds) {
    return std::ranges::any_of(flags_, [&](const FlagUse& other) {
      return other.name == use.name && other.f != use.f && holds(other);
    });
  };
  if (use.trues > 0) return Bearing::counts;
  const bool writes_lack_it = is_elsewhere(
      [](const FlagUse& other) { return other.traits == kChanges && other.trues == 0; });
  if (use.answers > 1) {
    // Reads with "ok":false may all have failed and kept an old value, unless changes have it, too.
    const bool changes_lack_it = is_elsewhere([](const FlagUse& other) {
      return (other.traits & (kChanges | kOnlyReturns | kSwaps | kGrants | kDeletes)) == kChanges &&
             other.trues == 0;
    });
    return is_general_flag(use.name) && !changes_lack_it ? Bearing::doubtful : Bearing::none;
  }
  if (const unsigned owners = functions_of_flag(use.name); owners != 0) {
    const bool removes = (use.traits & kMayRefuse) != 0 && (owners & kDeletes) != 0;
    const bool is_unused = (use.traits & owners) == 0 || (removes && writes_lack_it) ||
                           use.traits == (kReturnsMore | kChanges);
    return is_unused ? Bearing::none : removes ? Bearing::doubtful : Bearing::counts;
  }
  if ((use.traits & (kOnlyReturns | kSwaps | kGrants)) != 0 || use.traits == kReturnsMore)
    return Bearing::counts;
  // An "ok" that is false for reads which returned values is not about success.
  if (is_elsewhere([](const FlagUse& other) { return other.trues == 0 && other.answers > 0; }))
    return asks_yes_or_no(use.name) ? Bearing::none : Bearing::doubtful;
  const bool may_find_nothing =
      (use.traits & kDeletes) != 0 || use.traits == (kReturnsMore | kChanges | kMayRefuse);
  const bool seems_done = may_find_nothing ? writes_lack_it : use.falses > 1;
  const bool has_worked = has_answers_ || is_elsewhere([](const FlagUse& other) {
                            return other.trues > 1 && (other.traits & kOnlyReturns) == 0;
                          });
  return seems_done && has_worked ? Bearing::doubtful : Bearing::counts;
}

// Returns whether later records may still show that a flag counts.
bool Habits::decide_flags() {
  for (FlagUse& use : flags_) use.bearing = decide(use);
  return std::ranges::any_of(flags_, [](const FlagUse& use) {
    const unsigned owners = functions_of_flag(use.name);
    return use.bearing != Bearing::counts && (owners == 0 || (owners & use.traits) != 0);
  });
}

Bearing Habits::bearing_of(std::string_view flag, Symbol f) const {
  for (const FlagUse& use : flags_) {
    if (use.f == f && use.name == flag) return use.bearing;
  }
  const unsigned owners = functions_of_flag(flag);
  return owners == 0 || (owners & traits_of(f.name())) != 0 ? Bearing::counts : Bearing::none;
}

std::string_view Habits::omitted_flag(const Parts& parts, Symbol f) const {
  for (const FlagUse& use : flags_) {
    if (use.f == f && use.falses == 0 && !has_flag_within(*parts.record, use.name)) return use.name;
  }
  return {};
}

std::vector<std::string> Habits::rare_flags() const {
  std::vector<std::string> rare;
  for (const FlagUse& use : flags_) {
    const bool is_rare = use.trues > 0 && 2 * use.trues <= counts_.at(use.f.id());
    if (is_rare && (use.traits & (kSwaps | kGrants)) == 0 && !is_outcome_name(own_name(use.name)))
      rare.push_back(use.name);
  }
  return rare;
}

void Habits::see_result(const Edn& result, unsigned traits) {
  const std::optional<Variant> variant = variant_in(result);
  has_bare_results_ = has_bare_results_ || !variant;
  if (!variant) return;
  auto use = std::ranges::find_if(variants_, [&](const VariantUse& known) {
    return known.form == variant->form && known.tag == variant->tag;
  });
  if (use == variants_.end()) {
    use = variants_.insert(use, {std::string(variant->form), std::string(variant->tag),
                                 std::string(variant->content_name)});
  }
  const Edn& content = *variant->content;
  const bool is_flag = content.kind == Edn::Kind::boolean;
  const bool is_read = (traits & kOnlyReturns) != 0;
  const bool may_answer = (traits & (kReturnsMore | kMayRefuse)) != 0;
  const bool is_answer = is_read ? !is_flag : may_answer && (is_flag || content.is_sequence());
  use->ends_changes = use->ends_changes || !is_read;
  use->has_answers = use->has_answers || is_answer;
  use->is_odd = use->is_odd || use->content_name != variant->content_name ||
                (!is_answer && !content.is_nil()) ||
                (is_flag && variant->form == "{" && !is_read && is_outcome_name(variant->tag));
}

// A word that no list knows means success if it is the only one under which changes return nothing
// and other functions return their answers.
void Habits::choose_success() {
  const auto says = [](const VariantUse& use) { return outcome_of_tag(Value(use.tag)); };
  const bool has_known = std::ranges::count(variants_, Outcome::ok, says) > 0;
  const bool has_several = std::ranges::count(variants_, true, &VariantUse::has_answers) > 1;
  std::erase_if(variants_, [&](const VariantUse& use) {
    if (!use.ends_changes) return true;
    if (says(use) == Outcome::ok && use.form == "[") return false;
    const bool is_good = says(use) == Outcome::ok
                             ? use.form != "{"
                             : says(use) == Outcome::other && !has_known && !has_several &&
                                   !has_bare_results_ && !is_outcome_name(use.tag);
    return !is_good || use.is_odd || !use.has_answers || is_outcome_name(use.content_name) ||
           is_error_name(use.content_name) ||
           (!use.content_name.empty() && meaning_of_name(use.content_name) != Meaning::other);
  });
  if (variants_.size() == 1) success_ = variants_.front();
}

bool Habits::is_success(const Variant& variant) const {
  return success_ && success_->form == variant.form && success_->tag == variant.tag &&
         success_->content_name == variant.content_name;
}

}  // namespace faultline::formats
