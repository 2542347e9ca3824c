#include "harness/verdict/crashes/crash_log.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/verdict/crashes/crash_form.hpp"
#include "harness/verdict/crashes/final_exception.hpp"
#include "harness/verdict/crashes/programming_errors.hpp"
#include "harness/verdict/crashes/tracebacks.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostOfLine = 4096;  // that is looked at
constexpr std::size_t kKeptOfLine = 300;
constexpr std::size_t kMostLines = 16;  // of a report
constexpr std::size_t kLastLines = 32;    // that are remembered
constexpr std::size_t kShownAtEnd = 6;    // of a program that did not say why it ended
constexpr std::size_t kMostCrashes = 20;  // of a node
constexpr std::size_t kMostEnds = 1000;

bool has_one_of(const std::vector<std::string>& texts, std::string_view line) {
  return std::ranges::any_of(
      texts, [&](const std::string& text) { return line.find(text) != std::string_view::npos; });
}

bool has_one_of(const std::vector<std::string>& texts, const std::vector<std::string>& lines) {
  return std::ranges::any_of(lines,
                             [&](const std::string& line) { return has_one_of(texts, line); });
}

bool speak_of_connections(const std::vector<std::string>& lines) {
  return std::ranges::any_of(lines, [](const auto& line) { return speaks_of_connections(line); });
}

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

// Whether a report that begins so is the last thing a program does: Go prints its panics only then,
// with so many stack traces after them that the first line is soon out of sight.
bool ends_program(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ");
}

// Keeps the first lines of a report. If the frames of a logger fill them, it keeps as many more as
// it takes to reach the program's own function.
void drop_outer_frames(std::vector<std::string>& report) {
  const std::size_t with_place = line_of_top_frame(report) + 2;
  report.resize(std::min(report.size(), std::max(kMostLines, with_place)));
}

// Cuts long lines, and leaves out the middle of a report, except for the program's own frame.
void shorten(std::vector<std::string>& report) {
  for (std::string& line : report) line.resize(std::min(line.size(), kKeptOfLine));
  if (report.size() <= kMostLines) return;
  const std::size_t top = line_of_top_frame(report);
  std::vector<std::string> kept{report[0], report[1], "  ..."};
  if (top > 1 && top < report.size() - (kMostLines - 3))
    kept.insert(kept.end(), {report[top], "  ..."});
  kept.insert(kept.end(), report.end() - (kMostLines - 3), report.end());
  report = std::move(kept);
}

// Returns the line above the last stack trace of Java, .NET or Node.js, if few lines follow that
// trace. In Java, this is the innermost cause.
std::string last_exception(const std::vector<std::string>& lines) {
  const auto frame = std::find_if(lines.rbegin(), lines.rend(), [](const std::string& line) {
    return is_indented(line) && trimmed(line).starts_with("at ");
  });
  const auto head = std::find_if_not(frame, lines.rend(), is_indented);
  const bool is_recent = std::cmp_less(frame - lines.rbegin(), kShownAtEnd);
  return head != lines.rend() && is_recent ? *head : "";
}

class Reader {
 public:
  explicit Reader(const CrashPatterns& patterns) : patterns_(patterns) {}

  void see(std::string_view line) {
    ++number_;
    const auto note = LogNote::of(line);
    if (!note) return see_output(line);
    if (const auto unfinished = program_output_in(line); !unfinished.empty())
      see_output(unfinished);
    see(*note);
  }

  void see_output(std::string_view line) {
    if (is_open_ && !belongs(line)) close();
    const CrashForm* form = crash_form(line);
    const bool is_new = form != nullptr && (!is_open_ || form_.kind != CrashKind::failure);
    const bool is_users = form == nullptr && !is_open_ && has_one_of(patterns_.also, line);
    if (is_new || is_users) {
      close();
      open(form != nullptr ? *form : CrashForm{});
    }
    see_announcement(line);
    if (is_open_) crash_.report.emplace_back(line);
    final_.see(line, last_, is_open_ && form_.kind != CrashKind::logged);
    remember(line);
    if (!is_open_ && ends_node_js_exception(line)) {
      open({CrashExtent::indented, CrashKind::exception});
      crash_.report = node_js_exception();
      close();
    }
  }

