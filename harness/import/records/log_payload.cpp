#include "harness/import/records/log_payload.hpp"

#include <algorithm>
#include <cctype>
#include <string>
#include <vector>

#include "harness/import/records/brackets.hpp"
#include "harness/import/records/test_sections.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/times/time_stamp.hpp"

namespace faultline {
namespace {

constexpr std::string_view kSpaceOrTab = " \t";

std::string_view take_word(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_of(kSpaceOrTab), text.size());
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(std::min(text.find_first_not_of(kSpaceOrTab, end), text.size()));
  return word;
}

// 0 :invoke :read nil
bool is_words(std::string_view text) {
  const std::string_view process = take_word(text);
  const std::string_view type = take_word(text);
  const bool named =
      process == ":nemesis" || process.find_first_not_of("0123456789") == std::string_view::npos;
  return named && text.starts_with(':') && is_one_of(type, {":invoke", ":ok", ":fail", ":info"});
}

// [14532933,0,"invoke","read"]; a time in brackets has no comma there.
bool is_columns(std::string_view text) {
  const std::size_t end = text.find_first_not_of("0123456789", 1);
  return text.starts_with('[') && end > 1 && end < text.size() && text[end] == ',';
}

// {'f': 'read', ...}, as Python prints a dictionary; other programs print some, too.
bool is_dictionary_of_op(std::string_view text) {
  return text.starts_with("{'") && contains_any(text, {"'f': ", "'op': ", "'operation': "});
}

bool begins_op(std::string_view text) {
  constexpr std::string_view kMaps[] = {"{:", "{\"", "#jepsen.history.Op{", "#knossos.op.Op{"};
  constexpr std::string_view kFirsts = "[{#:0123456789";
  if (text.empty() || kFirsts.find(text.front()) == std::string_view::npos) return false;
  return is_columns(text) || is_words(text) || is_dictionary_of_op(text) ||
         std::any_of(std::begin(kMaps), std::end(kMaps), [&](std::string_view map) {
           return text.starts_with(map) || (text.front() == '[' && text.substr(1).starts_with(map));
         });
}

bool is_map_of_op(std::string_view text) {
  return begins_op(text) && contains_any(text, {":f ", "\"f\""});
}

// What is no part of another program's message.
bool is_surely_op(std::string_view text) {
  return is_words(text) || is_map_of_op(text) ||
         (is_columns(text) && text.find("\"invoke\"") != std::string_view::npos);
}

// Whether a line that begins no op is some program's message: several words, none of which may have
// been a part of an op.
bool is_message(std::string_view text) {
  std::string_view rest = text.substr(std::min(text.find_first_not_of(kSpaceOrTab), text.size()));
  take_word(rest);
  return !rest.empty() &&
         !contains_any(text, {"{", "}", "[", "]", "\"", ":invoke", ":ok", ":fail", ":info"});
}

// The part of the line that is an op: it begins at one of its first words, or behind the name or
// number that a search puts before it (h.edn:17:).
std::string_view payload_of(std::string_view line) {
  constexpr int kMostWords = 12;
  constexpr std::string_view kEndsOfNames = ":]|";
  line.remove_prefix(std::min(line.find_first_not_of(kSpaceOrTab), line.size()));
  for (int i = 0; i < kMostWords && !line.empty(); ++i) {
    if (begins_op(line)) return line;
    std::string_view rest = line;
    const std::string_view word = take_word(rest);
    const std::size_t end = std::min(word.find_first_of("\"{"), word.size() - 1);
    for (std::size_t at = 0; at < end; ++at) {
      const bool is_end = kEndsOfNames.find(word[at]) != std::string_view::npos;
      if (is_end && begins_op(line.substr(at + 1))) return line.substr(at + 1);
    }
    // Another program's output did not end its line: waiting...{:process 1
    if (end > 0 && word[end] == '{' && is_map_of_op(line.substr(end))) return line.substr(end);
    // What is quoted or in braces is no log's, but a part of something else.
    if (word.find_first_of("\"{") != std::string_view::npos) break;
    line = rest;
  }
  return {};
}

// As it was before it was quoted for a log. What else stands behind a backslash can only be in a
// string of the op, and is left to its reader.
void unquote(std::string_view quoted, std::string& text) {
  text.clear();
  for (std::size_t at = 0; at < quoted.size(); ++at) {
    const char c = quoted[at];
    if (c != '\\' || at + 1 == quoted.size()) {
      text += c;
      continue;
    }
    const char escaped = quoted[++at];
    if (escaped == '"' || escaped == '\\') {
      text += escaped;
    } else if (escaped == 'n' || escaped == 'r' || escaped == 't') {
      text += escaped == 't' ? '\t' : ' ';
    } else {
      text += escaped == 'x' ? "\\u00" : std::string{'\\', escaped};
    }
  }
}

struct LoggedOp {
  std::string_view before;
  std::string_view text;  // empty: there is none
};

// Logs that give each part a name quote a text with blanks: msg="{\"process\": 1, ...}"
LoggedOp quoted_op(std::string_view line, std::string& scratch) {
  constexpr std::string_view kOpening = "=\"";
  constexpr std::string_view kFirsts = "[{#:0123456789";
  for (std::size_t at = 0; (at = line.find(kOpening, at)) != std::string_view::npos;) {
    const std::size_t begin = at + kOpening.size();
    const std::size_t end = string_end(line, begin - 1);  // npos: it was cut off
    at = std::min(end, line.size());
    if (begin == line.size() || kFirsts.find(line[begin]) == std::string_view::npos) continue;
    unquote(line.substr(begin, end == std::string_view::npos ? end : end - 1 - begin), scratch);
    const bool is_named = begins_op(scratch) && scratch.find("\"op") != std::string::npos;
    if (is_named || is_surely_op(scratch)) return {line.substr(0, begin), scratch};
  }
  return {};
}

LoggedOp op_in(std::string_view line, std::string& scratch) {
  const std::string_view op = payload_of(line);
  if (op.empty()) return quoted_op(line, scratch);
  return {line.substr(0, line.size() - op.size()), op};
}

// Another program's output did not end its line, and where it ends cannot be seen:
// waiting...5 :ok :read 3
bool holds_glued_words(std::string_view text) {
  text = text.substr(0, text.find_first_of("\"{[("));
  std::string_view before;
  while (!text.empty()) {
    const std::string_view word = take_word(text);
    const bool is_type = is_one_of(word, {":invoke", ":ok", ":fail", ":info"});
    const bool is_process = !before.empty() && ((before.back() >= '0' && before.back() <= '9') ||
                                                before.ends_with(":nemesis"));
    if (is_type && is_process && text.starts_with(':')) return true;
    before = word;
  }
  return false;
}

// Returns the length of the name of a service, as Compose writes it: "client-1  | ".
std::size_t length_of_service(std::string_view line) {
  const auto is_in_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  };
  const auto name =
      static_cast<std::size_t>(std::ranges::find_if_not(line, is_in_name) - line.begin());
  const std::size_t bar = line.find_first_not_of(' ', name);
  if (name == 0 || bar == name || bar >= line.size() || line[bar] != '|') return 0;
  return std::min(bar + 2, line.size());
}

