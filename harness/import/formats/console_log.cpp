// The console logs of Jepsen, of all its ages, whatever a CI system, container or colour puts
// around their lines:
//   INFO  jepsen.util - 0  :invoke :read nil                                        up to 2015
//   INFO [2017-03-30 15:28:17,423] jepsen worker 2 - jepsen.util 2 :invoke :read nil
//   2022-07-28 07:53:02,859{GMT} INFO [jepsen worker 0] jepsen.util: 0 :invoke :read nil
#include <fmt/format.h>
#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/formats/log_line.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::string_view kLevel = "INFO";

// What Jepsen logged on a line: where it begins, and where its text does.
struct Entry {
  std::size_t begin = 0;
  std::size_t text = 0;
  bool of_etcd = false;  // as in the etcd console logs, the oldest
};

std::size_t skip_blanks(std::string_view line, std::size_t at) {
  return std::min(line.find_first_not_of(" \t", at), line.size());
}

// The next entry of the logger that ops go to, from the byte `from` on. Anything may stand before
// it: another program's output did not end its line.
std::optional<Entry> find_entry(std::string_view line, std::size_t from) {
  constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};
  for (std::size_t at = from; (at = line.find("jepsen.", at)) != std::string_view::npos; ++at) {
    const auto logger = std::find_if(std::begin(kLoggers), std::end(kLoggers),
                                     [&](auto name) { return line.substr(at).starts_with(name); });
    if (logger == std::end(kLoggers)) continue;
    // A line may be long, and name the logger often.
    constexpr std::size_t kLongest = 200;
    const std::size_t before = std::max(from, at - std::min(at, kLongest));
    const std::size_t level = line.substr(before, at - before).rfind(kLevel);
    if (level == std::string_view::npos) continue;
    const std::size_t begin = before + level;
    std::size_t text = at + logger->size();
    const bool colon = text < line.size() && line[text] == ':';
    const std::size_t behind = skip_blanks(line, text + (colon ? 1 : 0));
    if (behind == text) continue;
    const bool dash = !colon && line.substr(behind, 1) == "-";
    text = dash ? skip_blanks(line, behind + 1) : behind;
    const bool bare = skip_blanks(line, begin + kLevel.size()) == at;
    return Entry{
        begin, text,
        dash && bare && line.substr(before, level).find("[jepsen") == std::string_view::npos};
  }
  return std::nullopt;
}

// A test begins, or is over: an op behind it is of another one.
bool is_between_tests(std::string_view line) {
  return contains_any(line, {"lein test", "Running test", "Run complete, writing",
                             "Everything looks good!", "Analysis invalid!"});
}

// Says why an op failed or is unknown, and gives it back the value that an etcd log has no room
// for.
class Completer {
 public:
  void complete(const LogLine& line, Op& op) {
    if (op.is_nemesis()) return;
    if (op.type == OpType::invoke) {
      open_[op.process] = op.value;
      return;
    }
    const auto open = open_.find(op.process);
    std::string_view why = line.error;
    const bool uncertain = op.type == OpType::fail || op.type == OpType::info;
    if (uncertain && line.value.starts_with(':')) {
      why = line.value;
      op.value = open == open_.end() ? Value() : open->second;
    }
    if (why.starts_with(':')) why.remove_prefix(1);
    if (why == "timed-out") {
      op.error = kTimeout;
    } else if (!why.empty()) {
      op.error = error_symbol(why);
    } else if (op.type == OpType::fail && op.f == f::kCas) {
      op.error = kMismatch;  // in these logs: the cas returned false, so it saw another value
    }
    if (open != open_.end()) open_.erase(open);
  }

 private:
  boost::unordered_flat_map<Process, Value> open_;  // the value of the op each process has open
};

class ConsoleReader {
 public:
  ConsoleReader(const Source& source, bool is_literal)
      : source_(source), parsed_{.is_literal = is_literal} {}

