#include <algorithm>
#include <cctype>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/import/records/bare_words.hpp"
#include "harness/import/records/brackets.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/records/skipped_lines.hpp"
#include "harness/import/records/test_sections.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::size_t kNoSuchPlace = std::string_view::npos;
constexpr std::string_view kBlanksAndCommas = " \t\r\n,";
constexpr std::string_view kOpening = "{[(";
constexpr std::string_view kClosing = "}])";

bool begins_name(char c) {
  return std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '_';
}

bool goes_on(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.';
}

bool is_printed_op(const Edn& map, const Schema& given) {
  bool has_function = false;
  bool has_more = false;
  for (std::size_t i = 0; i < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    has_more = has_more || is_name_beside_function(name, given);
    has_function = has_function || is_name_of_function(name, given) ||
                   std::ranges::count(kNamesOfFunction, letters_of(name)) > 0;
  }
  return has_function && has_more;
}

// Reads one object into a record.
class PrintedObject {
 public:
  // The bracket at `at` opens it.
  PrintedObject(std::string_view text, std::size_t at, Record& record)
      : text_(text), at_(at), record_(record) {}

  // Returns false if no object begins there.
  bool read() { return members(record_.tree, 0); }
  std::size_t end() const { return at_; }
  // Says why a value of it may be something else than it seems; empty if none may.
  std::string_view unclear() const { return unclear_; }

 private:
  static constexpr int kDeepest = 20;

  void skip(std::string_view signs) {
    at_ = std::min(text_.find_first_not_of(signs, at_), text_.size());
  }
  char next() const { return at_ < text_.size() ? text_[at_] : '\0'; }

  // Where the name behind a blank ends that stands there; npos if there is none.
  std::size_t name_end(std::size_t at) const {
    if (at >= text_.size() || !begins_name(text_[at])) return kNoSuchPlace;
    while (at < text_.size() && goes_on(text_[at])) ++at;
    const bool is_told = at < text_.size() && text_[at] == (sign_ == '\0' ? ':' : sign_);
    const bool may_be_equal = sign_ == '\0' && at < text_.size() && text_[at] == '=';
    return is_told || may_be_equal ? at : kNoSuchPlace;
  }

  // Go prints it as nothing, so that the next name stands behind the blank. Where members are apart
  // by commas, that is a value with a colon in it.
  bool is_empty_text() const {
    const std::size_t at = text_.find_first_not_of(' ', at_);
    if (has_commas_ || at == at_ || name_end(at) == kNoSuchPlace) return false;
    const std::size_t end = text_.find_first_of(" ,}", at);
    return end != kNoSuchPlace && text_[end] != ',';
  }

  bool close(Edn& out, std::size_t begin) {
    if (at_ >= text_.size()) return false;
    out.source = text_.substr(begin, ++at_ - begin);
    return true;
  }

  bool members(Edn& out, int depth) {
    const std::size_t begin = at_++;
    out.kind = Edn::Kind::map;
    for (skip(kBlanksAndCommas); kClosing.find(next()) == kNoSuchPlace; skip(kBlanksAndCommas)) {
      const std::size_t end = name_end(at_);
      if (end == kNoSuchPlace) return false;
      out.items.push_back({Edn::Kind::text, text_.substr(at_, end - at_), {}});
      Edn& item = out.items.emplace_back();
      sign_ = text_[end];
      at_ = end + 1;
      if (is_empty_text()) continue;
      skip(" \t");
      if (!value(item, depth + 1)) return false;
      has_commas_ = has_commas_ || next() == ',';
    }
    return close(out, begin);
  }

  bool list(Edn& out, int depth) {
    const std::size_t begin = at_++;
    out.kind = Edn::Kind::vector;
    for (skip(kBlanksAndCommas); kClosing.find(next()) == kNoSuchPlace; skip(kBlanksAndCommas)) {
      if (!value(out.items.emplace_back(), depth + 1, true)) return false;
    }
    return close(out, begin);
  }

  bool value(Edn& out, int depth, bool is_item = false) {
    if (depth > kDeepest || at_ >= text_.size()) return false;
    const char first = next();
    if (first == '"' || first == '\'' || first == '`') return quoted(out, first);
    if (first == '{') return members(out, depth);
    if (first == '[') return list(out, depth);
    std::size_t word = at_;
    while (word < text_.size() && goes_on(text_[word])) ++word;
    const std::string_view name = text_.substr(at_, word - at_);
    const std::size_t open = std::min(text_.find_first_not_of(' ', word), text_.size());
    if (word < text_.size() && text_[word] == '(') return wrapped(out, name, word, depth);
    if (!name.empty() && begins_name(name[0]) && text_.substr(open).starts_with('{')) {
      at_ = open;  // behind the name of a type
      return members(out, depth);
    }
    return bare(out, is_item);
  }

  // Some(3) and Ok(3) are what they hold, and Err(Timeout) is an error.
  bool wrapped(Edn& out, std::string_view name, std::size_t open, int depth) {
    if (name != "Err" && name != "Some" && name != "Ok") return false;
    at_ = open + 1;
    Edn held;
    if (text_.substr(at_).starts_with("()")) {
      if (name == "Ok") held = {Edn::Kind::text, "ok", {}};
      at_ += 2;
    } else if (!value(held, depth + 1)) {
      return false;
    }
    out = name == "Err" ? Edn{Edn::Kind::map, name, {{Edn::Kind::text, "error", {}}, held}} : held;
    skip(" \t");
    return text_[std::min(at_++, text_.size() - 1)] == ')';
  }