// Also of a pod, "[pod/kv-0/client] ", of a time as RFC 3339 has it, and of a stream, "stdout F ".
std::size_t length_of_prefix(std::string_view line) {
  constexpr std::size_t kDay = 10;  // 2026-05-02T
  std::size_t at = length_of_service(line);
  while (at < line.size()) {
    const std::string_view rest = line.substr(at);
    std::string_view word = rest.substr(0, rest.find(' '));
    const bool is_stream = rest.starts_with("stdout F") || rest.starts_with("stderr F");
    if (is_stream) word = rest.substr(0, word.size() + 2);
    const bool is_time = word.size() > kDay && word[kDay] == 'T' &&
                         word.find_first_of(",;\t") == std::string_view::npos && time_of_text(word);
    if (!is_stream && !is_time && !(word.starts_with("[pod/") && word.ends_with(']'))) break;
    at += std::min(word.size() + 1, rest.size());
  }
  return at;
}

// The first two prefixes must be alike but for their digits. In "key | f | value" a table has its
// first column where a log has its prefix.
bool has_prefixes(std::string_view log) {
  constexpr std::uint32_t kFirstLines = 20;
  std::vector<std::string> prefixes;
  std::string scratch;
  Lines lines(log);
  for (Line line; prefixes.size() < 2 && lines.next(line) && line.number <= kFirstLines;) {
    const std::string_view text = without_colours(line.text, scratch);
    const std::size_t length = length_of_prefix(text);
    if (length == 0) continue;
    if (text.find('|', length) != std::string_view::npos) return false;
    std::erase_if(prefixes.emplace_back(text.substr(0, length)),
                  [](unsigned char c) { return std::isdigit(c) != 0 || c == ' ' || c == '.'; });
  }
  return prefixes.size() == 2 && prefixes[0] == prefixes[1];
}

