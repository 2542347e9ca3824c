#include "harness/run/assertion_log.hpp"

#include <fmt/format.h>

#include <utility>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr const char* kNotFlushed =
    "a program has not flushed its file of assertions; the SDK for C++ does that from version "
    "0.5.1";
constexpr const char* kUnflushedAssertion = "an assertion that was not flushed";

}  // namespace

// Most lines repeat others, and a hash is much cheaper than reading JSON.
bool AssertionLog::is_new(const std::string& host, std::string_view line) {
  return seen_.insert(stable_hash(line) ^ stable_hash(host)).second;
}

void AssertionLog::add(const std::string& host, std::string_view written, Time time) {
  if (!is_new(host, written)) return;
  const std::string line = with_readable_details(written);
  if (const std::string mistake = mistake_in_assertion(line); !mistake.empty()) {
    constexpr std::size_t kMostShown = 200;
    const std::string why = fmt::format("{}: {}", mistake, printable(line.substr(0, kMostShown)));
    return add_missing(host, why, assertion_without_outcome("a line that cannot be read"));
  }
  AssertionMark mark{host, line, "", time};
  const std::optional<AssertionLine> read = parse_assertion(line);
  if (!read) {
    const auto guidance = time == kNever ? std::nullopt : parse_guidance(line);
    if (guidance) add_guidance(*guidance, std::move(mark));
    return;
  }
  const std::tuple outcome(read->kind, read->message, read->is_hit, read->holds);
  if (outcomes_.contains(outcome)) return;
  // There is still room for violations when the rest is dropped.
  if (bytes_ + line.size() > (read->breaks() ? 2 * kMostBytes : kMostBytes)) {
    return add_missing(host, "they take more than a megabyte", marks_.empty() ? line : "");
  }
  outcomes_.insert(outcome);
  bytes_ += line.size();
  marks_.push_back(std::move(mark));
}

void AssertionLog::end_file(const std::string& host, const AssertionReader& file, bool is_shared) {
  if (!is_shared) (file.size() == 0 ? with_empty_file_ : writers_).insert(host);
  if (file.ends_at_full_buffer()) {
    add_missing(host, kNotFlushed, assertion_without_outcome(kUnflushedAssertion));
  } else if (const std::string rest = file.rest(); !rest.empty()) {
    add(host, rest);
  }
}

void AssertionLog::add_earlier(const std::string& host, std::string_view line) {
  const std::optional<AssertionLine> read = parse_assertion(with_readable_details(line));
  if (!read || !read->breaks()) return add(host, line);
  if (!is_new(host, line)) return;
  add_missing(host,
              fmt::format("\"{}\" was broken before this run; create the container anew",
                          printable(read->message)),
              line);
}

void AssertionLog::add_missing(const std::string& host, const std::string& why,
                               std::string_view line) {
  const bool is_first = incomplete_.insert(host).second;
  if (is_first) marks_.push_back({host, std::string(line), why});
}

void AssertionLog::add_guidance(const GuidanceLine& guidance, AssertionMark mark) {
  constexpr std::size_t kLongestLine = 4096;
  const bool has_room = guidance_.size() < kMostGuided || guidance_.contains(guidance.message);
  if (!has_room || mark.line.size() > kLongestLine) return;
  Steps& steps = guidance_[guidance.message];
  if (!steps.last.empty() && guidance.score <= steps.best) return;
  steps.best = guidance.score;
  if (!steps.last.empty() && steps.last.back().time == mark.time) steps.last.pop_back();
  steps.last.push_back(std::move(mark));
  if (steps.last.size() > kMostSteps) steps.last.pop_front();
}

std::vector<AssertionMark> AssertionLog::marks() const {
  std::vector<AssertionMark> all = marks_;
  // Every SDK begins its file with a line about itself. If another start of the host's program
  // has written to its file, the empty ones are those of programs that were killed just then.
  for (const std::string& host : with_empty_file_) {
    if (writers_.contains(host)) continue;
    all.push_back({host, assertion_without_outcome(kUnflushedAssertion), kNotFlushed});
  }
  for (const auto& [message, steps] : guidance_) {
    all.insert(all.end(), steps.last.begin(), steps.last.end());
  }
  return all;
}

}  // namespace faultline
