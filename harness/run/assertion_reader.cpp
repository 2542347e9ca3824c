#include "harness/run/assertion_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace faultline {
namespace {

constexpr std::size_t kStdioBufferBytes = 4096;
constexpr std::array<std::string_view, 8> kNotFinite{"NaN", "-NaN", "Infinity", "-Infinity",
                                                     "nan", "-nan", "inf",      "-inf"};
// The only field of an object that an SDK writes has one of these names.
constexpr std::array<std::string_view, 3> kObjectNames{
    R"("antithesis_assert")", R"("antithesis_guidance")", R"("antithesis_sdk")"};

std::string without_trailing_space(std::string text) {
  text.erase(text.find_last_not_of(' ') + 1);
  return text;
}

}  // namespace

std::vector<std::string> AssertionReader::read(std::string_view bytes) {
  std::vector<std::string> objects;
  size_ += bytes.size();
  for (const char c : bytes) {
    if (c == '\0' || (depth_ == 0 && c != '{')) continue;
    take(c, objects);
    if (c == '{') last_brace_ = object_.size() - 1;
    if (c == '"') restart_at_name(objects);
  }
  return objects;
}

void AssertionReader::take(char c, std::vector<std::string>& objects) {
  if (is_in_string_) return take_in_string(c);
  const bool is_in_word = std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '-';
  if (is_in_word) {
    ++word_;
  } else {
    end_word();
  }
  object_ += c == '\n' || c == '\r' ? ' ' : c;
  is_in_string_ = c == '"';
  if (c == '{') ++depth_;
  if (c == '}' && --depth_ == 0) objects.push_back(std::exchange(object_, ""));
}

void AssertionReader::take_in_string(char c) {
  if (static_cast<unsigned char>(c) < ' ') {
    object_ += fmt::format("\\u{:04x}", static_cast<int>(c));
  } else {
    object_ += c;
  }
  is_in_string_ = c != '"' || is_escaped_;
  is_escaped_ = c == '\\' && !is_escaped_;
}

// NaN becomes "NaN".
void AssertionReader::end_word() {
  const std::size_t begin = object_.size() - std::exchange(word_, 0);
  if (std::ranges::count(kNotFinite, std::string_view(object_).substr(begin)) == 0) return;
  object_.insert(begin, 1, '"');
  object_ += '"';
}

// `{"antithesis_assert"` within an object shows that this object was cut off.
void AssertionReader::restart_at_name(std::vector<std::string>& objects) {
  constexpr std::size_t kMaxLength = 64;  // of the brace, an indentation and the name
  if (last_brace_ == 0 || last_brace_ >= object_.size()) return;
  if (object_.size() - last_brace_ > kMaxLength) return;
  const std::size_t name = object_.find_first_not_of(" \t", last_brace_ + 1);
  if (std::ranges::count(kObjectNames, std::string_view(object_).substr(name)) == 0) return;
  objects.push_back(without_trailing_space(object_.substr(0, last_brace_)));
  object_.erase(0, std::exchange(last_brace_, 0));
  depth_ = 1;
  word_ = 0;
  is_in_string_ = is_escaped_ = false;
}

std::string AssertionReader::rest() const {
  return without_trailing_space(object_);
}

bool AssertionReader::ends_at_full_buffer() const {
  return depth_ > 0 && size_ % kStdioBufferBytes == 0;
}

}  // namespace faultline
