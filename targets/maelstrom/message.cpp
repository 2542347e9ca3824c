#include "targets/maelstrom/message.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline::maelstrom {
namespace {

constexpr std::array kErrors{
    ErrorCode{0, "timeout", false},
    ErrorCode{1, "node-not-found", true},
    ErrorCode{kNotSupported, "not-supported", true},
    ErrorCode{11, "temporarily-unavailable", true},
    ErrorCode{kMalformedRequest, "malformed-request", true},
    ErrorCode{13, "crash", false},
    ErrorCode{14, "abort", true},
    ErrorCode{kKeyDoesNotExist, "key-does-not-exist", true},
    ErrorCode{21, "key-already-exists", true},
    ErrorCode{kPreconditionFailed, "precondition-failed", true},
    ErrorCode{30, "txn-conflict", true},
};

// What is no UTF-8 becomes U+FFFD.
std::string dump(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string text_as_json(const std::string& text) {
  const auto is_plain = [](char c) { return c >= '#' && c <= '~' && c != '\\'; };
  return std::ranges::all_of(text, is_plain) ? '"' + text + '"' : dump(text);
}

// Appends the JSON of a value, but no further elements once `text` has more than `most` bytes: a
// read may have thousands, of which a few are shown. On short messages it is much faster than
// dump().
void append_json(const Json& value, std::size_t most, std::string& text) {
  if (value.is_number_unsigned()) {
    text += std::to_string(value.get<std::uint64_t>());
  } else if (value.is_number_integer()) {
    text += std::to_string(value.get<std::int64_t>());
  } else if (value.is_structured()) {
    text += value.is_array() ? '[' : '{';
    for (auto item = value.begin(); item != value.end() && text.size() <= most; ++item) {
      if (item != value.begin()) text += ',';
      if (value.is_object()) text += text_as_json(item.key()) + ':';
      append_json(*item, most, text);
    }
    text += value.is_array() ? ']' : '}';
  } else {
    text += value.is_string() ? text_as_json(value.get_ref<const std::string&>()) : dump(value);
  }
}

std::string shortened(std::string text, std::size_t most) {
  if (text.size() <= most) return text;
  text.resize(most);
  while (!text.empty() && (static_cast<unsigned char>(text.back()) & 0xC0U) == 0x80U) {
    text.pop_back();
  }
  if (!text.empty() && static_cast<unsigned char>(text.back()) >= 0xC0U) text.pop_back();
  return text + "...";
}

}  // namespace

Result<Message> read_message(std::string_view line) {
  Json json = Json::parse(line, nullptr, false);
  // The parser skips a byte order mark, and stops at a zero byte.
  const bool has_more = line.starts_with('\xEF') || line.find('\0') != std::string_view::npos;
  if (json.is_discarded() || has_more) return Error{"it is not JSON"};
  if (!json.is_object()) return Error{"it is no JSON object"};
  for (const char* name : {"src", "dest"}) {
    const auto found = json.find(name);
    if (found == json.end()) return Error{"it has no '" + std::string(name) + "'"};
    if (!found->is_string()) return Error{"its '" + std::string(name) + "' is no text"};
  }
  const auto body = json.find("body");
  if (body == json.end() || !body->is_object()) return Error{"it has no 'body' that is an object"};
  for (const auto& [name, value] : json.get_ref<const Json::object_t&>()) {
    if (name == "src" || name == "dest" || name == "body") continue;
    if (name != "id") {
      return Error{"only src, dest, body and id are allowed, not '" + printable(name) + "'"};
    }
    if (!value.is_number_integer()) return Error{"its 'id' is no integer"};
  }
  Message message{json["src"], json["dest"], std::move(*body), std::string(line),
                  json.contains("id")};
  return {boost::system::in_place_value, std::move(message)};
}

Message make_message(std::string src, std::string dest, Json body) {
  Message message{std::move(src), std::move(dest), std::move(body), {}};
  message.line = fmt::format(R"({{"src":{},"dest":{},"body":)", text_as_json(message.src),
                             text_as_json(message.dest));
  append_json(message.body, std::string::npos, message.line);
  message.line += '}';
  return message;
}

std::string line_with_id(const Message& message, std::int64_t id) {
  if (message.has_id) return message.line;
  const std::string_view fields = std::string_view(message.line).substr(message.line.find('{') + 1);
  return fmt::format("{{\"id\":{},{}", id, fields);
}

Json body_with_exact_numbers(const Message& message) {
  const std::string& line = message.line;
  std::string changed;
  bool is_changed = false;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end) {
    end = std::max(begin + 1,
                   std::min(line.find_first_not_of("+-.0123456789eE", begin), line.size()));
    if (line[begin] == '"') {
      while (end < line.size() && line[end] != '"') end += line[end] == '\\' ? 2 : 1;
      ++end;
    }
    const std::string_view token = std::string_view(line).substr(begin, end - begin);
    std::int64_t number = 0;
    const auto read = std::from_chars(token.data(), token.data() + token.size(), number);
    const bool is_long =
        read.ec == std::errc::result_out_of_range && read.ptr == token.data() + token.size();
    is_changed = is_changed || is_long;
    changed += is_long ? fmt::format("\"{}\"", token) : token;
  }
  return is_changed ? Json::parse(changed).at("body") : message.body;
}

std::string type_of(const Json& body) {
  const auto found = body.find("type");
  return found != body.end() && found->is_string() ? found->get<std::string>() : "";
}

std::optional<std::int64_t> number_in(const Json& body, const char* name) {
  const auto found = body.find(name);
  if (found == body.end() || !found->is_number_integer()) return std::nullopt;
  return found->get<std::int64_t>();
}

bool is_setup(const Message& message) {
  static constexpr std::array<std::string_view, 4> kTypes{"init", "init_ok", "topology",
                                                          "topology_ok"};
  return std::ranges::find(kTypes, type_of(message.body)) != kTypes.end();
}

std::string brief(const Json& body, std::size_t room) {
  const std::size_t room_of_value = room * 2 / 5;
  static constexpr std::array<std::string_view, 3> kOfEach{"type", "msg_id", "in_reply_to"};
  std::string text = type_of(body);
  if (text.empty()) text = "message";
  if (!body.is_object()) return text;
  for (const auto& [name, value] : body.get_ref<const Json::object_t&>()) {
    if (std::ranges::find(kOfEach, name) != kOfEach.end() || text.size() >= room) continue;
    std::string shown;
    if (value.is_string()) {
      shown = value.get_ref<const std::string&>().substr(0, room_of_value + 1);
    } else {
      append_json(value, room_of_value, shown);
    }
    text.append(" ").append(name).append("=").append(shortened(std::move(shown), room_of_value));
  }
  return printable(shortened(std::move(text), room + room_of_value));
}

ErrorCode error_of(std::int64_t code) {
  const auto* const found = std::ranges::find(kErrors, code, &ErrorCode::code);
  return found == kErrors.end() ? ErrorCode{13, "unknown", false} : *found;
}

Json error_body(int code, std::string text) {
  return {{"type", "error"}, {"code", code}, {"text", std::move(text)}};
}

}  // namespace faultline::maelstrom
