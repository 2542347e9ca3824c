// faultline debug: opens a stored run in gdb or Delve, or prints values at the visits of lines.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "harness/cli/commands.hpp"
#include "harness/cli/event_output.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/debug/added_lines.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/recordings/restored_run.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/session/halt.hpp"
#include "harness/session/traced_run.hpp"
#include "harness/store/source.hpp"

namespace faultline::cli {
namespace {

struct DebugOptions {
  std::optional<std::string> run;
  std::optional<std::string> node;
  std::optional<std::string> at;
  std::optional<std::string> line;
  std::optional<std::string> program;
  std::optional<std::string> with;
  std::optional<std::string> socket;
  std::vector<std::string> prints;
  std::optional<std::string> from;
  std::optional<std::string> to;
  EventFormat format;
  std::string results = kResultsRoot;
};

void check_debug_options(const DebugOptions& options) {
  const bool prints = !options.prints.empty();
  if (options.at && options.line) throw UsageError("--at and --line exclude each other");
  if (options.socket && (options.with || prints))
    throw UsageError("--socket starts no debugger, so it goes with neither --with nor --print");
  if (prints && (options.at || options.line))
    throw UsageError("--print covers the whole run; limit it with --from and --to");
  if (!prints && (options.from || options.to || options.format.json))
    throw UsageError("--from, --to and --json are options of --print");
  if (options.with && shell_words(*options.with).empty())
    refuse("--with", *options.with, "gdb or dlv, with any further arguments");
}

debug::Recording recording_of(const DebugOptions& options, History& history) {
  RecordedRun recorded = open_recorded("debug", options.results, options.run);
  if (!traits_of(recorded.plan.environment).emulates_kernel) {
    throw UsageError(
        fmt::format("{}: only runs of --env virtual can be debugged; this one is of {}",
                    recorded.run.path().string(), recorded.plan.environment));
  }
  restore_secrets(recorded);
  require_target(recorded);
  name_nodes_as_in(recorded.plan);
  history = history_of(recorded).ops;
  const Source stored = require<UsageError>(Source::open(recorded.run.file(kHistoryFile)));
  const bool was_interrupted = stop_reason(history) == kInterrupted ||
                               stored_halt(recorded.run).value_or(Halt()).is_interruption ||
                               !stored.text().ends_with('\n');
  return {recorded,
          was_interrupted ? Repetition::of_unfinished(recorded, history)
                          : Repetition{recorded.schedule},
          with_supplied_secrets(recorded.run, std::string(stored.text())), was_interrupted, ""};
}

std::vector<NodeId> chosen_nodes(const DebugOptions& options, int nodes) {
  if (!options.node) return {};
  const std::optional<NodeId> node = node_named(*options.node);
  if (!node || *node < 0 || *node >= nodes) {
    refuse("--node", *options.node,
           fmt::format("a node from {} to {}", node_name(0), node_name(nodes - 1)));
  }
  return {*node};
}

debug::Moment chosen_moment(const DebugOptions& options, const RecordedRun& recorded,
                            const History& history) {
  constexpr std::uint64_t kMaxLine = 1000;
  debug::Moment moment =
      options.line ? debug::moment_of_story_line(recorded, history,
                                                 parse_whole("--line", *options.line, 1, kMaxLine))
                   : debug::blamed_moment(recorded, history);
  if (options.at) moment = {.time = parse_moment("--at", *options.at), .nodes = moment.nodes};
  const std::vector<NodeId> nodes = chosen_nodes(options, recorded.plan.nodes);
  if (nodes.empty() || (nodes == moment.nodes && !moment.is_answer())) return moment;
  return {.time = moment.time, .nodes = nodes, .may_be_too_late = moment.may_be_too_late};
}

// gdb must have seen the program's libraries before it sets its breakpoints.
debug::Moment moment_with_libraries(const RecordedRun& recorded, const History& history) {
  const bool is_command = recorded.plan.target == kCommandTarget;
  const Time time = history.empty() ? 0 : (is_command ? history.back() : history.front()).time;
  return {.time = time, .may_be_too_late = true};
}

void print_values(const DebugOptions& options, const debug::Recording& recording,
                  const History& history) {
  std::vector<debug::AddedLine> lines;
  std::ranges::transform(options.prints, std::back_inserter(lines), debug::parse_added_line);
  const EventWindow window = window_of(options.from, options.to);
  const RecordedRun& recorded = recording.recorded;
  const std::vector<NodeId> nodes = chosen_nodes(options, recorded.plan.nodes);
  debug::Navigator navigator(recording, 0, false);
  debug::Moment moment = moment_with_libraries(recorded, history);
  moment.nodes = nodes;
  navigator.go_to(moment, options.program.value_or(""));
  navigator.select(nodes);
  navigator.restrict_to(window.from, window.to);
  debug::GdbServer server(navigator, recorded.plan.nodes, true);
  std::vector<RunEvent> visits =
      print_added_lines(debug::Session::of(navigator, server, recording.scratch),
                        shell_words(options.with.value_or("gdb")), lines);
  navigator.require_same_run();
  std::erase_if(visits, [&](const RunEvent& visit) { return !window.contains(visit.at); });
  ensure_trace(recorded, history);
  const auto is_shown = [&](const RunEvent& event) {
    if (event.position && history[*event.position].f == kAsked) return false;
    const std::string clients = node_name(kClients);
    return event.kind != RunEvent::Kind::log && event.from != clients && event.to != clients;
  };
  const EventLog log = require<UsageError>(read_event_log(recorded.run, history, window, is_shown));
  std::vector<RunEvent> events;
  std::ranges::merge(visits, log.events, std::back_inserter(events), {}, &RunEvent::at,
                     &RunEvent::at);
  for (const RunEvent& event : events) print_event(event, options.format);
  if (visits.empty()) fmt::print(stderr, "note: no node has come to these lines\n");
}

// Interpreted and generated code has no place in a file that a debugger could name.
void print_limit_of_runtime(const inspection::ShownProgram& program) {
  const auto has = [&](std::string_view start) {
    return std::ranges::any_of(program.code, [&](const std::string& path) {
      return std::filesystem::path(path).filename().string().starts_with(start);
    });
  };
  if (has("libjvm.")) {
    fmt::print("This is a JVM. gdb shows its native code, and no frames or lines of Java.\n");
  } else if (has("python") || has("libpython")) {
    fmt::print(
        "This is Python. Breakpoints are in the interpreter, and not at lines of Python.\n"
        "`py-bt` shows Python's frames if the interpreter's debug symbols are installed.\n");
  }
}

int run_debugger_of(const DebugOptions& options, const debug::Session& session) {
  if (options.socket) {
    serve_at(session, *options.socket);
    return 0;
  }
  const bool suits_delve = session.program.is_go && !local::find_program("dlv").empty();
  const std::vector<std::string> command =
      shell_words(options.with.value_or(suits_delve ? "dlv" : "gdb"));
  if (std::filesystem::path(command.front()).filename().string().starts_with("dlv")) {
    fmt::print(
        "`rewind` goes backwards, `restart NODE` to another node, and `restart SECONDS` to "
        "another time.\n\n");
    return run_delve(session, command);
  }
  if (session.program.is_go && !options.with)
    fmt::print("Install Delve (dlv) to see goroutines and maps.\n");
  fmt::print(
      "`reverse-continue` goes backwards, `node NAME` to another node, and `second 1.5` to "
      "another time.\n\n");
  return run_gdb(session, command);
}

int open_debugger(const DebugOptions& options, const debug::Recording& recording,
                  const History& history) {
  const debug::Moment moment = chosen_moment(options, recording.recorded, history);
  debug::Navigator navigator(recording, history.empty() ? 0 : history.back().time, true);
  const int fitting = navigator.go_to(moment, options.program.value_or(""));
  debug::GdbServer server(navigator, recording.recorded.plan.nodes, false);
  const auto session = debug::Session::of(navigator, server, recording.scratch);
  fmt::print("{}\n{}{}\n", recording.recorded.run.path().string(),
             debug::place_of(navigator.stop()),
             fitting > 0 && !moment.description.empty() ? ", " + moment.description : "");
  if (fitting == 0)
    fmt::print("The exact call was not found, so this is near the time of the finding.\n");
  if (fitting > 1)
    fmt::print(
        "This is the last of {} sends that leave together, and it may be one of the others.\n",
        fitting);
  if (moment.kind == debug::Moment::Kind::time &&
      navigator.stop().time + kMillisecond < moment.time) {
    fmt::print("The program is down at {:.6f} s, so this is its last moment before.\n",
               to_seconds(moment.time));
  }
  if (options.at && navigator.stop().time > moment.time + 100 * kMillisecond)
    fmt::print("The program is down or idle from {:.6f} s until then.\n", to_seconds(moment.time));
  print_limit_of_runtime(session.program);
  const int code = run_debugger_of(options, session);
  navigator.require_same_run();
  return code;
}

int debug_run(const DebugOptions& options) {
  check_debug_options(options);
  History history;
  debug::Recording recording = recording_of(options, history);
  const ScratchFolder scratch("debug");
  recording.scratch = scratch.path();
  if (options.prints.empty()) return open_debugger(options, recording, history);
  print_values(options, recording, history);
  return 0;
}

}  // namespace

void add_debug_command(Command& program) {
  auto options = std::make_shared<DebugOptions>();
  Command& command =
      program.add_command("debug", "Open a stored run in gdb or Delve, at its failure (virtual)");
  command.examples = {{"debug", "the latest run, at the moment that its finding blames"},
                      {"debug --node n2 --at 1.5", "another node and second"},
                      {"debug --print raft.c:120,term", "a variable at each visit of a line"}};
  command.footer = "Exit codes: that of the debugger, 254 bad usage, 255 internal error.";
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--node", options->node, "NAME", "the node to look at");
  command.add_value("--at", options->at, "SECONDS", "the time to begin at");
  command.add_value("--line", options->line, "N", "the line of the failure's story to begin at");
  command.add_value("--program", options->program, "NAME",
                    "the name of the executable, if a node runs several");
  command.add_value("--with", options->with, "COMMAND",
                    "the debugger and its further arguments (default: dlv for Go, otherwise gdb)");
  command.add_value("--socket", options->socket, "PATH",
                    "a Unix socket for an editor's gdb; no debugger is started then");
  command.add_value("--print", options->prints, "LINE,EXPRESSIONS",
                    "a source line, and the values to print at each of its visits on every node");
  command.add_value("--from", options->from, "SECONDS", "the first time for --print");
  command.add_value("--to", options->to, "SECONDS", "the last time for --print");
  add_images_option(command);
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->format.json, "with --print, one line of JSON per event")
      .group = kOutputOptions;
  command.run = [options] { return debug_run(*options); };
}

}  // namespace faultline::cli
