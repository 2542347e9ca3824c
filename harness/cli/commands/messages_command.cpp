// faultline messages: prints the messages of a stored run, merged with its logs, faults and
// operations.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/cli/event_output.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/node.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/client_nodes.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/session/traced_run.hpp"

namespace faultline::cli {
namespace {

struct MessagesOptions {
  std::optional<std::string> run;
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::optional<std::string> nodes;
  std::optional<std::string> between;
  std::vector<std::string> texts;
  std::string only = "messages,logs,faults,operations";
  bool lost = false;
  EventFormat format;
  std::string results = kResultsRoot;
};

std::set<RunEvent::Kind> kinds_of(const MessagesOptions& options) {
  std::set<RunEvent::Kind> kinds;
  for (const std::string& name : parse_names("--only", options.only)) {
    if (name == "messages") {
      kinds.insert(RunEvent::Kind::message);
    } else if (name == "logs") {
      kinds.insert(RunEvent::Kind::log);
    } else if (name == "faults") {
      kinds.insert({RunEvent::Kind::fault, RunEvent::Kind::mark});
    } else if (name == "operations") {
      kinds.insert(RunEvent::Kind::operation);
    } else {
      refuse("--only", name, "messages, logs, faults or operations");
    }
  }
  return kinds;
}

class EventFilter {
 public:
  EventFilter(const MessagesOptions& options, const History& history, int nodes_with_clients)
      : options_(options),
        history_(history),
        nodes_with_clients_(nodes_with_clients),
        kinds_(kinds_of(options)) {
    if (options.nodes) nodes_ = parse_names("--node", *options.nodes);
    if (options.between) between_ = parse_names("--between", *options.between);
    if (between_.size() == 1) refuse("--between", between_.front(), "two names or more: n1,n2");
    if (options.lost) kinds_.erase(RunEvent::Kind::log);
    if (options.lost) kinds_.erase(RunEvent::Kind::operation);
  }

  bool wants(RunEvent::Kind kind) const { return kinds_.contains(kind); }

  bool keeps(const RunEvent& event) const {
    const bool has_arrived = event.kind == RunEvent::Kind::message && event.copies > 0;
    return wants(event.kind) && !(options_.lost && has_arrived) && fits_nodes(event) &&
           fits_texts(event);
  }

  void require_names(const std::vector<std::string>& known) const {
    for (const auto& [flag, names] : {std::pair("--node", nodes_), {"--between", between_}}) {
      for (const std::string& name : names) {
        if (!has(known, name)) refuse(flag, name, fmt::format("one of {}", fmt::join(known, ", ")));
      }
    }
  }

 private:
  static bool has(const std::vector<std::string>& names, const std::string& name) {
    return names.empty() || std::ranges::find(names, name) != names.end();
  }

  // A fault of one node matters to the others, too, so faults are always kept.
  bool fits_nodes(const RunEvent& event) const {
    if (event.kind == RunEvent::Kind::message) {
      return (has(nodes_, event.from) || has(nodes_, event.to)) && has(between_, event.from) &&
             has(between_, event.to);
    }
    if (event.kind == RunEvent::Kind::log) {
      return has(nodes_, event.from) && has(between_, event.from);
    }
    if (event.kind != RunEvent::Kind::operation) return true;
    const std::string clients = node_name(kClients);
    const Process process = history_[event.position.value_or(0)].process;
    const std::string own =
        nodes_with_clients_ > 0 ? node_name(process % nodes_with_clients_) : clients;
    return (has(nodes_, clients) || has(nodes_, own)) && has(between_, clients);
  }

  bool fits_texts(const RunEvent& event) const {
    return options_.texts.empty() || std::ranges::any_of(options_.texts, [&](const auto& text) {
             const auto has_it = [&](const std::string& some) {
               return some.find(text) != std::string::npos;
             };
             return has_it(event.text) || has_it(event.content) || has_it(event.lost) ||
                    has_it(event.delayed);
           });
  }

