#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "harness/import/records/brackets.hpp"
#include "harness/import/records/json_parser.hpp"
#include "harness/import/records/records.hpp"

namespace faultline::formats {
namespace {

constexpr std::string_view kJsonGaps = " \t\r\n,";

class JsonRecordReader : public RecordReader {
 public:
  JsonRecordReader(std::string_view text, bool is_python)
      : text_(text), parser_(text), lines_(text), is_python_(is_python) {}

  bool next(Record& record) override {
    if (!find_record()) return false;
    if (count_ == 1 && gap_.empty()) {
      gap_ = text_.substr(end_ - 1, at_ + 2 - end_);
      has_lines_ &= gap_.find('\n') != std::string_view::npos;
    }
    record.begin(at_, lines_.at(&text_[at_]));
    record.follows_list = has_list_ended_;
    if (parser_.parse(at_, record.tree, record)) {
      end_ = at_;
      if (count_ == 0)
        has_lines_ = text_.substr(0, end_).find('\n', record.offset) == std::string_view::npos;
      ++count_;
      return true;
    }
    if (!is_torn(record.offset)) return fail(fault_in(record));
    if (!is_last_field_whole(record.tree)) record.tear();
    record.is_torn = true;
    at_ = text_.size();
    return true;
  }

  // If each record has a line of its own, the next one begins where the text looks as it does
  // between the first two. Otherwise that could be between two objects inside a record.
  bool skip_to(std::size_t offset, Record& record) override {
    if (has_lines_) {
      const std::size_t gap = text_.find(gap_, std::max(offset, at_ - 1));
      if (gap == std::string_view::npos) return false;
      at_ = gap + gap_.size() - 1;
    }
    while (at_ < offset && !is_python_ && find_record() && text_[at_] == '{')
      at_ = std::min(form_end(text_, at_), text_.size());
    lines_ = LineCounter(text_.substr(std::min(at_, text_.size())));  // a sample needs no lines
    bool has_record = next(record);
    while (has_record && record.offset < offset) has_record = next(record);
    return has_record;
  }

  Result<void> finish(RecordedHistory& history) const override {
    if (!is_python_) return {};
    history.notes.emplace_back("it was read as printed Python dictionaries");
    history.nil_read_unconstrained = false;
    return {};
  }

 private:
  // Steps over what stands between records, and over the brackets of their lists.
  bool find_record() {
    for (; (at_ = text_.find_first_not_of(kJsonGaps, at_)) < text_.size(); ++at_) {
      if (text_[at_] != (is_in_list_ ? ']' : '[') || (!is_in_list_ && !begins_list())) return true;
      has_list_ended_ = has_list_ended_ || is_in_list_;
      is_in_list_ = !is_in_list_;
    }
    return is_in_list_ &&
           fail({text_.size(), "expected an operation or a ']', found the end of the file"});
  }

  // A bracket may also open the time of a line in a log.
  bool begins_list() const {
    const std::size_t first = text_.find_first_not_of(kJsonGaps, at_ + 1);
    return first < text_.size() && (text_[first] == '{' || text_[first] == ']');
  }

  bool is_cut(std::size_t begin) const {
    return text_.find('\n', begin) == std::string_view::npos &&
           form_end(text_, begin) == std::string_view::npos;
  }

  // Returns whether the writer of the last line did not come to its end.
  bool is_torn(std::size_t begin) const {
    return count_ > 0 && !is_in_list_ && text_[begin] == '{' && is_cut(begin);
  }

  // A comma at the end of a torn line shows it, unless that comma is a part of the value.
  bool is_last_field_whole(const Edn& map) const {
    if (map.items.empty() || text_[text_.find_last_not_of(" \t\r")] != ',') return false;
    const std::string_view last = map.items.back().source;
    return !last.empty() && last.end() != text_.end();
  }

  Fault fault_in(const Record& record) const {
    constexpr std::string_view kExpected = "expected an operation, a JSON object";
    const bool is_on_next_line =
        at_ > record.offset && at_ < text_.size() && text_[at_] == '{' && text_[at_ - 1] == '\n';
    if (at_ == text_.size() || text_[at_] == '\n' || is_on_next_line) {
      return {record.offset,
              fmt::format("{}{}", kExpected,
                          is_cut(record.offset) ? " (the last line, which is cut off)"
                                                : ", but this one is incomplete")};
    }
    if (text_[at_] == '[' || text_[at_] == '{') {
      const std::string_view before = text_.substr(record.offset, at_ - record.offset);
      if (std::ranges::count(before, text_[at_]) + 1 >= EdnReader::kMaxDepth) {
        return {at_, fmt::format("{}, found too many nested lists", kExpected)};
      }
    }
    const std::size_t end = text_.find_first_of(" \t\r\n:,[]{}", at_);
    return {at_, fmt::format("{}, found {}", kExpected,
                             excerpt(text_.substr(at_, std::max<std::size_t>(end - at_, 1))))};
  }

  std::string_view text_;
  JsonParser parser_;
  LineCounter lines_;
  bool is_python_;
  std::size_t at_ = 0;
  std::size_t end_ = 0;  // of the last record
  std::size_t count_ = 0;
  std::string_view gap_;  // from the last brace of the first record to the first of the second
  bool has_lines_ = false;
  bool is_in_list_ = false;
  bool has_list_ended_ = false;
};

}  // namespace

std::optional<Records> json_records(const Source& source, const Schema& given) {
  const std::string_view text = source.text();
  std::size_t first = text.find_first_not_of(kJsonGaps);
  if (first < text.size() && text[first] == '[')
    first = text.find_first_not_of(kJsonGaps, first + 1);
  if (first >= text.size() || text[first] != '{') return std::nullopt;
  const std::size_t name = text.find_first_not_of(kJsonGaps, first + 1);
  if (name >= text.size() || (text[name] != '"' && text[name] != '\'')) return std::nullopt;
  return Records(source, given, [text, is_python = text[name] == '\''] {
    return std::make_unique<JsonRecordReader>(text, is_python);
  });
}

}  // namespace faultline::formats
