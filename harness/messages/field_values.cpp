#include "harness/messages/field_values.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>

#include "harness/core/protocol/protocol_message.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

constexpr std::int64_t kNoNumber = ProtocolMessage::kUnknown;
constexpr const char* kDigits = "0123456789";

std::uint64_t mixed(std::uint64_t hash) {
  hash = (hash ^ hash >> 31U) * 0x9e3779b97f4a7c15U;
  return hash ^ hash >> 29U;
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

std::string compared_text(const Json* value) {
  if (value == nullptr || (!value->is_structured() && !value->is_binary()))
    return scalar_text(value);
  if (value->is_binary() ? value->get_binary().empty() : value->empty()) return "";
  return fmt::format("#{:08x}", static_cast<std::uint32_t>(mixed(digest_of(*value, false))));
}

// Protocol Buffers have a negative number as a large one.
std::int64_t number_in(const Json* value) {
  constexpr double kMaxExact = 1e15;
  std::int64_t number = kNoNumber;
  if (value == nullptr) return number;
  if (value->is_number_integer()) number = value->get<std::int64_t>();
  if (value->is_number_float()) {
    const auto real = value->get<double>();
    if (std::abs(real) < kMaxExact && std::floor(real) == real) number = std::lround(real);
  }
  if (value->is_string()) {
    const auto& text = value->get_ref<const std::string&>();
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, number).ptr != end) return kNoNumber;
  }
  return number > kNoNumber && number <= ProtocolMessage::kMaxNumber ? number : kNoNumber;
}

std::int64_t node_number_in(const Json* value) {
  if (value == nullptr || !value->is_string()) return number_in(value);
  std::string text = value->get<std::string>();
  if (text.empty()) return 0;
  // All nodes may have the same port, so the number of the host comes first.
  const std::size_t colon = text.rfind(':');
  if (colon != std::string::npos && colon > 0 && text.find_last_of(kDigits, colon) == colon - 1)
    text.resize(colon);
  const Json digits = text.substr(text.find_last_not_of(kDigits) + 1);
  return number_in(&digits);
}

std::int64_t pair_of(const Json* round, const Json* proposer) {
  const std::int64_t first = number_in(round);
  const std::int64_t second = node_number_in(proposer);
  const bool fits = first >= -1 && first < ProtocolMessage::kMaxNumber / kBallotsInRound &&
                    second >= -1 && second < kBallotsInRound;
  return fits ? ballot_of(first, second) : kNoNumber;
}

std::optional<Json> parts_of_ballot(const Json& value) {
  constexpr std::size_t kMaxChars = 60;
  if (!value.is_string()) return std::nullopt;
  const auto& text = value.get_ref<const std::string&>();
  const std::size_t gap = text.size() > kMaxChars ? 0 : text.find_first_of(".:-_/,@");
  if (gap == 0 || gap == std::string::npos || gap + 1 == text.size()) return std::nullopt;
  const Json parts = Json::array({text.substr(0, gap), text.substr(gap + 1)});
  if (pair_of(&parts.front(), &parts.back()) == kNoNumber &&
      pair_of(&parts.back(), &parts.front()) == kNoNumber)
    return std::nullopt;
  return std::optional<Json>(std::in_place, parts);
}

bool says_yes(const Json& value) {
  const std::string text = plain_name(scalar_text(&value));
  if (!value.is_string()) return !text.empty() && text != "0";
  return text == "ok" || text == "true" || text == "yes" || text == "success" || text == "granted";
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
    const std::string text = value.is_binary() ? std::string(bytes_of(value)) : scalar_text(&value);
    if (!text.empty() && text != "0") hash = stable_hash(text);
  }
  return hash;
}

}  // namespace faultline::messages
