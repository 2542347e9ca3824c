#include "harness/messages/wire/fields_text.hpp"

#include "harness/messages/wire/protobuf.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

struct FieldsDetail {
  int depth;          // Containers at this depth are not opened.
  std::size_t items;  // An inner list shows this many items.
  std::size_t chars;  // A text shows this many characters.
};

constexpr FieldsDetail kFieldsDetails[] = {
    {16, SIZE_MAX, SIZE_MAX}, {8, 3, 40}, {8, 1, 24}, {3, 1, 24}, {2, 1, 24}, {1, 1, 16}};

// It stops soon after the text has grown too long.
struct FieldsWriter {
  FieldsDetail detail;
  std::size_t max;
  std::string text = {};

  void printable(std::string_view bytes) {
    const std::size_t shown = std::min(detail.chars, max);
    for (const char c : bytes.substr(0, shown)) {
      if (c == '"' || c == '\\' || c == '\n') text += '\\';
      text += c == '\n' ? 'n' : c >= ' ' && c <= '~' ? c : '?';
    }
    if (bytes.size() > shown) text += "...";
  }

  void quoted(std::string_view bytes) {
    text += '"';
    printable(bytes);
    text += '"';
  }

  void binary(std::string_view bytes, int depth) {
    if (std::ranges::all_of(bytes, [](char c) { return c >= ' ' && c <= '~'; })) {
      return quoted(bytes);
    }
    if (depth < detail.depth && could_begin_protobuf(bytes)) {
      if (const auto nested = read_protobuf(bytes)) return value(*nested, depth);
    }
    text += "<" + std::to_string(bytes.size()) + (bytes.size() == 1 ? " byte>" : " bytes>");
  }

  void container(const Json& json, int depth) {
    const bool is_list = json.is_array();
    const std::size_t limit = depth >= detail.depth  ? 0
                              : is_list && depth > 0 ? detail.items
                                                     : SIZE_MAX;
    text += is_list ? '[' : '{';
    std::size_t shown = 0;
    for (auto item = json.begin(); item != json.end() && text.size() <= max; ++item) {
      if (!is_list && item->is_null()) continue;
      if (shown > 0) text += ' ';
      if (shown++ == limit) {
        text += "...";
        break;
      }
      if (!is_list) {
        printable(item.key());
        text += ':';
      }
      value(*item, depth + 1);
    }
    text += is_list ? ']' : '}';
  }

  void value(const Json& json, int depth) {
    if (json.is_structured()) return container(json, depth);
    if (json.is_binary()) return binary(bytes_of(json), depth);
    if (json.is_string()) return quoted(json.get_ref<const std::string&>());
    text += json.dump();
  }
};

}  // namespace

std::string fields_text(const Json& fields, std::size_t max) {
  std::string text;
  for (const FieldsDetail& detail : kFieldsDetails) {
    FieldsWriter writer{detail, max};
    writer.value(fields, 0);
    text = std::move(writer.text);
    if (text.size() <= max) return text;
  }
  const std::size_t dots = std::min<std::size_t>(max, 3);
  return text.substr(0, max - dots) + std::string(dots, '.');
}

}  // namespace faultline::messages
