#include "harness/import/formats/log_line.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/formats/literal_value.hpp"
#include "harness/import/records/bare_words.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

bool is_space_or_tab(char c) {
  return c == ' ' || c == '\t' || c == '\r';
}

std::string_view next_word(std::string_view line, std::size_t& at) {
  while (at < line.size() && is_space_or_tab(line[at])) ++at;
  const std::size_t begin = at;
  while (at < line.size() && !is_space_or_tab(line[at])) ++at;
  return line.substr(begin, at - begin);
}

bool is_all_digits(std::string_view word) {
  return !word.empty() &&
         std::all_of(word.begin(), word.end(), [](char c) { return c >= '0' && c <= '9'; });
}

bool is_process(std::string_view word) {
  return word == ":nemesis" || is_all_digits(word);
}

// A nemesis may say anything: its value is all up to a tab, be it one form of EDN or not.
LogMatch match_nemesis_value(std::string_view line, std::size_t at, LogLine& out) {
  const std::size_t end = std::min(line.find('\t', at), line.size());
  out.value = without_blanks(line.substr(at, end - at));
  out.error = without_blanks(line.substr(end));
  EdnReader reader(out.value);
  Edn form;
  const bool one_form =
      reader.next(form) == EdnReader::Outcome::form && form.source.size() == out.value.size();
  out.op.value = one_form ? form.value() : Value(out.value);
  return LogMatch::op;
}

// Takes nil, 3 or [3 4] at the end of a line. A long log has millions of these, and the reader of
// EDN would take twice as long for them.
bool take_plain_value(std::string_view text, LogLine& out) {
  const char* const end = text.data() + text.size();
  // Returns where the number at `begin` ends, if `behind` follows it, and otherwise null.
  const auto number = [end](const char* begin, char behind, std::int64_t& value) {
    const auto [rest, error] = std::from_chars(begin, end, value);
    return error == std::errc{} && (rest == end ? '\n' : *rest) == behind ? rest : nullptr;
  };
  std::int64_t first = 0;
  std::int64_t second = 0;
  if (text.front() == '[') {
    const char* const blank = number(text.data() + 1, ' ', first);
    if (blank == nullptr || number(blank + 1, ']', second) != end - 1) return false;
    out.op.value = Value(first, second);
  } else if (text != "nil") {
    if (number(text.data(), '\n', first) == nullptr) return false;
    out.op.value = Value(first);
  }
  out.value = text;
  return true;
}

LogMatch match_value(std::string_view line, std::size_t at, LogLine& out, Fault& fault) {
  while (at < line.size() && is_space_or_tab(line[at])) ++at;
  if (at == line.size()) {
    if (out.op.is_nemesis()) return LogMatch::op;
    fault = {at, "expected the value of the op, found the end of the line"};
    return LogMatch::fault;
  }
  if (out.op.is_nemesis()) return match_nemesis_value(line, at, out);
  if (take_plain_value(line.substr(at), out)) return LogMatch::op;
  EdnReader reader(line, at);
  Edn form;
  if (reader.next(form) != EdnReader::Outcome::form) {
    fault = reader.fault();
    return LogMatch::fault;
  }
  try {
    out.op.value = out.is_literal ? literal_value(form) : form.value();
  } catch (const std::range_error& error) {
    fault = {at, error.what()};
    return LogMatch::fault;
  }
  out.value = form.source;
  out.error = without_blanks(line.substr(reader.at()));
  return LogMatch::op;
}

// Behind a time in brackets, [ 1100000 ], if there is one at `at`.
std::size_t behind_time(std::string_view line, std::size_t at) {
  std::size_t begin = at;
  while (begin < line.size() && is_space_or_tab(line[begin])) ++begin;
  if (begin == line.size() || line[begin] != '[') return at;
  const std::size_t end = line.find_first_not_of("0123456789. \t", begin + 1);
  return end != std::string_view::npos && line[end] == ']' ? end + 1 : at;
}

}  // namespace

LogMatch match_log_line(std::string_view line, std::size_t at, SymbolCache& symbols, LogLine& out,
                        Fault& fault) {
  out = {.is_literal = out.is_literal};
  const bool is_logged = at > 0;
  at = behind_time(line, at);
  std::string_view process = next_word(line, at);
  std::string_view type = next_word(line, at);
  // Behind the name of a logger, a time may also stand without brackets.
  if (is_logged && is_process(type) && is_all_digits(process.substr(0, 1)) &&
      process.find_first_not_of("0123456789.") == std::string_view::npos) {
    process = std::exchange(type, next_word(line, at));
  }
  if (!is_process(process)) return LogMatch::no_op;
  const auto process_at = static_cast<std::size_t>(process.data() - line.data());
  const auto known = type.starts_with(':') ? op_type(type.substr(1)) : std::nullopt;
  if (!known) return LogMatch::no_op;
  const std::string_view f = next_word(line, at);
  if (f.size() < 2 || f.front() != ':') return LogMatch::no_op;

  out.op.type = *known;
  out.op.f = symbols.of(f.substr(1));
  out.op.process = kNemesis;
  if (process != ":nemesis") {
    std::int64_t number = -1;
    const auto end = process.data() + process.size();
    std::optional<Process> id;
    if (std::from_chars(process.data(), end, number).ec == std::errc{}) id = process_id(number);
    if (!id) {
      fault = {process_at, "expected a process from 0 to 2147483647"};
      return LogMatch::fault;
    }
    out.op.process = *id;
  }
  return match_value(line, at, out, fault);
}

Symbol error_of(const LogLine& line) {
  const bool keyword = line.error.starts_with(':');
  return error_symbol(keyword ? line.error.substr(1) : line.error);
}

bool looks_like_history_txt(std::string_view text) {
  Lines lines(text);
  Line line;
  while (lines.next(line) && line.is_blank()) {
  }
  SymbolCache symbols;
  LogLine parsed;
  Fault fault;
  return match_log_line(line.text, 0, symbols, parsed, fault) != LogMatch::no_op;
}

Result<RecordedHistory> read_history_txt(const Source& source, bool is_literal) {
  RecordedHistory history;
  history.format = "history-txt";
  history.nil_read_unconstrained = true;
  history.expect_op_a_line(source.text());
  SymbolCache symbols;
  LogLine parsed{.is_literal = is_literal};
  Fault fault;
  std::size_t continued = 0;
  Lines lines(source.text());
  for (Line line; lines.next(line);) {
    let_go_at_times(source, line.number, line.offset);
    if (line.is_blank()) continue;
    switch (match_log_line(line.text, 0, symbols, parsed, fault)) {
      case LogMatch::op:
        parsed.op.error = error_of(parsed);
        history.ops.push_back(std::move(parsed.op));
        history.lines.push_back(line.number);
        history.may_be_cut = !line.terminated;
        break;
      case LogMatch::fault:
        if (line.terminated) return source.error(line.offset + fault.offset, fault.what);
        drop_torn_line(line.number, history);
        break;
      case LogMatch::no_op:
        // Jepsen prints an error as it is, even if it has several lines.
        if (!history.ops.empty() && !history.ops.back().error.empty()) {
          ++continued;
        } else if (line.terminated) {
          return source.error(line.offset,
                              "expected an op: process, :type, :f and value, separated by tabs");
        } else {
          drop_torn_line(line.number, history);
        }
    }
  }
  if (continued > 0) {
    history.notes.push_back(
        fmt::format("lines that continue the error of an op, skipped: {}", continued));
  }
  return history;
}

}  // namespace faultline::formats
