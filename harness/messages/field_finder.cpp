#include "harness/messages/field_finder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/protobuf.hpp"

namespace faultline::messages {
namespace {

constexpr std::int64_t kNoNumber = ProtocolMessage::kUnknown;

std::string_view bytes_in(const Json& binary) {
  return {reinterpret_cast<const char*>(binary.get_binary().data()), binary.get_binary().size()};
}

// Protocol Buffers have a negative number as a large one.
std::int64_t number_in(const Json* value) {
  std::int64_t number = kNoNumber;
  if (value == nullptr) return number;
  if (value->is_number_integer()) number = value->get<std::int64_t>();
  if (value->is_string()) {
    const auto& text = value->get_ref<const std::string&>();
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, number).ptr != end) return kNoNumber;
  }
  return number > kNoNumber && number <= ProtocolMessage::kMaxNumber ? number : kNoNumber;
}

// Returns the number with which a name such as "n3" ends.
std::int64_t proposer_in(const Json& value) {
  if (!value.is_string()) return number_in(&value);
  const auto& text = value.get_ref<const std::string&>();
  const Json digits = text.substr(text.find_last_not_of("0123456789") + 1);
  return text.empty() ? 0 : number_in(&digits);
}

std::uint64_t mixed(std::uint64_t hash) {
  hash = (hash ^ hash >> 31U) * 0x9e3779b97f4a7c15U;
  return hash ^ hash >> 29U;
}

// Encoders differ in whether they write what is zero or empty, so that does not count.
std::uint64_t digest_of(const Json& value, bool is_protobuf) {
  std::uint64_t hash = 0;
  if (value.is_object()) {
    for (const auto& [key, item] : value.get_ref<const Json::object_t&>()) {
      const std::uint64_t part = digest_of(item, is_protobuf);
      if (part != 0) hash += mixed(part ^ stable_hash(key));
    }
  } else if (value.is_array()) {
    for (const Json& item : value) hash = mixed(hash + 1) + digest_of(item, is_protobuf);
  } else if (value.is_binary() && is_protobuf) {
    // The bytes may be a message whose maps are written in a random order.
    for (const std::uint8_t byte : value.get_binary()) hash += mixed(byte + 1U);
  } else {
    const std::string text = value.is_binary() ? std::string(bytes_in(value)) : scalar_text(&value);
    if (!text.empty() && text != "0") hash = stable_hash(text);
  }
  return hash;
}

}  // namespace

std::string scalar_text(const Json* value) {
  if (value == nullptr) return "";
  if (value->is_string()) return value->get<std::string>();
  if (value->is_boolean()) return value->get<bool>() ? "1" : "0";
  if (value->is_number_unsigned()) return std::to_string(value->get<std::uint64_t>());
  if (value->is_number_integer()) return std::to_string(value->get<std::int64_t>());
  return value->is_number() ? fmt::format("{}", value->get<double>()) : "";
}

// Many programs wrap the fields, as in {"type": "vote", "body": {"term": 3}}.
FieldFinder::FieldFinder(const Json& fields, bool is_protobuf, const FieldPaths& common)
    : root_(fields), is_protobuf_(is_protobuf), common_(common) {
  constexpr std::size_t kMaxFields = 200;
  const auto add_all = [this](const Json& object, const std::string& prefix) {
    for (const auto& [key, value] : object.get_ref<const Json::object_t&>()) {
      if (fields_.size() >= kMaxFields) return;
      fields_.push_back({plain_name(key), &key, &value});
      if (!prefix.empty() && !value.is_structured())
        fields_.push_back({prefix + fields_.back().name, &key, &value});
    }
  };
  fields_.reserve(2 * std::min(fields.size(), kMaxFields));
  if (fields.is_object()) add_all(fields, "");
  for (std::size_t next = 0; next < fields_.size();) {  // The list grows meanwhile.
    const Field& field = fields_[next++];
    if (field.value->is_object()) add_all(*field.value, std::string(field.name));
  }
}

const FieldPath* FieldFinder::path_of(FieldRole role) const {
  for (const FieldPaths* const paths : {own_, &common_}) {
    if (paths == nullptr) continue;
    if (const auto found = paths->find(role); found != paths->end()) return &found->second;
  }
  return nullptr;
}

const Json* FieldFinder::decoded(const Json* value) {
  if (!value->is_binary()) return value;
  std::optional<Json> nested = read_protobuf(bytes_in(*value));
  return nested ? &nested_.emplace_back(std::move(*nested)) : value;
}

