#include "harness/messages/field_finder.hpp"

#include <algorithm>

#include "harness/core/node_numbering.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/colfer.hpp"
#include "harness/messages/wire/payload.hpp"
#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

constexpr std::int64_t kNotFound = ProtocolMessage::kUnknown;
constexpr std::size_t kMaxFields = 200;

const Json* zero() {
  static const Json kZero = 0;
  return &kZero;
}

bool is_numeral(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
}

bool is_index(FieldRole role) {
  using enum FieldRole;
  return role == last_log_index || role == prev_log_index || role == commit || role == match_index;
}

// A field "accepted" may be a flag or a list, and "commit" a number or an object that holds one.
bool can_be(FieldRole role, const Json& json) {
  using enum FieldRole;
  switch (role) {
    case value:
    case accepted_value:
    case entry_command:
    case entry_type: return true;
    case entries:
    case values:
    case accepted: return json.is_structured() || json.is_null() || json.is_binary();
    case pre_vote:
    case done:
    case ok:
    case refused: return !json.is_structured();
    case ballot:
    case accepted_ballot:
    case entry_term:
      if (json.size() == 2 || parts_of_ballot(json)) return true;
      [[fallthrough]];
    default: return json.is_null() || number_in(&json) != kNotFound;
  }
}

// Until the values have said more, a part that is named like a node is the proposer.
std::int64_t ballot_in(const Json& pair) {
  const std::string first = pair.is_object() ? plain_name(pair.begin().key()) : "";
  const bool begins_with_proposer = first.ends_with("id") || first == "node" || first == "leader" ||
                                    first == "proposer" || first == "server" ||
                                    number_in(&pair.front()) == kNotFound;
  return begins_with_proposer ? pair_of(&pair.back(), &pair.front())
                              : pair_of(&pair.front(), &pair.back());
}

// An envelope may have a struct for each kind of message, of which all but one are zero.
std::vector<const Json*> unused_structs(const Json& fields, Protocol protocol) {
  std::vector<const Json*> unused;
  if (std::ranges::count_if(fields, &Json::is_object) < 2) return unused;
  bool has_used = false;
  for (const auto& [key, value] : fields.get_ref<const Json::object_t&>()) {
    if (!value.is_object() || !kind_suggested_by(key, protocol)) continue;
    if (digest_of(value, false) == 0) unused.push_back(&value);
    has_used |= unused.empty() || unused.back() != &value;
  }
  if (!has_used) unused.clear();
  return unused;
}

}  // namespace

// Many programs wrap the fields, as in {"type": "vote", "body": {"term": 3}}.
FieldFinder::FieldFinder(const Json& fields, const Context& context)
    : root_(fields), context_(context) {
  fields_.reserve(2 * std::min(fields.size(), kMaxFields));
  if (fields.is_object()) {
    add_fields(fields, -1);
    for (const Json* const unused : unused_structs(fields, context.mapping->protocol))
      std::erase_if(fields_, [unused](const Field& field) { return field.value == unused; });
  }
  add_inner_fields(0);
}

void FieldFinder::add_fields(const Json& object, std::ptrdiff_t parent) {
  const std::string prefix = parent < 0 ? "" : fields_[static_cast<std::size_t>(parent)].name;
  for (const auto& [key, value] : object.get_ref<const Json::object_t&>()) {
    if (fields_.size() >= kMaxFields) return;
    fields_.push_back({plain_name(key), &key, &value, parent});
    if (!prefix.empty() && !value.is_structured())
      fields_.push_back({prefix + fields_.back().name, &key, &value, parent});
  }
}

void FieldFinder::add_inner_fields(std::size_t first) {
  for (std::size_t next = first; next < fields_.size(); ++next) {  // The list grows meanwhile.
    if (fields_[next].value->is_object())
      add_fields(*fields_[next].value, static_cast<std::ptrdiff_t>(next));
  }
}

void FieldFinder::open_payloads(FieldRole basic) {
  if (context_.is_protobuf || context_.mapping->is_library) return;
  const MappedField* const field = mapped(basic);
  const bool may_be_inside = field != nullptr && !field->at.empty() && field->at.front().size() > 1;
  if (has(basic) && !may_be_inside) return;
  const std::size_t end = fields_.size();
  for (std::size_t i = 0; i < end; ++i) {
    const Json* const value = fields_[i].value;
    const bool is_alias = i > 0 && fields_[i - 1].value == value;
    const Json* const payload = is_alias ? value : opened(value);
    if (payload != value && payload->is_object())
      add_fields(*payload, static_cast<std::ptrdiff_t>(i));
  }
  add_inner_fields(end);
}

void FieldFinder::turn_to(MessageKind kind, FoundPaths* notes) {
  context_.kind = kind;
  context_.notes = notes;
  found_ = {};
}