  CrashLog take() {
    close();
    log_.last_lines = last_lines();
    return std::move(log_);
  }

 private:
  void open(const CrashForm& form) {
    is_open_ = true;
    form_ = form;
    crash_ = LoggedCrash{number_, {},     form.kind == CrashKind::giving_up,
                         noted_,  kNever, form.is_memory_error};
  }

  // Opens a report at the traceback that Python has announced as that of an uncaught exception.
  void see_announcement(std::string_view line) {
    if (!announced_.empty() && !is_open_ && begins_traceback(line)) {
      open({CrashExtent::traceback, CrashKind::logged});
      crash_.report = {std::string(std::exchange(announced_, {})) + ':'};
    } else if (const std::string_view words = announcement_in(line);
               !words.empty() || !is_context_of_announcement(line)) {
      announced_ = words;
    }
  }

  // Whether the line is a part of the report that is open.
  bool belongs(std::string_view line) const {
    const std::size_t size = crash_.report.size();
    const bool has_clear_end =
        form_.extent == CrashExtent::traceback || form_.extent == CrashExtent::term;
    if (size >= kMostLines && !has_clear_end) {
      const bool is_call = line.ends_with(')') && is_indented(crash_.report.back());
      const bool is_of_stack = is_indented(line) || is_call || line.starts_with("Caused by: ");
      if (!is_of_stack || crash_form(line) != nullptr) return false;
    }
    return continues_report(form_.extent, crash_.report, line);
  }

  void close() {
    if (!std::exchange(is_open_, false)) return;
    while (!crash_.report.empty() && is_blank(crash_.report.back())) crash_.report.pop_back();
    if (crash_.report.empty()) return;
    crash_.report = decisive_part_of(std::move(crash_.report));
    if (reports_programming_error(crash_.report)) crash_.is_programming_error = true;
    if (form_.kind == CrashKind::logged && !crash_.is_programming_error &&
        !unhandled_exceptions(crash_.report).front().starts_with("AssertionError"))
      return;
    if (form_.extent != CrashExtent::traceback) drop_outer_frames(crash_.report);
    if (has_one_of(patterns_.ignore, crash_.report)) {
      ends_ignored_ = ends_program(crash_.report.front());
      return;
    }
    if (!crash_.is_programming_error && form_.kind == CrashKind::exception &&
        speak_of_connections(crash_.report)) {
      crash_.may_be_giving_up = true;
    }
    shorten(crash_.report);
    last_crash_ = crash_;
    // Programming errors have a higher limit, so that excusable failures cannot crowd them out.
    if (log_.crashes.size() >= (crash_.is_programming_error ? 2 : 1) * kMostCrashes) return;
    log_.crashes.push_back(std::move(crash_));
    open_times_.push_back(log_.crashes.size() - 1);
  }

  void see(const LogNote& note) {
    close();
    announced_ = {};
    noted_ = note.at;
    for (const std::size_t crash : std::exchange(open_times_, {})) {
      log_.crashes[crash].before = note.at;
    }
    const LogNote::Kind kind = note.kind();
    if (kind == LogNote::Kind::ended && log_.ends.size() < kMostEnds) add_end(note);
    stack_ = note.crash_stack();
    if (kind == LogNote::Kind::other || kind == LogNote::Kind::killed) return final_.see_fault();
    last_.clear();  // a new life begins
    last_crash_.reset();
    final_ = {};
    ends_ignored_ = false;
  }

