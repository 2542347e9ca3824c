#include "harness/report/content/facts/run_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>

#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/witnesses.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/models/own_checker.hpp"
#include "harness/recordings/client_nodes.hpp"
#include "harness/report/content/facts/drawable_history.hpp"
#include "harness/report/content/facts/readable_facts.hpp"
#include "harness/report/content/facts/run_cause.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/content/run_events.hpp"
#include "harness/report/content/run_points.hpp"
#include "harness/report/counterexample_svg.hpp"
#include "harness/report/results.hpp"
#include "harness/report/run_page.hpp"
#include "harness/report/transaction_svg.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/evidence_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kRoomOfLabels = 40;  // characters, in a drawing as wide as a telephone
constexpr std::size_t kLogLines = 200;     // of each, the last ones
// In results.json.
constexpr std::array kTexts{"verdict", "reason", "repeat", "faultline", "target_version"};

// Not what would never end, and not what lies elsewhere: a report is passed on.
bool is_file(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(fs::symlink_status(path, error));
}

RunPage::Log read_log(const fs::path& path) {
  RunPage::Log log{path.filename().string(), 0, {}};
  const auto source = Source::open(path);
  if (!source) return log;
  std::string_view text = source->text();
  if (text.ends_with('\n')) text.remove_suffix(1);
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) + 1;
  log.omitted = lines > kLogLines ? lines - kLogLines : 0;
  for (std::size_t number = 0; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (number >= log.omitted) log.lines.push_back(shortened_for_page(line));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return log;
}

// n2 before n10.
bool comes_before(const RunPage::Log& a, const RunPage::Log& b) {
  return std::pair(a.name.size(), a.name) < std::pair(b.name.size(), b.name);
}

std::vector<RunPage::Log> logs(const RunDirectory& run) {
  std::vector<RunPage::Log> logs;
  std::error_code error;
  for (fs::directory_iterator file(run.path(), error), end; file != end; file.increment(error)) {
    if (file->path().extension() == ".log" && is_file(file->path())) {
      logs.push_back(read_log(file->path()));
    }
  }
  std::sort(logs.begin(), logs.end(), comes_before);
  return logs;
}

Verdict verdict_of(const Json& results) {
  const std::string text = results.value("verdict", std::string());
  for (const Verdict verdict : {Verdict::valid, Verdict::invalid}) {
    if (text == to_string(verdict)) return verdict;
  }
  return Verdict::unknown;
}

void require_results(const Json& results, const std::string& file) {
  const auto is_text = [&](const char* name) {
    const auto member = results.find(name);
    return member == results.end() || member->is_string();
  };
  const auto has_checks = [&] {
    const auto all = results.find("checks");
    return all == results.end() || (all->is_array() && std::ranges::all_of(*all, &Json::is_object));
  };
  if (!results.is_object() || !std::ranges::all_of(kTexts, is_text) || !has_checks()) {
    throw UsageError(
        fmt::format("{}: expected an object in which {} are strings and \"checks\" is a list of "
                    "objects; {} rewrites it",
                    file, fmt::join(kTexts, ", "), own_command("analyze")));
  }
}

// Returns the name of the run: its workload and its time, as under results/.
std::string name_of(const RunDirectory& run) {
  return (run.path().parent_path().filename() / run.path().filename()).string();
}

void add_events(const History& history, RunPage& page) {
  page.faults = faults_of(history);
  page.marks = marks_of(history);
  page.cures = cures_of(history);
  page.leaders = leaders_of(history);
  page.clocks = clocks_of(history);
}

std::optional<Evidence> stored_evidence(const RunDirectory& run) {
  const fs::path path = run.file(kEvidenceFile);
  if (!is_evidence(path)) return std::nullopt;
  return require<UsageError>(read_evidence(path)).evidence;
}