const Json* FieldFinder::opened(const Json* value) {
  if (!value->is_binary() && !value->is_string()) return value;
  // Only the latest ones are looked at, since a message may have thousands of entries.
  int left = 8;
  for (auto known = payloads_.rbegin(); known != payloads_.rend() && left-- > 0; ++known) {
    if (known->first == value) return &known->second;
  }
  std::optional<Json> payload =
      context_.is_protobuf && value->is_binary() ? read_protobuf(bytes_of(*value)) : std::nullopt;
  if (!payload && value->is_binary()) payload = read_colfer(bytes_of(*value));
  if (!payload) payload = parts_of_ballot(*value);
  if (!payload) payload = read_payload(*value);
  return payload ? &payloads_.emplace_back(value, std::move(*payload)).second : value;
}

const Json* FieldFinder::present(const FieldPath& path) {
  const Json* value = &root_;
  for (const std::string& part : path) {
    value = opened(value);
    if (value->is_array()) {
      const Json step = part;
      const std::int64_t place = number_in(&step);
      if (place < 0 || place >= std::ssize(*value)) return nullptr;
      value = &(*value)[static_cast<std::size_t>(place)];
    } else {
      const auto found = value->find(part);
      if (found == value->end()) return nullptr;
      value = &*found;
    }
  }
  return value;
}

const Json* FieldFinder::at(const FieldPath& path) {
  const Json* const value = present(path);
  const bool is_left_out = value == nullptr && context_.is_protobuf && is_numeral(path.back());
  return is_left_out ? zero() : value;
}

const Json* FieldFinder::first_of(const MappedField& field) {
  for (const FieldPath& path : field.at) {
    const Json* const value = present(path);
    if (value != nullptr && !value->is_null()) return value;
  }
  return field.at.empty() ? nullptr : at(field.at.front());
}

const Json* FieldFinder::or_zero(const Json* value) const {
  const bool is_absent = value == nullptr || value->is_null();
  return is_absent && context_.mapping->omits_zeros.value_or(false) ? zero() : value;
}

const Json* FieldFinder::named(std::string_view plain) const {
  const auto found = std::ranges::find(fields_, plain, &Field::name);
  return found == fields_.end() ? nullptr : found->value;
}

// The outermost field wins, since the inner ones may belong to a command or a snapshot. A value of
// the wrong type is the last choice.
const FieldFinder::Field* FieldFinder::by_name(FieldRole role) const {
  if (!is_found_by_name(role) && !context_.mapping->is_neutral()) return nullptr;
  const Field* inner = nullptr;
  const Field* unfit = nullptr;
  for (const std::string& name : usual_names(role)) {
    const auto field = std::ranges::find(fields_, name, &Field::name);
    if (field == fields_.end()) continue;
    const bool fits = !is_found_by_name(role) || can_be(role, *field->value);
    if (fits && field->parent < 0) return &*field;
    const Field*& first = fits ? inner : unfit;
    if (first == nullptr) first = &*field;
  }
  const bool is_needed = role == FieldRole::term || role == FieldRole::ballot;
  return inner == nullptr && is_needed ? unfit : inner;
}

const Json* FieldFinder::find(FieldRole role) {
  const Json*& found = found_.at(static_cast<std::size_t>(role));
  FoundPaths* const notes = context_.notes;
  if (const MappedField* const field = mapped(role)) {
    found = first_of(*field);
    if (found != nullptr && notes != nullptr) notes->try_emplace(role, field->at.front());
    return found;
  }
  const Field* field = by_name(role);
  found = field == nullptr ? nullptr : field->value;
  if (found == nullptr || notes == nullptr || notes->contains(role)) return found;
  FieldPath& path = (*notes)[role];
  for (path.push_back(*field->key); field->parent >= 0; path.insert(path.begin(), *field->key))
    field = &fields_[static_cast<std::size_t>(field->parent)];
  return found;
}

std::int64_t FieldFinder::number(const MappedField& field) {
  if (field.at.empty()) return kNotFound;
  const Json* const value = or_zero(first_of(field));
  if (!field.then.empty()) return pair_of(value, or_zero(at(field.then)));
  const std::int64_t number = number_in(value);
  return number == kNotFound ? number : number + field.plus;
}

// A program that counts its entries from 0 may write null for the place before the first one.
std::int64_t FieldFinder::number(FieldRole role) {
  const Json* const value = find(role);
  const MappedField* const field = mapped(role);
  if (value != nullptr && value->is_null() && (field == nullptr || or_zero(value) == value)) {
    if (is_index(role)) return -1;
    if (role == FieldRole::last_log_term || role == FieldRole::prev_log_term) return 0;
  }
  const bool is_plain =
      field == nullptr || (field->plus == 0 && field->then.empty() && or_zero(value) == value);
  return is_plain ? number_in(value) : number(*field);
}

std::int64_t FieldFinder::ballot(const MappedField& field) {
  const Json* const value = field.then.empty() ? first_of(field) : nullptr;
  const Json* const pair = value == nullptr ? nullptr : opened(value);
  return pair != nullptr && pair->size() == 2 ? ballot_in(*pair) : number(field);
}

