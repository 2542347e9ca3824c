#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/import/records/bare_words.hpp"
#include "harness/import/records/brackets.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::string_view kBeyond =
    "this YAML is more than a list of ops with plain values; convert it to JSON first: python3 -c "
    "'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))' < FILE";

// What is behind a '#' that follows a blank, outside of quotes, is a comment.
std::string_view without_comment(std::string_view line) {
  char quote = '\0';
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (quote != '\0') {
      if (c == '\\' && quote == '"') ++at;
      if (c == quote) quote = '\0';
    } else if ((c == '"' || c == '\'') && (at == 0 || line[at - 1] == ' ' || line[at - 1] == '[')) {
      quote = c;
    } else if (c == '#' && (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t')) {
      return line.substr(0, at);
    }
  }
  return line;
}

// name: value. False: the line is something else.
bool split_member(std::string_view text, std::string_view& name, std::string_view& value) {
  std::size_t colon = text.find(": ");
  if (colon == std::string_view::npos && text.ends_with(':')) colon = text.size() - 1;
  if (colon == std::string_view::npos || colon == 0) return false;
  name = without_blanks(text.substr(0, colon));
  value = without_blanks(text.substr(colon + 1));
  const bool is_quoted = name.size() > 2 && name.front() == name.back() &&
                         (name.front() == '"' || name.front() == '\'');
  if (is_quoted) name = name.substr(1, name.size() - 2);
  return name.find_first_of(" \t\"'{}[],=(") == std::string_view::npos;
}

// 0x10, 010, 1_000, +1, .5, yes: what a reader of YAML may take for another value.
bool is_taken_in_many_ways(std::string_view value) {
  constexpr std::string_view kWords[] = {"yes", "no", "on", "off"};
  constexpr std::string_view kDigits = "0123456789_";
  if (std::ranges::count(kWords, letters_of(value)) > 0) return true;
  if (value.starts_with('+') || value.starts_with('.')) return true;
  if (value.starts_with('-')) value.remove_prefix(1);
  if (value.starts_with("0x") || value.starts_with("0o") || value.starts_with("0b")) return true;
  const bool is_number =
      !value.empty() && value.find_first_not_of(kDigits) == std::string_view::npos;
  const bool has_zeros = value.size() > 1 && value.front() == '0';
  return is_number && value.front() != '_' &&
         (has_zeros || value.find('_') != std::string_view::npos);
}

// Texts over several lines, anchors, tags, and maps in maps.
bool is_plain(std::string_view value) {
  if (value.empty()) return true;
  if (value.front() == '"') return string_end(value, 0) == value.size();
  if (value.front() == '\'') return value.size() > 1 && value.find('\'', 1) == value.size() - 1;
  if (value.front() == '[') {
    return value.back() == ']' && value.find_first_of("[{\"'", 1) == std::string_view::npos;
  }
  return std::string_view("|>&*!{%@`").find(value.front()) == std::string_view::npos &&
         value.find(": ") == std::string_view::npos && !is_taken_in_many_ways(value);
}

// Returns whether the text may be all that is left of a last line: a part of a name, or a dash.
bool is_beginning_of_field(std::string_view text) {
  return text.find(':') == std::string_view::npos && !text.starts_with("- ");
}

class YamlReader : public RecordReader {
 public:
  // `are_documents` says that each op is a document, and not the item of a list.
  YamlReader(std::string_view text, bool are_documents)
      : lines_(text), are_documents_(are_documents) {}

  bool next(Record& record) override {
    is_open_ = false;
    while (std::exchange(is_line_pending_, false) || lines_.next(line_)) {
      const std::string_view text = without_comment(line_.text);
      const std::string_view plain = without_blanks(text);
      const bool is_end = plain == "---" || plain == "...";
      const std::size_t indent = text.find_first_not_of(' ');
      if (is_open_ && (is_end || (plain.starts_with("- ") && indent == list_indent_))) {
        is_line_pending_ = true;
        return true;
      }
      if (is_end || plain.empty() || take(plain, indent, record)) continue;
      if (is_open_ && has_fields_ && !line_.terminated && is_beginning_of_field(plain)) break;
      return has_fields_ && fail({line_.offset, std::string(kBeyond)});
    }
    record.may_be_cut = !line_.terminated;
    return is_open_;
  }

  bool skip_to(std::size_t offset, Record& record) override {
    lines_.skip_to(offset);
    is_line_pending_ = false;
    while (!is_line_pending_ && lines_.next(line_)) {
      is_line_pending_ = without_blanks(line_.text).starts_with('-');
    }
    return next(record);
  }

  Result<void> finish(RecordedHistory& history) const override {
    history.notes.emplace_back("it was read as a list in YAML");
    return {};
  }

 private:
  void open(std::size_t indent, Record& record) {
    record.begin(line_.offset, line_.number);
    is_open_ = true;
    indent_ = indent;
  }

  bool take(std::string_view text, std::size_t indent, Record& record) {
    if (text.starts_with("- ")) {
      if (is_open_ || list_indent_.value_or(indent) != indent) return false;
      list_indent_ = indent;
      const std::size_t begin = std::min(text.find_first_not_of(' ', 1), text.size());
      text.remove_prefix(begin);
      indent += begin;
      open(indent, record);
      if (text.starts_with('{')) return take_flow(text, record);
    } else if (!is_open_ && are_documents_ && !list_indent_) {
      open(indent, record);
    } else if (!is_open_) {
      std::string_view name;
      std::string_view value;
      return !has_fields_ && split_member(text, name, value);  // ops: and the list below
    }
    return indent == indent_ && add(text, record);
  }

  bool take_flow(std::string_view text, Record& record) {
    if (!text.ends_with('}')) return false;
    text = text.substr(1, text.size() - 2);
    while (!text.empty()) {
      std::size_t end = 0;
      while (end < text.size() && text[end] != ',') {
        const char c = text[end];
        end = c == '"'   ? string_end(text, end)
              : c == '[' ? form_end(text, end)
              : c == '{' ? std::string_view::npos
                         : end + 1;
        if (end == std::string_view::npos) return false;
      }
      if (!add(without_blanks(text.substr(0, end)), record)) return false;
      text.remove_prefix(std::min(end + 1, text.size()));
    }
    indent_ = std::string_view::npos;  // no line goes on with it
    return true;
  }

  bool add(std::string_view field, Record& record) {
    std::string_view name;
    std::string_view value;
    if (!split_member(field, name, value) || !is_plain(value)) return false;
    record.add(name, bare_value(value, record));
    has_fields_ = true;
    return true;
  }

  Lines lines_;
  Line line_;
  bool is_line_pending_ = false;  // it has ended a record, and may begin the next
  bool are_documents_;
  std::optional<std::size_t> list_indent_;
  std::size_t indent_ = 0;  // of the fields of the open record
  bool is_open_ = false;
  bool has_fields_ = false;  // any record had one, so that the text is YAML
};

}  // namespace

std::optional<Records> yaml_records(const Source& source, const Schema& given) {
  const std::string_view text = source.text();
  Lines lines(text);
  for (Line line; lines.next(line);) {
    const std::string_view plain = without_blanks(without_comment(line.text));
    if (plain.empty() || plain == "---") continue;
    std::string_view name;
    std::string_view value;
    if (!plain.starts_with("- ") && !split_member(plain, name, value)) return std::nullopt;
    const bool are_documents = text.find("\n---", line.offset) != std::string_view::npos;
    return records_if_any(source, given, [text, are_documents] {
      return std::make_unique<YamlReader>(text, are_documents);
    });
  }
  return std::nullopt;
}

}  // namespace faultline::formats