RunPage page_of(const JudgedRun& judged) {
  RunPage page;
  const DrawableHistory history(judged.history);
  page.timed = history.timed();
  page.operations = read_operations(history.ops());
  page.operations.nodes = nodes_with_clients(judged.plan, judged.run);
  page.name = name_of(judged.run);
  page.verdict = verdict_of(judged.results);
  const std::string reason = judged.results.value("reason", std::string());
  page.headline = verdict_line(page.verdict, reason);
  add_facts(judged, page);
  add_events(history.ops(), page);
  add_checks(judged.results, page);
  page.logs = logs(judged.run);
  page.environment = readable_plan(judged.plan);
  if (is_file(judged.run.file(kPointsFile))) {
    const PointCoverage points = stored_points(judged.run);
    if (points.runs > 0) page.points.push_back(to_json(points));
  }
  return page;
}

// Where `position` is that of an invocation.
void add_failure(std::size_t position, std::string sentence, RunPage& page) {
  const auto& rows = page.operations.rows;
  const std::size_t row = page.operations.row_at(position);
  if (row == rows.size()) return;
  const Time at = rows[row].end != kNever ? rows[row].end : rows[row].start;
  page.failure = {at, position, std::move(sentence)};
}

// Adds the operation that shows the failure, for checkers other than that for linearizability.
void add_failing_op(const Json& results, const History& history, RunPage& page) {
  const auto position = failing_op_in(results, history);
  if (page.failure || !position) return;
  add_failure(*position, results.value("reason", std::string()), page);
}

// Returns the drawing as a file of its own.
std::string add_drawing(const CounterexampleView& view, RunPage& page) {
  const auto faults = page.timed ? page.faults : std::vector<RunPage::Fault>();
  // The faults of a story need not cover the operations again.
  page.counterexample = story_svg(view, page.story ? std::vector<RunPage::Fault>() : faults,
                                  page.operations, Heading::elsewhere);
  if (view.story && view.counted > 0) {
    page.linearization = counterexample_svg(view, faults, page.operations);
  }
  add_failure(view.failing.invoked, view.sentence, page);
  std::vector<std::string> more;
  for (const CounterexampleView::Operation& each : page.whole_operations) {
    more.push_back(fmt::format("process {}: {}", each.process, each.label));
  }
  if (!page.caution.empty()) more.push_back(page.caution);
  if (!page.commands.empty() && !page.commands.front().second.empty()) {
    more.push_back("To see it again: " + page.commands.front().second);
  }
  return story_svg(view, faults, page.operations, Heading::shown, more);
}

// Adds the counterexample of a history that is not linearizable, unless it would take long to find
// again. Returns the drawing as a file of its own, or nothing.
std::string add_counterexample(const History& history, const Evidence& evidence, RunPage& page) {
  for (const Evidence::Part& part : evidence.parts) {
    if (!part.anomaly) continue;
    page.counterexample = transaction_html(*part.anomaly, page.operations);
    return transaction_svg(*part.anomaly, page.operations);
  }
  Limits limits;
  limits.time = std::chrono::seconds(10);
  const auto view = evidence.answers.empty() ? view_counterexample(history, evidence, limits)
                                             : view_by_answers(history, evidence, limits);
  if (view) return add_drawing(*view, page);
  page.counterexample_note =
      "It was not found again in time to be drawn. The text under Checkers shows it.";
  return "";
}

// The same of any violation: of those that no evidence proves, the events that show it are drawn.
std::string add_violation(const History& history, const Evidence* evidence, const Json& results,
                          const std::vector<std::size_t>& events, RunPage& page) {
  if (page.verdict != Verdict::invalid) return "";
  const auto is_invalid = [](const Evidence::Part& part) {
    return part.verdict == Verdict::invalid;
  };
  if (evidence != nullptr && std::ranges::any_of(evidence->parts, is_invalid)) {
    return add_counterexample(history, *evidence, page);
  }
  const auto view = view_witnesses(history, results.value("reason", std::string()), events,
                                   failing_op_in(results, history), kRoomOfLabels);
  if (!view) return "";
  page.whole_operations = whole_operations(history, *view);
  return add_drawing(*view, page);
}

std::vector<std::size_t> events_shown_by(const Report& report) {
  for (const Report& part : report.parts) {
    if (!part.findings.empty()) return part.findings.front().events;
  }
  return {};
}

}  // namespace