  Result<RecordedHistory> read() {
    history_.expect_op_a_line(source_.text());
    Lines lines(source_.text());
    for (Line line; lines.next(line);) {
      let_go_at_times(source_, line.number, line.offset);
      if (line.is_blank()) continue;
      if (const auto done = read_line(line); !done) return done.error();
    }
    skipped_.note_in(history_);
    if (const auto ordered = times_.finish(source_, history_); !ordered) return ordered.error();
    if (history_.format.empty()) history_.format = "etcd-log";
    return std::move(history_);
  }

 private:
  // In a log without times, all lines with an op begin alike.
  std::optional<Entry> first_entry(std::string_view text) const {
    const bool is_alike = !prefix_.empty() && text.starts_with(prefix_) &&
                          skip_blanks(text, prefix_.size()) == prefix_.size();
    return is_alike && is_first_on_line_ ? entry_ : find_entry(text, 0);
  }

  Time time_in(std::string_view prefix) {
    if (prefix == prefix_) return time_;
    prefix_ = prefix;
    time_ = times_.next(prefix);
    return time_;
  }

  Result<void> read_line(const Line& line) {
    const std::string_view text = without_colours(line.text, scratch_);
    bool found = false;
    bool is_first = true;
    for (auto entry = first_entry(text); entry;) {
      const auto next = find_entry(text, entry->text);
      const std::string_view all = text.substr(0, next ? next->begin : std::string_view::npos);
      Fault fault;
      const LogMatch match = match_log_line(all, entry->text, symbols_, parsed_, fault);
      if (match == LogMatch::fault && !line.terminated) {
        drop_torn_line(line.number, history_);
        return {};
      }
      if (match == LogMatch::fault) return source_.error(line.offset + fault.offset, fault.what);
      if (match == LogMatch::op) {
        parsed_.op.time = time_in(text.substr(0, entry->text));
        entry_ = *entry;
        is_first_on_line_ = is_first;
        if (const auto added = add(line, *entry); !added) return added;
        found = true;
      }
      entry = next;
      is_first = false;
    }
    if (found) return {};
    skipped_.see(line.number);
    if (!history_.ops.empty() && boundary_ == 0 && is_between_tests(text)) boundary_ = line.number;
    return {};
  }

  Result<void> add(const Line& line, const Entry& entry) {
    if (boundary_ != 0) {
      return source_.error(line.offset,
                           fmt::format("expected one test, found an op of another: line {} is "
                                       "between the two; put each into a file of its own",
                                       boundary_));
    }
    if (history_.format.empty()) {
      history_.format = entry.of_etcd ? "etcd-log" : "jepsen-log";
      history_.nil_read_unconstrained = !entry.of_etcd;
    }
    Op& op = parsed_.op;
    if (history_.nil_read_unconstrained) {
      op.error = error_of(parsed_);
    } else {
      completer_.complete(parsed_, op);
    }
    history_.ops.push_back(std::move(op));
    history_.lines.push_back(line.number);
    history_.may_be_cut = !line.terminated;
    return {};
  }

  const Source& source_;
  RecordedHistory history_;
  Completer completer_;
  LogTimes times_;
  std::string prefix_;  // of the last op, with its entry and its time
  Entry entry_;
  Time time_ = 0;
  bool is_first_on_line_ = false;
  SymbolCache symbols_;
  LogLine parsed_;
  std::string scratch_;
  SkippedLines skipped_;
  std::uint32_t boundary_ = 0;  // the line between two tests, behind the first op
};

}  // namespace

bool looks_like_console_log(std::string_view text) {
  constexpr std::size_t kLookAt = 1 << 20;  // a console log may begin with other things
  Lines lines(text.substr(0, kLookAt));
  std::string scratch;
  SymbolCache symbols;
  LogLine parsed;
  Fault fault;
  for (Line line; lines.next(line);) {
    const std::string_view plain = without_colours(line.text, scratch);
    const auto entry = find_entry(plain, 0);
    if (entry && match_log_line(plain, entry->text, symbols, parsed, fault) != LogMatch::no_op) {
      return true;
    }
  }
  return false;
}

Result<RecordedHistory> read_console_log(const Source& source, bool is_literal) {
  return ConsoleReader(source, is_literal).read();
}

}  // namespace faultline::formats
