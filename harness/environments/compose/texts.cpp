#include "harness/environments/compose/texts.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <fstream>
#include <map>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline::compose_spec {

bool is_text(std::string_view text) {
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    if (length == 0 || text[0] == '\0') return false;
    text.remove_prefix(length);
  }
  return true;
}

Result<std::string> read_text(const std::filesystem::path& file) {
  constexpr std::uintmax_t kMaxFileSize = 1U << 20U;
  std::error_code failure;
  const auto status = std::filesystem::status(file, failure);
  if (failure) return Error{"cannot be read: " + failure.message()};
  if (!is_regular_file(status)) return Error{"is not a regular file"};
  const std::uintmax_t size = std::filesystem::file_size(file, failure);
  if (size > kMaxFileSize) return Error{"is larger than 1 MB"};
  std::string bytes(size, '\0');
  if (!std::ifstream(file, std::ios::binary).read(bytes.data(), std::streamsize(size))) {
    return Error{"cannot be read; check its permissions"};
  }
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) {
    return Error{"is encoded in UTF-16; save it as UTF-8"};
  }
  if (!is_text(bytes)) return Error{"has a NUL or bytes that are not UTF-8; save it as UTF-8"};
  std::string text;
  for (std::size_t i = bytes.starts_with("\xEF\xBB\xBF") ? 3 : 0; i < bytes.size(); ++i) {
    if (bytes[i] != '\r' || bytes[i + 1] != '\n') text += bytes[i];
  }
  return {boost::system::in_place_value, std::move(text)};
}

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (const char c : text) {
    if (c == separator) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

Result<Words> split_command(std::string_view text) {
  Words result;
  std::string word;
  bool has_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size() && !result.is_cut; ++i) {
    const char c = text[i];
    const auto is_unquoted = [&](std::string_view set) {
      return quote == 0 && set.find(c) != std::string_view::npos;
    };
    if (is_unquoted(" \t\r\n")) {
      if (std::exchange(has_word, false)) result.words.push_back(std::exchange(word, {}));
      continue;
    }
    if (is_unquoted(";&|<>")) {
      result.is_cut = true;
      if (c == '>' && word[0] >= '0' && word[0] <= '9') has_word = false;  // the 2 of "2>log"
      continue;
    }
    has_word = true;
    if (is_unquoted("()`")) {  // $(date +%s) and `date +%s` stay as they are, within one word.
      const std::size_t end = text.find(c == '`' ? '`' : ')', i + 1);
      if (end == std::string_view::npos || (c != '`' && (c == ')' || !word.ends_with('$')))) {
        return Error{"no shell runs this command; quote its ( ) and `"};
      }
      word += text.substr(i, end + 1 - i);
      i = end;
    } else if (c == '\\' && quote != '\'') {
      if (++i == text.size()) return Error{"the command ends with a backslash"};
      const std::size_t control = std::string_view("nt").find(text[i]);
      word += control == std::string_view::npos ? text[i] : "\n\t"[control];
    } else if (c == quote || is_unquoted("'\"")) {
      quote = c == quote ? '\0' : c;
    } else {
      word += c;
    }
  }
  if (quote != 0) return Error{"a quotation mark is not closed"};
  if (has_word) result.words.push_back(word);
  return result;
}

std::optional<Duration> parse_duration(std::string_view text) {
  static const std::map<std::string_view, double> kUnits = {
      {"ns", 1},  {"us", 1e3}, {"µs", 1e3},   {"ms", 1e6},
      {"s", 1e9}, {"m", 60e9}, {"h", 3600e9}, {"d", 86400e9}};
  constexpr std::string_view kNumber = "0123456789.";
  if (text == "0") return 0;
  double sum = 0;
  do {
    const std::size_t digits = std::min(text.find_first_not_of(kNumber), text.size());
    const std::size_t end = std::min(text.find_first_of(kNumber, digits), text.size());
    double number = 0;
    const auto [stop, failure] = std::from_chars(text.data(), text.data() + digits, number);
    const auto unit = kUnits.find(text.substr(digits, end - digits));
    if (failure != std::errc() || stop != text.data() + digits || unit == kUnits.end()) return {};
    sum += number * unit->second;
    text.remove_prefix(end);
  } while (!text.empty());
  if (sum > 1e18) return {};  // 31 years, so that adding it to a time cannot overflow
  return std::llround(sum);
}

}  // namespace faultline::compose_spec
