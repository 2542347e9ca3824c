#include "harness/import/schema/time_names.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "harness/import/schema/other_names.hpp"

namespace faultline {
namespace {

bool is_upper(char c) {
  return c >= 'A' && c <= 'Z';
}

bool is_moment_word(std::string_view word) {
  return is_one_of(word, {"time", "timestamp", "ts", "t", "at", "stamp", "datetime", "clock",
                          "mono", "monotonic"});
}

// Which clock it is.
bool is_clock_word(std::string_view word) {
  return is_one_of(word, {"wall", "real", "unix", "utc", "event", "log", "logged", "rel", "abs",
                          "local", "relative", "recorded", "system"}) ||
         unit_named(word);
}

bool is_duration_word(std::string_view word) {
  return is_one_of(word, {"duration", "dur", "elapsed", "latency", "took", "taken", "lasted"});
}

bool is_call_word(std::string_view word) {
  return is_one_of(word, {"call", "called", "start", "started", "begin", "began", "invoke",
                          "invoked", "invocation", "inv", "request", "req", "sent", "issued",
                          "submitted", "t0", "requested", "tcall", "tstart"});
}

bool is_answer_word(std::string_view word) {
  return is_one_of(
      word, {"response", "resp", "res", "reply", "ret", "returned", "received", "recv", "ack"});
}

bool is_end_word(std::string_view word) {
  return is_one_of(word, {"return", "end", "ended", "finish", "finished", "complete", "completed",
                          "completion", "stop", "stopped", "done", "t1", "tend", "treturn", "acked",
                          "replied", "responded"}) ||
         is_answer_word(word);
}

bool is_known_word(std::string_view word) {
  return is_moment_word(word) || is_clock_word(word) || is_call_word(word) || is_end_word(word) ||
         is_duration_word(word);
}

// starttime is start and time: not all put a sign between them.
void add_word(std::string word, std::vector<std::string>& words) {
  constexpr std::string_view kEnds[] = {"timestamp", "time", "ts", "ns", "us", "ms"};
  for (const std::string_view end : kEnds) {
    if (is_known_word(word) || !word.ends_with(end) || word.size() == end.size()) continue;
    const std::string begin = word.substr(0, word.size() - end.size());
    const bool is_of_time = is_call_word(begin) || is_end_word(begin) || is_moment_word(begin);
    if (!is_of_time && !is_duration_word(begin)) continue;
    words.push_back(begin);
    word = end;
  }
  words.push_back(std::move(word));
}

}  // namespace

std::optional<Duration> unit_named(std::string_view word) {
  if (is_one_of(word, {"ns", "nano", "nanos", "nsec", "nanoseconds"})) return 1;
  if (is_one_of(word, {"us", "\u00b5s", "\u03bcs", "micro", "micros", "usec", "microseconds"}))
    return kMicrosecond;
  if (is_one_of(word, {"ms", "milli", "millis", "msec", "milliseconds"})) return kMillisecond;
  return is_one_of(word, {"s", "sec", "secs", "seconds"}) ? std::optional(kSecond) : std::nullopt;
}

std::vector<std::string> words_in(std::string_view name) {
  std::vector<std::string> words;
  std::string word;
  for (std::size_t at = 0; at <= name.size(); ++at) {
    const char c = at < name.size() ? name[at] : '_';
    const bool is_between = std::string_view("_- :.@()[],").find(c) != std::string_view::npos;
    const bool begins = at > 0 && is_upper(c) && !is_upper(name[at - 1]);
    if ((is_between || begins) && !word.empty()) words.push_back(std::exchange(word, {}));
    if (!is_between) word += is_upper(c) ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return words;
}

TimeName time_name(std::string_view member) {
  std::vector<std::string> words;
  for (std::string& word : words_in(member)) add_word(std::move(word), words);
  TimeName found;
  bool has_moment = false;
  const auto unit = std::ranges::find_if(
      words, [](const std::string& word) { return unit_named(word).has_value(); });
  if (unit != words.end()) found.unit = unit_named(*unit);
  if (std::ranges::any_of(words, is_duration_word)) {
    const bool is_known = std::ranges::all_of(words, is_known_word);
    found.role = is_known ? TimeRole::duration : TimeRole::none;
    return found;
  }
  for (const std::string& word : words) {
    const bool is_call = is_call_word(word);
    if (is_call || is_end_word(word)) {
      if (found.role != TimeRole::none) return {};
      found.role = is_call ? TimeRole::call : TimeRole::end;
      found.may_be_answer = words.size() == 1 && is_answer_word(word);
    } else if (is_moment_word(word) || is_clock_word(word)) {
      has_moment = has_moment || is_moment_word(word);
      found.clock += word + ' ';
    } else {
      return {};
    }
  }
  if (found.role == TimeRole::none && has_moment) found.role = TimeRole::moment;
  return found;
}

}  // namespace faultline
