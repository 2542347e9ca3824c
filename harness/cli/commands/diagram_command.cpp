// faultline diagram: draws what happened inside a cluster in virtual time, as a space-time diagram.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/report/content/facts/run_diagram.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/space_time.hpp"
#include "harness/session/traced_run.hpp"
#include "harness/store/atomic_file.hpp"

namespace faultline::cli {
namespace {

constexpr const char* kSpaceTimeFile = "space-time.svg";
constexpr std::size_t kChosenRows = 2000;  // at most, if the user chooses the window

struct DiagramOptions {
  std::optional<std::string> run;
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::optional<std::string> output;
  std::string results = kResultsRoot;
  bool json = false;
};

// Returns what the report shows, unless the user has chosen a window.
Focus chosen_focus(const DiagramOptions& options, const RecordedRun& recorded,
                   const History& history) {
  const auto results = recorded.run.read_json(kResultsFile);
  const auto explanation = read_explanation(recorded.run);
  Focus focus = focus_of(results ? *results : Json(), history,
                         explanation && *explanation ? &**explanation : nullptr);
  if (!options.from && !options.to) return focus;
  // With one end given, the other end stays if it can, and otherwise the length does.
  SpaceTime::Window& window = focus.window;
  const Duration length = window.to - window.from;
  if (options.from) window.from = *options.from == "0" ? 0 : parse_seconds("--from", *options.from);
  if (options.to) window.to = parse_seconds("--to", *options.to);
  if (window.from >= window.to && !options.to) window.to = window.from + length;
  if (window.from >= window.to && !options.from) window.from = std::max(window.to, length) - length;
  if (window.from >= window.to) {
    throw UsageError(fmt::format("--from and --to: {} s is not before {} s",
                                 to_seconds(window.from), to_seconds(window.to)));
  }
  return focus;
}

void write_file(const std::filesystem::path& path, std::string_view text) {
  AtomicFile file = require(AtomicFile::create(path, AtomicFile::Existing::replace));
  require(file.write(text));
  require(file.commit());
}

void draw(const DiagramOptions& options) {
  const RecordedRun recorded = open_recorded("diagram", options.results, options.run);
  const History history = history_of(recorded).ops;
  Focus focus = chosen_focus(options, recorded, history);
  ensure_trace(recorded, history);
  const bool is_chosen = options.from || options.to;
  if (!is_chosen) widen_if_small(recorded.run, history, focus);
  const NodeStates states = require<UsageError>(node_states_of(recorded.run));
  const SpaceTime diagram = require<UsageError>(run_diagram(
      recorded.plan, recorded.run, history, states, focus, is_chosen ? kChosenRows : kDiagramRows));
  const auto messages = std::ranges::count_if(
      diagram.rows, [](const SpaceTime::Row& row) { return row.sender != SpaceTime::kNoLane; });
  const std::filesystem::path output =
      options.output ? std::filesystem::path(*options.output) : recorded.run.file(kSpaceTimeFile);
  write_file(output, space_time_svg(diagram));
  if (!options.output && std::filesystem::exists(recorded.run.file(kResultsFile))) {
    write_report(recorded, history);  // which has messages and leaders now that there is a trace
  }
  if (options.json) {
    fmt::print("{}\n", dump_line({{"recorded", recorded.run.path().string()},
                                  {"output", output.string()},
                                  {"from-seconds", to_seconds(focus.window.from)},
                                  {"to-seconds", to_seconds(focus.window.to)},
                                  {"messages", messages},
                                  {"events", diagram.rows.size()},
                                  {"left-out", diagram.left_out()}}));
    return;
  }
  fmt::print("{}: {}, with {} messages\n", output.string(), diagram.extent(), messages);
  if (diagram.left_out() == 0) return;
  fmt::print("Up to {} events are drawn of a window that you choose with --from and --to.\n",
             kChosenRows);
}

}  // namespace

void add_diagram_command(Command& program) {
  auto options = std::make_shared<DiagramOptions>();
  Command& command =
      program.add_command("diagram", "Draw the messages, logs and faults around a failure");
  command.examples = {{"diagram", "around the failure of the latest run, or around its cause"},
                      {"diagram --from 2.1 --to 2.4 --output messages.svg", "of that time"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--from", options->from, "SECONDS",
                    "start of the drawing (default: as in report.html)");
  command.add_value("--to", options->to, "SECONDS",
                    "end of the drawing (default: as in report.html)");
  command.add_value("--output", options->output, "FILE",
                    "the SVG file to write (default: space-time.svg in the run's directory)");
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.run = [options] {
    draw(*options);
    return 0;
  };
}

}  // namespace faultline::cli
