#include "harness/failures/known_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/crashes/library_frames.hpp"
#include "harness/verdict/text_pattern.hpp"

namespace faultline {
namespace {

// Returns whether `text` is `pattern`, in which a `*` stands for any text.
bool is_like(std::string_view text, std::string_view pattern) {
  const std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return text == pattern;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  text.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  for (std::size_t next = pattern.find('*'); next != std::string_view::npos;
       next = pattern.find('*')) {
    const std::size_t found = text.find(pattern.substr(0, next));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + next);
    pattern.remove_prefix(next + 1);
  }
  return text.ends_with(pattern);
}

// Older versions identified a crash by its top frame, even if that was a logger's. Such a line
// accepted its message from any function of the program, and still does. They also took "new" and
// "async" for functions of Node.js.
bool is_like_in_any_function(std::string_view text, std::string_view pattern) {
  constexpr std::string_view kIn = " in ";
  const std::size_t in = pattern.rfind(kIn);
  if (in == std::string_view::npos) return false;
  const std::string_view function = pattern.substr(in + kIn.size());
  if (!is_library_frame(function) && function != "new" && function != "async") return false;
  const std::string_view message = pattern.substr(0, in);
  if (message.ends_with(": *")) return false;  // It would accept every crash.
  return is_like(text, message) || is_like(text.substr(0, text.rfind(kIn)), message);
}

// Returns the text of a crash as older versions had it. It lacked the exit value of an Erlang
// process, and named the innermost function even in the library of Python or Node.js.
std::string former_crash(const std::string& text, std::string_view variant = {}) {
  constexpr std::string_view kExitValue = " with exit value:";
  if (const std::size_t at = text.find(kExitValue); at != std::string::npos)
    return text.substr(0, at + kExitValue.size());
  const std::size_t via = variant.rfind(kViaLibrary);
  if (via == std::string_view::npos) return text;
  const bool names_own_function = via > 0;
  return fmt::format("{} in {}", names_own_function ? text.substr(0, text.rfind(" in ")) : text,
                     variant.substr(via + kViaLibrary.size()));
}

}  // namespace

void SeenFailures::add(const std::string& subject, Verdict verdict, const RunFailures& of_run) {
  if (verdict != Verdict::unknown) ++runs[subject];
  for (const RunFailure& each : of_run.all)
    failures.try_emplace({each.line, each.former_line}, each);
}

bool KnownFailures::Entry::concerns(const std::string& subject) const {
  const std::size_t blank = subject.find(' ');
  return is_like(subject.substr(0, blank), target) &&
         is_like(subject.substr(std::min(blank, subject.size() - 1) + 1), workload);
}

bool KnownFailures::Entry::has_names_of(const Entry& other) const {
  return is_like(other.target, target) && is_like(other.workload, workload) &&
         is_like(other.check, check);
}

bool KnownFailures::Entry::matches(const RunFailure& failure) const {
  const Result<Entry> by_kind = parse_line(failure.line);
  if (by_kind && has_names_of(*by_kind)) {
    if (rest == failure.kind || is_like(by_kind->rest, rest)) return true;
    const bool is_crash = failure.check == "crashes" || failure.check == "health";
    if (is_crash && is_like_in_any_function(by_kind->rest, rest)) return true;
    if (is_crash && is_like(former_crash(by_kind->rest, failure.variant), rest)) return true;
  }
  const Result<Entry> by_words = parse_line(failure.former_line);
  return by_words && has_names_of(*by_words) &&
         (is_like(by_words->pattern, pattern) || is_like(former_crash(by_words->pattern), pattern));
}

Result<KnownFailures::Entry> KnownFailures::parse_line(std::string_view line) {
  Entry entry{std::string(line), 0, "", "", "", "", ""};
  std::string_view rest = line;
  const std::array<std::pair<std::string*, char>, 3> names{
      {{&entry.target, ' '}, {&entry.workload, ' '}, {&entry.check, ':'}}};
  for (const auto& [name, end] : names) {
    const std::size_t length = rest.find_first_of(" :");
    if (length == 0 || length == std::string_view::npos || rest[length] != end) {
      return Error{
          fmt::format("'{}' does not describe a failure; expected TARGET WORKLOAD CHECK: KIND, "
                      "such as 'raft register linearizable: stale-read'",
                      printable(line))};
    }
    *name = rest.substr(0, length);
    rest = trimmed(rest.substr(length + 1));
  }
  if (rest.empty()) {
    return Error{fmt::format("'{}' has no kind of finding; a * stands for any", printable(line))};
  }
  entry.rest = rest;
  entry.pattern = pattern_of(rest);
  return entry;
}

Result<KnownFailures> KnownFailures::parse(std::string_view text) {
  KnownFailures known;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#')) continue;
    Result<Entry> entry = parse_line(line);
    if (!entry) return Error{fmt::format("line {}: {}", number, entry.error().message)};
    entry->number = number;
    known.entries_.push_back(std::move(*entry));
  }
  return known;
}

bool KnownFailures::has(const RunFailure& failure) const {
  return std::ranges::any_of(entries_, [&](const Entry& entry) { return entry.matches(failure); });
}

bool KnownFailures::excuse(const RunFailures& failures) const {
  return !failures.all.empty() && failures.undecided.empty() && unknown_among(failures).all.empty();
}

RunFailures KnownFailures::unknown_among(const RunFailures& failures) const {
  RunFailures unknown = failures;
  std::erase_if(unknown.all, [this](const RunFailure& failure) { return has(failure); });
  return unknown;
}

std::vector<KnownFailures::Absent> KnownFailures::absent(const SeenFailures& seen) const {
  std::vector<Absent> absent;
  for (const Entry& entry : entries_) {
    Absent one{entry.line, entry.number, 0};
    for (const auto& [subject, runs] : seen.runs) {
      if (entry.concerns(subject)) one.runs += runs;
    }
    const bool occurred = std::ranges::any_of(
        seen.failures, [&](const auto& each) { return entry.matches(each.second); });
    if (one.runs > 0 && !occurred) absent.push_back(std::move(one));
  }
  return absent;
}

}  // namespace faultline
