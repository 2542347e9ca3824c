#include <algorithm>
#include <cctype>
#include <string>
#include <vector>

#include "harness/import/records/log_payload.hpp"
#include "harness/import/times/time_stamp.hpp"

namespace faultline {
namespace {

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

}  // namespace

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