  bool quoted(Edn& out, char quote) {
    std::string word;
    for (++at_; at_ < text_.size() && text_[at_] != quote; ++at_) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
      word += text_[at_];
    }
    out = record_.keep(std::move(word));
    return at_++ < text_.size();
  }

  // To a comma or a bracket, or the next name. What has a blank in it may be two things, unless it
  // is a time.
  bool bare(Edn& out, bool is_item) {
    const std::size_t begin = at_;
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == ',' || c == '\n' || kClosing.find(c) != kNoSuchPlace) break;
      if (kOpening.find(c) != kNoSuchPlace) return false;
      const bool is_blank = c == ' ' || c == '\t';
      if (is_blank && (is_item || name_end(text_.find_first_not_of(" \t", at_)) != kNoSuchPlace))
        break;
    }
    std::string_view word = text_.substr(begin, at_ - begin);
    while (word.ends_with(' ') || word.ends_with('\r')) word.remove_suffix(1);
    if (word.starts_with(':')) word.remove_prefix(1);  // a symbol of Ruby's
    const bool is_big = word.size() > 1 && word.ends_with('n') &&
                        word.find_first_not_of("-0123456789") == word.size() - 1;
    if (is_big) word.remove_suffix(1);
    if (word.find(' ') != kNoSuchPlace && !time_of_text(word)) {
      unclear_ = "a value in this object may continue after a space; write it as JSON";
    }
    if (word.starts_with("0xc0")) {
      unclear_ = "this object has a pointer instead of a value; write it as JSON";
    }
    out = bare_value(word, record_);
    return true;
  }

  std::string_view text_;
  std::size_t at_;
  Record& record_;
  char sign_ = '\0';  // between a name and its value
  bool has_commas_ = false;
  std::string_view unclear_;
};

class PrintedObjectReader : public RecordReader {
 public:
  PrintedObjectReader(std::string_view text, Schema given)
      : text_(text), last_line_(text.rfind('\n') + 1), lines_(text), given_(std::move(given)) {}

  bool next(Record& record) override {
    constexpr std::uint32_t kMostBefore = 30;
    while (!find_in_line(record)) {
      if (is_torn()) {
        record.begin(line_.offset, line_.number);
        record.tear();
        read_ = text_.size();
        return true;
      }
      if (!line_.is_blank() && read_ <= line_.offset) {
        skipped_.see(line_.number);
        tests_.see_text(line_.text, line_);
        if (read_ == 0 && line_.number >= kMostBefore) return false;
      }
      if (!lines_.next(line_)) return end();
    }
    if (tests_.second()) return fail(*tests_.second());
    return unclear_.empty() || fail({line_.offset, std::string(unclear_)});
  }

  bool skip_to(std::size_t offset, Record& record) override {
    lines_.skip_to(offset);
    return lines_.next(line_) && next(record);
  }

  Result<void> finish(RecordedHistory& history) const override {
    skipped_.note_in(history);
    return {};
  }

 private:
  // Returns whether the text ends, without a line feed, within what may be one more object.
  bool is_torn() const {
    if (read_ == 0 || line_.terminated) return false;
    std::size_t at = read_;
    while ((at = text_.find_first_of("{[", at)) != kNoSuchPlace) {
      at = form_end(text_, at);
      if (at == kNoSuchPlace) return true;
    }
    return false;
  }

  // A text in which no operation can be read is of another notation, and not at fault.
  bool end() {
    if (tests_.second()) return fail(*tests_.second());
    return read_ > 0 && unreadable_ &&
           fail({*unreadable_, "a value in this operation cannot be read; write it as JSON"});
  }

  // Looks for the next operation that begins on the current line.
  bool find_in_line(Record& record) {
    constexpr std::size_t kLongest = 1 << 16;
    const std::string_view to_its_end = text_.substr(0, line_.offset + line_.text.size());
    std::size_t at = std::max(line_.offset, read_);
    for (; (at = to_its_end.find_first_of("{[", at)) != kNoSuchPlace; ++at) {
      record.begin(at, line_.number);
      PrintedObject object(text_.substr(0, at + kLongest), at, record);
      const bool is_whole = object.read();
      if (!is_printed_op(record.tree, given_)) continue;
      if (!is_whole) {
        if (!unreadable_ && object.end() < last_line_) unreadable_ = at;  // else it is torn
        continue;
      }
      if (read_ <= line_.offset) tests_.see_op(line_.text.substr(0, at - line_.offset), line_);
      read_ = object.end();
      unclear_ = object.unclear();
      return true;
    }
    return false;
  }

  std::string_view text_;
  std::size_t last_line_;  // where the line without a line feed begins, or the end of the text
  Lines lines_;
  Line line_;
  Schema given_;
  TestSections tests_;
  SkippedLines skipped_;
  std::size_t read_ = 0;                   // the end of the last operation
  std::optional<std::size_t> unreadable_;  // the first operation with a value of an unknown form
  std::string_view unclear_;
};

}  // namespace

std::optional<Records> printed_records(const Source& source, const Schema& given) {
  return records_if_any(source, given, [text = source.text(), given] {
    return std::make_unique<PrintedObjectReader>(text, given);
  });
}

}  // namespace faultline::formats
