#include "harness/import/formats/json_objects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/records/brackets.hpp"

namespace faultline::formats {
namespace {

constexpr std::string_view kSpace = " \t\r\n";
constexpr std::string_view kBetween = " \t\r\n,";
constexpr std::size_t kNoEnd = std::string_view::npos;

}  // namespace

JsonObjects::Outcome JsonObjects::next(std::string_view& object) {
  std::size_t begin = text_.find_first_not_of(end_ == 0 ? kSpace : kBetween, end_);
  if (end_ == 0 && begin != kNoEnd && text_[begin] == '[') {
    is_list_ = true;
    begin = text_.find_first_not_of(kSpace, begin + 1);
  }
  if (is_list_ && begin != kNoEnd && text_[begin] == ']') {
    is_list_ = false;
    begin = text_.find_first_not_of(kSpace, begin + 1);
  } else if (is_list_ && begin == kNoEnd) {
    begin_ = text_.size();
    return Outcome::fault;  // its end is missing
  }
  if (begin == kNoEnd) return Outcome::end;
  // Not beyond: all may be on one line.
  line_ +=
      static_cast<std::uint32_t>(std::ranges::count(text_.substr(begin_, begin - begin_), '\n'));
  begin_ = begin;
  if (text_[begin] != '{') return Outcome::fault;
  if (one_a_line_) {
    end_ = std::min(text_.find('\n', begin), text_.size());
    object = text_.substr(begin, end_ - begin);
    object = object.substr(0, object.find_last_not_of(kBetween) + 1);
    return Outcome::object;
  }
  return widen(object) ? Outcome::object : Outcome::fault;
}

bool JsonObjects::widen(std::string_view& object) {
  const std::size_t end = form_end(text_, begin_);
  if (end == kNoEnd) return false;
  end_ = end;
  one_a_line_ = end_ == text_.size() || text_[end_] == '\n' || text_.substr(end_, 2) == ",\n";
  object = text_.substr(begin_, end_ - begin_);
  return true;
}

std::string_view first_json_object(std::string_view text) {
  std::size_t begin = text.find_first_not_of(kSpace);
  if (begin != kNoEnd && text[begin] == '[') begin = text.find_first_not_of(kSpace, begin + 1);
  if (begin == kNoEnd || text[begin] != '{') return {};
  const std::size_t end = form_end(text.substr(0, begin + (std::size_t{1} << 20)), begin);
  return text.substr(begin, (end == kNoEnd ? text.size() : end) - begin);
}

Fault fault_of_json(std::string_view object) {
  for (std::size_t at = 0; at < object.size();) {
    const std::size_t length = utf8_length(object.substr(at));
    if (length == 0) {
      return {at, fmt::format(", found {}, which is no UTF-8; save the file as UTF-8",
                              show_byte(object[at]))};
    }
    at += length;
  }
  try {
    const auto parsed = nlohmann::json::parse(object);
  } catch (const nlohmann::json::parse_error& error) {
    if (error.byte > object.size()) return {};
    // What it stopped in lies between two of these.
    constexpr std::string_view kMarks = " \t\r\n:,[]{}";
    const std::size_t last = std::max<std::size_t>(error.byte, 1) - 1;
    const std::size_t before = last == 0 ? kNoEnd : object.find_last_of(kMarks, last - 1);
    const std::size_t begin = before == kNoEnd ? 0 : before + 1;
    const std::size_t end =
        std::max(last + 1, std::min(object.find_first_of(kMarks, begin), object.size()));
    return {begin, fmt::format(", found {}", excerpt(object.substr(begin, end - begin)))};
  } catch (const nlohmann::json::out_of_range&) {  // of a double
  }
  return {0, ", found a number of more than 64 bits, or too many lists in each other"};
}

}  // namespace faultline::formats
