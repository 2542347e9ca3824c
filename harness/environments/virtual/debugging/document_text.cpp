#include "harness/environments/virtual/debugging/document_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::virtual_time {
namespace {

using DocumentFormat = nlohmann::json::input_format_t;

constexpr int kMaxDocumentDepth = 16;

// Writes the events of nlohmann's SAX parser as text. A method returns false to refuse the input.
class DocumentWriter {
 public:
  explicit DocumentWriter(int shown_depth) : shown_depth_(shown_depth) {}

  bool null() { return std::exchange(key_, {}).empty() ? add("null") : true; }
  bool boolean(bool value) { return add(value ? "true" : "false"); }
  bool number_integer(std::int64_t value) { return add(std::to_string(value)); }
  bool number_unsigned(std::uint64_t value) { return add(std::to_string(value)); }
  bool number_float(double value, const std::string&) { return add(fmt::format("{}", value)); }
  bool string(const std::string& value) {
    if (is_printable_text(value)) letters_ += value.size();
    return add(quoted_or_size(value));
  }
  bool binary(const nlohmann::json::binary_t& value) {
    return add(quoted_or_size(std::string(value.begin(), value.end())));
  }
  bool key(const std::string& name) {
    key_ = name + ":";
    letters_ += 2 * name.size();
    return is_printable_text(name);
  }
  bool start_object(std::size_t) { return open("{"); }
  bool end_object() { return close('}'); }
  bool start_array(std::size_t) { return open("["); }
  bool end_array() { return close(']'); }
  static bool parse_error(std::size_t, const std::string&, const std::exception&) { return false; }

  const std::string& text() const { return text_; }
  // Nearly any byte is a valid number, so only names and texts show that the format is right.
  bool is_convincing() const { return letters_ >= 4 && loose_values_ == 0; }

  // Between two documents there may be a value, such as the type of the next request.
  bool add(std::string_view value) {
    const std::string key = std::exchange(key_, {});
    const bool is_first = text_.empty() || text_.back() == '{' || text_.back() == '[';
    if (depth_ <= shown_depth_) {
      text_.append(is_first ? "" : " ").append(key).append(value);
    } else if (is_first) {
      text_ += "...";
    }
    return depth_ > 0 || ++loose_values_ <= 2;
  }

 private:
  bool open(std::string_view bracket) { return add(bracket) && ++depth_ <= kMaxDocumentDepth; }
  bool close(char bracket) {
    if (--depth_ <= shown_depth_) text_ += bracket;
    loose_values_ = 0;
    return true;
  }

  const int shown_depth_;
  int depth_ = 0;
  int loose_values_ = 0;
  std::size_t letters_ = 0;  // Those of keys count twice.
  std::string key_;
  std::string text_;
};

bool begins_list_or_map(std::string_view bytes, DocumentFormat format) {
  const auto first = static_cast<unsigned char>(bytes.front());
  if (format == DocumentFormat::json) return first == '{' || first == '[';
  if (format == DocumentFormat::cbor) return first > 0x80 && first <= 0xbf && first != 0xa0;
  return (first > 0x80 && first <= 0x9f && first != 0x90) || (first >= 0xdc && first <= 0xdf);
}

// The library recurses without a limit into those strings of CBOR that have no length.
bool may_exhaust_stack(std::string_view cbor) {
  constexpr std::ptrdiff_t kMaxOpenStrings = 500;
  return std::ranges::count(cbor, '\x5f') + std::ranges::count(cbor, '\x7f') > kMaxOpenStrings;
}

// Gives a decoded value to the writer as the parser would.
bool write_decoded(const Json& value, DocumentWriter& writer) {
  if (value.is_null()) return writer.null();
  if (value.is_string()) return writer.string(value.get_ref<const std::string&>());
  if (value.is_binary()) return writer.binary(value.get_binary());
  if (!value.is_structured()) return writer.add(value.dump());
  if (!(value.is_object() ? writer.start_object(0) : writer.start_array(0))) return false;
  for (auto item = value.begin(); item != value.end(); ++item) {
    // The decoder has turned keys that are numbers into texts, and these prove nothing.
    const bool has_bad_key = value.is_object() && (item.key() < "@" || !writer.key(item.key()));
    if (has_bad_key || !write_decoded(*item, writer)) return false;
  }
  return value.is_object() ? writer.end_object() : writer.end_array();
}

bool write_msgpack(std::string_view bytes, DocumentWriter& writer) {
  for (const auto decoder = messages::make_msgpack_decoder(false); !bytes.empty();) {
    const messages::DecodedValue decoded = decoder->next(bytes);
    if (!decoded.message || !write_decoded(decoded.message->fields, writer)) return false;
    bytes.remove_prefix(decoded.used);
  }
  return true;
}

bool write_parsed(std::string_view bytes, DocumentFormat format, DocumentWriter& writer) {
  if (format == DocumentFormat::cbor && may_exhaust_stack(bytes)) return false;
  std::istringstream input{std::string(bytes)};
  while (input.peek() != std::istringstream::traits_type::eof()) {
    if (!nlohmann::json::sax_parse(input, &writer, format, false)) return false;
    if (format == DocumentFormat::json) input >> std::ws;
  }
  return true;
}

std::optional<std::string> documents_in(std::string_view bytes, DocumentFormat format, int depth) {
  if (!begins_list_or_map(bytes, format)) return std::nullopt;
  DocumentWriter writer(depth);
  const bool is_read = format == DocumentFormat::msgpack ? write_msgpack(bytes, writer)
                                                         : write_parsed(bytes, format, writer);
  return is_read && writer.is_convincing() ? std::optional(writer.text()) : std::nullopt;
}

}  // namespace

bool is_printable_text(std::string_view bytes) {
  return std::ranges::all_of(bytes, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string quoted_or_size(std::string_view bytes) {
  constexpr std::size_t kMaxText = 80;
  if (!is_printable_text(bytes)) return fmt::format("<{} bytes>", bytes.size());
  return fmt::format("\"{}{}\"", bytes.substr(0, kMaxText), bytes.size() > kMaxText ? "..." : "");
}

std::optional<std::string> document_text(std::string_view bytes, std::size_t room) {
  constexpr std::size_t kMaxHeader = 16;
  std::string header;
  for (std::size_t at = 0; at <= kMaxHeader && 2 * at < bytes.size(); ++at) {
    for (const auto format :
         {DocumentFormat::json, DocumentFormat::msgpack, DocumentFormat::cbor}) {
      auto text = documents_in(bytes.substr(at), format, kMaxDocumentDepth);
      for (int depth = 3; text && header.size() + text->size() >= room && depth > 0; --depth) {
        text = documents_in(bytes.substr(at), format, depth);
      }
      if (text) return header + (header.empty() ? "" : " ") + *text;
    }
    header += fmt::format("{:02x}", static_cast<unsigned char>(bytes[at]));
  }
  return std::nullopt;
}

}  // namespace faultline::virtual_time