  const MessagesOptions& options_;
  const History& history_;
  const int nodes_with_clients_;
  std::set<RunEvent::Kind> kinds_;
  std::vector<std::string> nodes_;    // empty: all
  std::vector<std::string> between_;  // the same
};

void get_trace(const RecordedRun& recorded, const History& history) {
  if (has_trace(recorded.run)) return;
  if (!recorded.plan.is_in_virtual_time()) {
    throw UsageError(fmt::format(
        "{}: this run was in real time (--env {}), so its messages were not recorded and it cannot "
        "be repeated exactly. Its logs are in that folder, and --only faults,operations shows the "
        "rest. To see messages, test with --env virtual; to see packets, with --capture",
        recorded.run.path().string(), recorded.plan.environment));
  }
  fmt::print(stderr, "The run has no trace yet, so it is repeated once.\n");
  ensure_trace(recorded, history);
}

void print_events_of_run(const MessagesOptions& options) {
  const EventWindow window = window_of(options.from, options.to);
  const RecordedRun recorded = open_recorded("messages", options.results, options.run);
  const History history = history_of(recorded).ops;
  const EventFilter filter(options, history, nodes_with_clients(recorded.plan, recorded.run));
  if (filter.wants(RunEvent::Kind::message)) get_trace(recorded, history);
  EventLog log = require<UsageError>(read_event_log(
      recorded.run, history, window, [&](const RunEvent& event) { return filter.keeps(event); }));
  if (!log.has_trace) {
    for (NodeId node = kClients; node < recorded.plan.nodes; ++node) {
      log.names.push_back(node_name(node));
    }
  }
  filter.require_names(log.names);
  for (const RunEvent& event : log.events) print_event(event, options.format);
  if (log.events.empty()) fmt::print(stderr, "Nothing in this run fits the options.\n");
  if (log.is_torn && filter.wants(RunEvent::Kind::message)) {
    fmt::print(stderr, "note: the trace breaks off, so later messages and arrivals are missing\n");
  }
  if (log.untimed_lines > 0 && filter.wants(RunEvent::Kind::log)) {
    fmt::print(stderr, "note: {} lines of the logs in {} are left out: their times are not known\n",
               log.untimed_lines, recorded.run.path().string());
  }
}

}  // namespace

void add_messages_command(Command& program) {
  auto options = std::make_shared<MessagesOptions>();
  Command& command = program.add_command(
      "messages", "Print messages, logs, faults and operations in order of time (sim, virtual)");
  command.examples = {{"messages --from 2.1 --to 2.4", "all that happened then in the latest run"},
                      {"messages --node n2 --grep Vote", "the votes that n2 sent and got"},
                      {"messages --lost", "the faults, and the messages that did not arrive"}};
  command.add_value("run", options->run, "RUN",
                    "a run's directory or history.jsonl, or its name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--from", options->from, "SECONDS", "leave out what was over before this time");
  command.add_value("--to", options->to, "SECONDS", "leave out what began after this time");
  command.add_value("--node", options->nodes, "NAMES",
                    "only what these nodes sent, got or logged, and the operations of their "
                    "clients; `clients` is a name, too");
  command.add_value("--between", options->between, "NAMES",
                    "only messages among these nodes, and their logs: n1,n2");
  command.add_value("--grep", options->texts, "TEXT",
                    "only events with this text in them; if it is repeated, with one of them");
  command.add_value("--only", options->only, "KINDS", "the kinds of events to print");
  command.add_flag("--lost", options->lost, "only faults, and messages that did not arrive");
  command.add_flag("--full", options->format.full, "print whole messages in place of summaries")
      .group = kOutputOptions;
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->format.json, "print one line of JSON per event").group =
      kOutputOptions;
  command.run = [options] {
    print_events_of_run(*options);
    return 0;
  };
}

}  // namespace faultline::cli
