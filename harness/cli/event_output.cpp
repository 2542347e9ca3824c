#include "harness/cli/event_output.hpp"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/core/errors.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/report/content/report_json.hpp"

namespace faultline::cli {
namespace {

Json json_of_event(const RunEvent& event) {
  Json json{{"kind", to_string(event.kind)}, {"time", event.at}};
  if (!event.from.empty()) json["from"] = event.from;
  if (!event.to.empty()) json["to"] = event.to;
  json["text"] = event.text;
  if (event.copies > 0) json["arrived"] = event.ended;
  if (!event.delayed.empty()) json["delayed"] = event.delayed;
  if (event.copies > 1) json["copies"] = event.copies;
  if (!event.lost.empty()) json.update(Json{{"lost", event.ended}, {"why", event.lost}});
  if (!event.content.empty()) json["content"] = event.content;
  if (event.position) json["event"] = *event.position;
  return json;
}

// In real time the lines of logs have no times, so they are printed node by node.
void print_untimed_logs(const RunDirectory& run) {
  for (NodeId node = 0;; ++node) {
    std::ifstream log(run.file(node_name(node) + ".log"));
    if (!log) return;
    for (std::string line; std::getline(log, line);) {
      fmt::print("{} {}\n", node_name(node), printable(line));
    }
  }
}

}  // namespace

// Times are printed in microseconds, and a time that was printed must find its line again.
EventWindow window_of(const std::optional<std::string>& from,
                      const std::optional<std::string>& to) {
  EventWindow window;
  if (from) window.from = parse_moment("--from", *from) - kMicrosecond / 2;
  if (to) window.to = parse_moment("--to", *to) + kMicrosecond / 2;
  if (window.from >= window.to) refuse("--to", to.value_or(""), "a time after --from");
  return window;
}

void print_event(const RunEvent& event, const EventFormat& format) {
  if (format.json) {
    fmt::print("{}\n", dump_line(json_of_event(event)));
    return;
  }
  RunEvent shown = event;
  if (format.full && !event.content.empty()) shown.text = event.content;
  fmt::print("{}\n", shown.line());
}

void print_messages(const RunDirectory& run, const MessageLogOptions& options) {
  if (!options.errors && !options.sent && !options.received) return;
  const EventLog log = require(read_event_log(run, {}, {}, [&](const RunEvent& event) {
    if (event.kind == RunEvent::Kind::log) return options.errors;
    return options.sent || (options.received && event.copies > 0);
  }));
  if (options.errors && log.untimed_lines > 0) print_untimed_logs(run);
  for (const RunEvent& event : log.events) print_event(event, {.full = true});
}

}  // namespace faultline::cli