std::int64_t FieldFinder::ballot(FieldRole role) {
  const Json* const value = find(role);
  if (const MappedField* const field = mapped(role)) return ballot(*field);
  const Json* const pair = value == nullptr ? nullptr : opened(value);
  return pair != nullptr && pair->size() == 2 ? ballot_in(*pair) : number_in(value);
}

bool FieldFinder::flag(const MappedField& field) {
  if (field.constant) return *field.constant;
  const Json* const value = first_of(field);
  const std::string text = compared_text(value);
  if (!field.same_as.empty()) {
    if (const Json* const own = present(field.same_as); own != nullptr && own != value)
      return text == compared_text(own);
    const auto* const said = context_.of_receiver;
    return said != nullptr && said->contains(field.same_as) && text == said->at(field.same_as);
  }
  if (field.is.empty()) return value != nullptr && says_yes(*value);
  return std::ranges::any_of(field.is, [&](const std::string& wanted) {
    if (wanted != MappedField::kReceiver)
      return text == wanted || (wanted.empty() && value == zero()) ||
             (wanted == "0" && or_zero(value) == zero());
    return value != nullptr && value->is_string() &&
           node_number_in(value) == context_.receiver + first_node_number();
  });
}

std::optional<bool> FieldFinder::flag(FieldRole role) {
  const Json* const value = find(role);
  if (const MappedField* const field = mapped(role)) {
    if (field->at.empty() && !field->constant) return std::nullopt;
    return flag(*field);
  }
  if (value == nullptr) return std::nullopt;
  return says_yes(*value);
}

std::string FieldFinder::text(FieldRole role) {
  const Json* const value = find(role);
  const MappedField* const field = mapped(role);
  if (field == nullptr || field->is.empty()) return compared_text(value);
  return flag(*field) ? "1" : "0";
}

std::vector<FieldFinder::Item> FieldFinder::items(FieldRole role) {
  return items(find(role));
}

std::vector<FieldFinder::Item> FieldFinder::items(const Json* list) {
  std::vector<Item> all;
  if (list == nullptr) return all;
  if (list->is_string()) list = opened(list);
  if (list->is_array()) {
    for (const Json& item : *list) all.push_back({&item});
  } else if (list->is_object() && !list->empty() && is_numeral(list->begin().key()) &&
             !context_.is_protobuf) {
    for (const auto& [key, item] : list->get_ref<const Json::object_t&>()) {
      const Json number = key;
      all.push_back({&item, number_in(&number)});
    }
    std::ranges::stable_sort(all, {}, &Item::key);
  } else if (list->is_binary() || (list->is_object() && !list->empty())) {
    all.push_back({list});
  }
  return all;
}

FieldFinder FieldFinder::inside(const Json& item) {
  return {*opened(&item), context_};
}

std::uint64_t FieldFinder::digest(const Json* value) const {
  return value == nullptr ? 0 : digest_of(*value, context_.is_protobuf);
}

bool FieldFinder::is_taken(const Json* value) const {
  return std::ranges::find(found_, value) != found_.end();
}

std::int64_t FieldFinder::highest_other_number() const {
  std::int64_t highest = kNotFound;
  for (const Json* const value : others()) highest = std::max(highest, number_in(value));
  return highest;
}

std::vector<const Json*> FieldFinder::others() const {
  std::vector<const Json*> rest;
  for (const Field& field : fields_) {
    bool is_free = !is_taken(field.value);
    for (const Field* outer = &field; is_free && outer->parent >= 0;) {
      outer = &fields_[static_cast<std::size_t>(outer->parent)];
      is_free = !is_taken(outer->value);
    }
    if (is_free) rest.push_back(field.value);
  }
  if (root_.is_object()) return rest;
  for (const Json& value : root_) {  // A value that is no list is its own only item.
    if (!is_taken(&value)) rest.push_back(&value);
  }
  return rest;
}

bool FieldFinder::is_contradictory(FieldRole role) const {
  std::array<bool, 2> said{};
  const auto names = usual_names(role);
  for (const Field& field : fields_) {
    if (!field.value->is_number() && std::ranges::count(names, field.name) > 0)
      said.at(says_yes(*field.value) ? 1 : 0) = true;
  }
  return said[0] && said[1];
}

std::vector<FieldPath> FieldFinder::paths() {
  constexpr std::size_t kMaxDepth = 5;
  constexpr std::size_t kMaxPositions = 8;  // A longer list does not stand for a record.
  std::vector<std::pair<FieldPath, const Json*>> all{{{}, &root_}};
  for (std::size_t next = 0; next < all.size() && all[next].first.size() < kMaxDepth; ++next) {
    const Json* const value = opened(all[next].second);
    if (!value->is_structured() || (value->is_array() && value->size() > kMaxPositions)) continue;
    for (const auto& part : value->items()) {
      if (all.size() > kMaxFields) break;
      FieldPath path = all[next].first;
      path.push_back(part.key());
      all.emplace_back(std::move(path), &part.value());
    }
  }
  std::vector<FieldPath> paths;
  for (std::size_t i = 1; i < all.size(); ++i) paths.push_back(std::move(all[i].first));
  return paths;
}

}  // namespace faultline::messages