// Behind the control sequence at `at` (ECMA-48): ESC [ 31 m, or a text such as a CI system's marks,
// ESC _ ... BEL; another is ESC and a letter.
std::size_t end_of_sequence(std::string_view line, std::size_t at) {
  constexpr std::string_view kWithText = "]_P^X";
  const char kind = at + 1 < line.size() ? line[at + 1] : '\0';
  std::size_t end = at + 1;
  if (kind == '[') {
    end = line.find_first_not_of("0123456789;:?<=>!\"#$%&'()*+,-./ ", at + 2);
  } else if (kWithText.find(kind) != std::string_view::npos) {
    end = line.find_first_of("\x07\x1b", at + 2);
    if (end != std::string_view::npos && line[end] == '\x1b') ++end;  // ESC \ ends it, too
  } else if (kind == '(' || kind == ')') {
    ++end;
  }
  return std::min(end, line.size() - 1) + 1;
}

}  // namespace

std::string_view without_colours(std::string_view line, std::string& scratch) {
  constexpr char kEscape = '\x1b';
  if (line.find(kEscape) == std::string_view::npos) return line;
  scratch.clear();
  for (std::size_t at = 0; at < line.size();) {
    if (line[at] == kEscape) {
      at = end_of_sequence(line, at);
    } else {
      scratch += line[at++];
    }
  }
  return scratch;
}

Result<void> LogPayload::give_times(const Source& source, RecordedHistory& history) const {
  const auto has_time = [](const Op& op) { return op.time != 0; };
  if (history.order_is_told || std::ranges::any_of(history.ops, has_time)) return {};
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    history.ops[i].time = times[history.lines[i] - 1];
  }
  return clock.finish(source, history);
}

LogPayload payload_of_log(std::string_view log) {
  LogPayload payload;
  TestSections tests;
  Lines lines(log);
  std::string scratch;
  std::string unquoted;
  for (Line line; lines.next(line);) {
    const std::string_view text = without_colours(line.text, scratch);
    const auto [before, op] = op_in(text, unquoted);
    Time time = 0;
    if (!op.empty()) {
      ++payload.ops;
      time = payload.clock.next(before);
      tests.see_op(before, line);
    } else if (!line.is_blank()) {
      payload.skipped.see(line.number);
      payload.is_noise = payload.is_noise && is_message(text);
      tests.see_text(text, line);
      if (!payload.fault && holds_glued_words(text)) {
        payload.fault =
            Fault{line.offset,
                  "expected an op at the beginning of a line or after a space, found one after the "
                  "text of another program; put a line break between them"};
      }
    }
    payload.times.push_back(time);
    payload.text += op;
    if (line.terminated) payload.text += '\n';
  }
  if (!payload.fault) payload.fault = tests.second();
  return payload;
}

bool holds_ops(std::string_view log) {
  std::string scratch;
  std::string unquoted;
  Lines lines(log);
  for (Line line; lines.next(line);) {
    if (is_surely_op(op_in(without_colours(line.text, scratch), unquoted).text)) return true;
  }
  return false;
}

std::optional<LogPayload> without_prefixes(std::string_view log) {
  if (!has_prefixes(log)) return std::nullopt;
  LogPayload payload;
  std::string scratch;
  Lines lines(log);
  for (Line line; lines.next(line);) {
    const std::string_view text = without_colours(line.text, scratch);
    const std::size_t length = length_of_prefix(text);
    if (length > 0) payload.text += text.substr(length);
    if (length == 0 && !line.is_blank()) payload.skipped.see(line.number);
    payload.times.push_back(payload.clock.next(text.substr(0, length)));
    if (line.terminated) payload.text += '\n';
  }
  return payload;
}

}  // namespace faultline