const Evidence* evidence_in(const Report& report) {
  for (const Report& part : report.parts) {
    if (part.evidence) return &*part.evidence;
  }
  return nullptr;
}

std::string report_of(const JudgedFile& judged) {
  const DrawableHistory history(judged.history.ops);
  RunPage page;
  page.timed = history.timed();
  page.operations = read_operations(history.ops(), judged.history.lines);
  name_processes(page.operations, judged.history.process_names);
  page.file = page.name = printable(fs::path(judged.file).filename().string());
  page.verdict = judged.report.verdict;
  page.headline = verdict_line(page.verdict, judged.report.reason);
  add_facts(judged, page);
  if (history.has_far_times()) {
    page.facts.emplace_back("note", "times of more than 73 years are drawn as 73 years");
  }
  add_events(history.ops(), page);
  const Json results{{"reason", judged.report.reason},
                     {"findings", findings_json(judged.report, "")},
                     {"checks", to_json(judged.report).value("parts", Json::array())}};
  add_checks(results, page);
  add_violation(judged.history.ops, evidence_in(judged.report), results,
                events_shown_by(judged.report), page);
  add_failing_op(results, judged.history.ops, page);
  add_findings(results, judged.history.ops, page);
  add_last_fault(page);
  return report_html(page);
}

bool is_report(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return false;
  const auto source = Source::open(path);
  return source && begins_report(source->text());
}

void require_place_of_report(const std::string& out) {
  std::error_code ignored;
  if (out.empty()) throw UsageError("--html '': expected a file to write");
  if (fs::exists(out, ignored) && !is_report(out)) {
    throw UsageError(
        fmt::format("--html {}: it exists and is not a report; name another file", printable(out)));
  }
  const auto file = AtomicFile::create(out, AtomicFile::Existing::replace);
  if (!file) throw UsageError(fmt::format("--html {}", file.error().message));
}

void write_report(const JudgedRun& judged) {
  RunPage page = page_of(judged);
  add_cause(judged, page);
  add_story(judged, page);
  const std::string drawing = add_violation(judged.history, judged.evidence, judged.results,
                                            shown_events(judged.results, judged.history), page);
  add_failing_op(judged.results, judged.history, page);
  add_findings(judged.results, judged.history, page);
  std::error_code error;  // The files of an earlier judgement may be there.
  fs::remove(judged.run.file(kStoryFile), error);
  if (page.story) require(judged.run.write_text(kStoryFile, story_text(*page.story)));
  if (!drawing.empty()) {
    require(judged.run.write_text(kDrawingFile, drawing));
  } else if (page.counterexample_note.empty()) {
    fs::remove(judged.run.file(kDrawingFile), error);
  }
  require(judged.run.write_text(kReportFile, report_html(page)));
}

void write_report(const RecordedRun& recorded, const History& history) {
  const RunDirectory& run = recorded.run;
  std::error_code error;
  if (!fs::exists(run.file(kResultsFile), error)) {
    const std::string path = run.path().string();
    throw UsageError(
        fmt::format("{}: there is no {}, the run was not judged; {} "
                    "does so, and writes the report, too",
                    path, kResultsFile, own_command("analyze " + shell_word(path))));
  }
  const Json results = require<UsageError>(run.read_json(kResultsFile));
  require_results(results, run.file(kResultsFile).string());
  const std::optional<Evidence> evidence = stored_evidence(run);
  write_report({recorded.plan, run, history, results, evidence ? &*evidence : nullptr});
}

std::optional<FailureStory> story_of(const RecordedRun& recorded, const History& history) {
  const Json results = require<UsageError>(recorded.run.read_json(kResultsFile));
  require_results(results, recorded.run.file(kResultsFile).string());
  // The evidence changes which steps fit into the story, and the page numbers them alike.
  const std::optional<Evidence> evidence = stored_evidence(recorded.run);
  const JudgedRun judged{recorded.plan, recorded.run, history, results,
                         evidence ? &*evidence : nullptr};
  RunPage page = page_of(judged);
  add_cause(judged, page);
  add_story(judged, page);
  return page.story;
}

}  // namespace faultline
