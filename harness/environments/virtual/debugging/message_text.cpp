#include "harness/environments/virtual/debugging/message_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <optional>
#include <utility>

#include "harness/environments/virtual/debugging/document_text.hpp"
#include "harness/environments/virtual/debugging/protobuf_text.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::size_t kLongestSummary = 200;
constexpr std::size_t kLongestWithValues = 400;
constexpr std::size_t kLongestMessage = 4096;

bool is_printable_ascii(char c) {
  return c >= ' ' && c <= '~';
}

bool is_ascii_text(char c) {
  return is_printable_ascii(c) || c == '\r' || c == '\n' || c == '\t';
}

// Appends each run of at least `shortest` printable characters, after a blank.
void append_words(std::string& summary, std::string_view bytes, std::ptrdiff_t shortest) {
  for (const auto* at = bytes.begin(); at != bytes.end() && summary.size() <= kLongestSummary;) {
    const auto* const begin = std::find_if(at, bytes.end(), is_printable_ascii);
    at = std::find_if_not(begin, bytes.end(), is_printable_ascii);
    if (at - begin < shortest) continue;
    if (!summary.empty()) summary += ' ';
    summary.append(begin, at);
  }
}

// Returns the first line if it is that of a request or response of HTTP/1, else an empty text.
std::string_view http_start_line(std::string_view bytes) {
  const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
  const bool is_http =
      line.starts_with("HTTP/1.") || line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0");
  return is_http && std::ranges::all_of(line, is_printable_ascii) ? line : std::string_view();
}

// Returns the data of a chunk of HTTP/1.1, "5\r\nhello\r\n", and any other bytes as they are.
std::string_view without_chunk(std::string_view bytes) {
  std::size_t size = 0;
  const auto read = std::from_chars(bytes.begin(), bytes.end(), size, 16);
  const std::string_view rest(read.ptr, bytes.end());
  const bool is_chunk = size > 0 && rest.size() > 4 && rest.size() - 4 == size &&
                        rest.starts_with("\r\n") && rest.ends_with("\r\n");
  return is_chunk ? rest.substr(2, size) : bytes;
}

// Most binary protocols have small numbers in wide fields, so a dot stands for each run of zeros.
void append_hex(std::string& summary, std::string_view bytes) {
  summary += ' ';
  for (const char c : bytes) {
    if (summary.size() > kLongestSummary) return;
    if (c != 0) summary += fmt::format("{:02x}", static_cast<unsigned char>(c));
    if (c == 0 && summary.back() != '.') summary += '.';
  }
}

std::optional<std::string> values_in(std::string_view bytes, std::size_t room) {
  constexpr std::size_t kMaxDecoded = 65'536;
  if (bytes.size() > kMaxDecoded) return std::nullopt;
  if (auto text = document_text(bytes, room)) return text;
  return protobuf_text(bytes);
}

std::string cut_to(std::size_t size, std::string text) {
  if (text.size() > size) text.replace(size - 3, text.size(), "...");
  return text;
}

void append_binary(std::string& summary, std::string_view bytes) {
  constexpr std::ptrdiff_t kShortestWord = 4;  // shorter runs occur in any binary data
  constexpr std::size_t kMinHex = 4;
  const std::size_t before = summary.size();
  append_words(summary, bytes.substr(0, kLongestMessage), kShortestWord);
  if (summary.size() == before && bytes.size() >= kMinHex) append_hex(summary, bytes);
}

}  // namespace

std::string summarize_message(std::string_view bytes) {
  constexpr std::string_view kEndOfHeaders = "\r\n\r\n";
  constexpr std::size_t kShortestText = 80;  // Binary data may follow so much text.
  std::string summary(http_start_line(bytes));
  if (!summary.empty()) {
    const std::size_t end = bytes.find(kEndOfHeaders);
    bytes = end == std::string_view::npos ? "" : bytes.substr(end + kEndOfHeaders.size());
  }
  const std::string_view first = bytes.substr(0, kLongestMessage);
  if (std::ranges::all_of(first.substr(0, kShortestText), is_ascii_text)) {
    append_words(summary, first, 1);
  } else {
    summary += fmt::format("{}{} bytes", summary.empty() ? "" : " ", bytes.size());
    const std::size_t room = kLongestWithValues - std::min(summary.size() + 1, kLongestSummary);
    if (const auto values = values_in(without_chunk(bytes), room)) {
      return cut_to(kLongestWithValues, summary + " " + *values);
    }
    append_binary(summary, without_chunk(bytes));
  }
  if (summary.empty()) return fmt::format("{} bytes", bytes.size());
  return cut_to(kLongestSummary, std::move(summary));
}

bool is_plain_text(std::string_view bytes) {
  return std::ranges::all_of(bytes.substr(0, kLongestMessage), is_ascii_text);
}

std::string escape_message(std::string_view bytes) {
  std::string text;
  for (const char c : bytes.substr(0, kLongestMessage)) {
    if (is_ascii_text(c) && c != '\\') {
      text += c;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
  }
  return bytes.size() > kLongestMessage ? text + "..." : text;
}

}  // namespace faultline::virtual_time