  void add_end(const LogNote& note) {
    LoggedEnd end;
    end.noted = note.at;
    end.is_exact = note.is_exact;
    end.line = number_;
    end.stack = stack_;
    const std::vector<std::string> last(last_.begin(), last_.end());
    // An ignored text may belong to an older failure, which the program survived.
    end.ignored = !last_crash_ && (ends_ignored_ || has_one_of(patterns_.ignore, last));
    const std::vector<std::string> exception =
        final_.at_end(ProgramEnd::of(note.end()).value_or(ProgramEnd()));
    if (!last_crash_ && has_one_of(patterns_.ignore, exception)) end.ignored = true;
    end.is_programming_error = reports_programming_error(exception) &&
                               !has_one_of(patterns_.ignore, exception) &&
                               !has_one_of(patterns_.ignore, last);
    // The main thread's error must not hide behind an excusable exception of another thread.
    if (last_crash_ && (last_crash_->is_programming_error || !end.is_programming_error)) {
      end.report = last_crash_->report;
      end.crash = last_crash_->line;
      end.explains = true;
      end.may_be_giving_up = last_crash_->may_be_giving_up;
      end.is_programming_error = last_crash_->is_programming_error;
    } else if (!exception.empty()) {
      end.report = exception;
      shorten(end.report);
      end.explains = true;
      end.may_be_giving_up = !end.is_programming_error && speak_of_connections(end.report);
    } else {
      end.report = last_lines();
      end.exception = last_exception(last);
    }
    log_.ends.push_back(std::move(end));
  }

  std::vector<std::string> last_lines() const {
    return {last_.end() - std::min<std::ptrdiff_t>(std::ssize(last_), kShownAtEnd), last_.end()};
  }

  void remember(std::string_view line) {
    if (is_blank(line) && (last_.empty() || is_blank(last_.back()))) return;
    std::string kept;
    if (last_.size() == kLastLines) {
      kept = std::move(last_.front());
      last_.pop_front();
    }
    kept.assign(line.substr(0, kKeptOfLine));
    last_.push_back(std::move(kept));
  }

  // The part behind the line that marks the place in the source with a "^".
  std::vector<std::string> node_js_exception() const {
    const auto is_place = [](const std::string& line) {
      return line.ends_with('^') && line.find_first_not_of(" \t^") == std::string::npos;
    };
    const auto place = std::find_if(last_.rbegin(), last_.rend(), is_place);
    auto begin = place == last_.rend() ? last_.end() - 1 : place.base();
    while (begin != last_.end() && is_blank(*begin)) ++begin;
    return {begin, last_.end()};
  }

  const CrashPatterns& patterns_;
  CrashLog log_;
  std::size_t number_ = 0;        // of the line
  Time noted_ = 0;                // the time of the last note
  std::string stack_;             // in the last note
  std::deque<std::string> last_;  // lines of this life
  bool is_open_ = false;          // a report, whose lines are still coming
  CrashForm form_;                // its form
  std::string_view announced_;    // see announcement_in()
  LoggedCrash crash_;
  FinalException final_;
  std::optional<LoggedCrash> last_crash_;  // of this life
  bool ends_ignored_ = false;              // this life ends with a failure that is to be ignored
  std::vector<std::size_t> open_times_;    // crashes that no note has followed yet
};

}  // namespace

CrashLog read_crash_log(const std::filesystem::path& file, const CrashPatterns& patterns) {
  std::ifstream in(file, std::ios::binary);
  Reader reader(patterns);
  std::array<char, 1 << 16> buffer{};
  std::string line;  // that began in the buffer before
  while (in.read(buffer.data(), buffer.size()) || in.gcount() > 0) {
    std::string_view rest(buffer.data(), static_cast<std::size_t>(in.gcount()));
    for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
      const std::string_view part = rest.substr(0, std::min(end, kMostOfLine));
      reader.see(line.empty() ? part : std::string_view(line.append(part)).substr(0, kMostOfLine));
      line.clear();
      rest.remove_prefix(end + 1);
    }
    if (line.size() < kMostOfLine) line.append(rest.substr(0, kMostOfLine));
  }
  if (!line.empty()) reader.see(line);
  return reader.take();
}

}  // namespace faultline