const Json* FieldFinder::at(const FieldPath& path) {
  static const Json kZero = 0;
  const Json* value = &root_;
  for (const std::string& part : path) {
    value = decoded(value);
    const Json step = value->is_array() ? Json(part) : Json();
    if (const std::int64_t place = number_in(&step); place >= 0 && place < std::ssize(*value)) {
      value = &(*value)[static_cast<std::size_t>(place)];
    } else if (const auto found = value->find(part); found != value->end()) {
      value = &*found;
    } else {
      const bool is_number = part.find_first_not_of("0123456789") == std::string::npos;
      return is_protobuf_ && is_number ? &kZero : nullptr;
    }
  }
  return value;
}

const Json* FieldFinder::named(std::string_view plain) const {
  const auto found = std::ranges::find(fields_, plain, &Field::name);
  return found == fields_.end() ? nullptr : found->value;
}

// The outermost field wins, since the inner ones may belong to a command or a snapshot.
const Json* FieldFinder::find(FieldRole role) {
  const Json*& found = found_.at(static_cast<std::size_t>(role));
  if (const FieldPath* const path = path_of(role)) return found = at(*path);
  found = nullptr;
  for (const std::string& name : usual_names(role)) {
    const auto field = std::ranges::find(fields_, name, &Field::name);
    if (field == fields_.end()) continue;
    if (field - fields_.begin() < std::ssize(root_)) return found = field->value;
    if (found == nullptr) found = field->value;
  }
  return found;
}

std::int64_t FieldFinder::number(FieldRole role) {
  return number_in(find(role));
}

std::int64_t FieldFinder::ballot(FieldRole role) {
  const Json* const field = find(role);
  const Json* const pair = field == nullptr ? nullptr : decoded(field);
  if (pair == nullptr || !pair->is_structured() || pair->size() != 2) return number_in(field);
  const std::string first = pair->is_object() ? plain_name(pair->begin().key()) : "";
  const bool begins_with_proposer = first.ends_with("id") || first == "node" || first == "leader" ||
                                    first == "proposer" || first == "server";
  const std::int64_t round = number_in(begins_with_proposer ? &pair->back() : &pair->front());
  const std::int64_t proposer = proposer_in(begins_with_proposer ? pair->front() : pair->back());
  const bool fits = round >= -1 && round < ProtocolMessage::kMaxNumber / kBallotsInRound &&
                    proposer >= -1 && proposer < kBallotsInRound;
  return fits ? ballot_of(round, proposer) : kNoNumber;
}

std::optional<bool> FieldFinder::flag(FieldRole role) {
  const Json* const field = find(role);
  if (field == nullptr) return std::nullopt;
  const std::string text = plain_name(scalar_text(field));
  if (!field->is_string()) return !text.empty() && text != "0";
  return text == "ok" || text == "true" || text == "yes" || text == "success" || text == "granted";
}

std::vector<const Json*> FieldFinder::items(FieldRole role) {
  const Json* const field = find(role);
  std::vector<const Json*> all;
  if (field == nullptr) return all;
  if (field->is_array()) {
    for (const Json& item : *field) all.push_back(&item);
  } else if (field->is_binary() || (field->is_object() && !field->empty())) {
    all.push_back(field);
  }
  return all;
}

FieldFinder FieldFinder::inside(const Json& item) {
  FieldFinder finder(*decoded(&item), is_protobuf_, common_);
  finder.prefer(own_);
  return finder;
}

std::uint64_t FieldFinder::digest(const Json* value) const {
  return value == nullptr ? 0 : digest_of(*value, is_protobuf_);
}

bool FieldFinder::is_taken(const Json* value) const {
  return std::ranges::find(found_, value) != found_.end();
}

std::int64_t FieldFinder::highest_other_number() const {
  std::int64_t highest = kNoNumber;
  const auto see = [&](const Json& value) {
    if (!is_taken(&value)) highest = std::max(highest, number_in(&value));
  };
  for (const Field& field : fields_) see(*field.value);
  if (root_.is_array()) std::ranges::for_each(root_, see);
  return highest;
}

std::vector<FieldFinder::Field> FieldFinder::others() const {
  std::vector<Field> rest = fields_;
  std::erase_if(rest, [this](const Field& field) { return is_taken(field.value); });
  return rest;
}

std::string FieldFinder::found_text() const {
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < kFieldRoles; ++i) {
    const auto role = static_cast<FieldRole>(i);
    const FieldPath* const path = path_of(role);
    const auto field = std::ranges::find(fields_, found_.at(i), &Field::value);
    if (found_.at(i) == nullptr || (path == nullptr && field == fields_.end())) continue;
    const std::string name =
        path != nullptr ? fmt::format("{}", fmt::join(*path, "/")) : *field->key;
    const bool is_same = plain_name(name) == plain_name(name_of(role));
    parts.push_back(is_same ? name : fmt::format("{} as {}", name, name_of(role)));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace faultline::messages
