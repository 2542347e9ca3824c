#include "harness/registry/maelstrom_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <utility>

#include "checkers/starvation.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"
#include "nemeses/grudge.hpp"
#include "targets/maelstrom/network.hpp"
#include "targets/maelstrom/options.hpp"

namespace faultline {
namespace {

struct Operations {
  std::int64_t invoked = 0;
  std::int64_t ended = 0;  // A run that is halted leaves some open.
  std::int64_t ok = 0;
};

Operations count(const History& history) {
  Operations operations;
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    ++(op.type == OpType::invoke ? operations.invoked : operations.ended);
    if (op.type == OpType::ok) ++operations.ok;
  }
  return operations;
}

// As kMessagesFile has it; null: the run ended before that was written.
Json messages_in(const std::string& directory) {
  std::ifstream file(directory + "/" + maelstrom::kMessagesFile);
  Json counts = Json::parse(file, nullptr, false);
  return counts.is_object() ? counts : Json();
}

// Returns what a node wrote last to standard error, or "" if it wrote nothing.
std::string last_words(const std::string& directory, const std::string& node) {
  std::ifstream log(directory + "/" + node + ".log");
  std::string last;
  for (std::string line; std::getline(log, line);) {
    if (!line.empty() && !is_own_line(line)) last = program_output_in(line);
  }
  return last.empty() ? "" : "; it printed last: " + printable(last);
}

// Whether nodes kept to the protocol. A line that is no message is as good as lost, which may do no
// harm; but a node that leaves does.
Report check_protocol(const History& history, const Json& messages, const std::string& directory) {
  std::vector<Finding> findings;
  for (std::size_t i = 0; i < history.size() && findings.empty(); ++i) {
    const auto death = DeathMark::of(history[i]);
    if (!death || death->end() != ProgramEnd()) continue;
    const std::string reason =
        fmt::format("{} {} at {:.1f} s, but is to read messages until it is ended{}", death->node,
                    death->how, to_seconds(history[i].time), last_words(directory, death->node));
    findings.push_back({run_kind::kNodeExited, reason, "", {i}, {death->node}, history[i].time});
  }
  Report report = conclude("protocol", std::move(findings));
  for (const Json& what : messages["complaints"]) report.text += what.get<std::string>() + "\n";
  if (report.text.empty() && report.findings.empty())
    return valid_with("protocol", "the nodes kept to Maelstrom's format of messages");
  if (!report.findings.empty()) return report;
  const auto count = messages["complained"].get<std::int64_t>();
  const std::string more = count > 1 ? fmt::format(" (and {} more)", count - 1) : "";
  Report suspect = suspect_of(
      "protocol", {run_kind::kProtocolError, messages["complaints"][0].get<std::string>() + more});
  suspect.text = std::move(report.text);
  return suspect;
}

// Maelstrom fails a test if some type of request never succeeded. That is a violation only if the
// node's answers were malformed: every cas of a short run may find another value.
void add_types_without_success(const Json& requests, std::vector<Finding>& findings,
                               std::vector<Doubt>& doubts) {
  for (const auto& [type, its] : requests.items()) {
    if (its.value("succeeded", 0) > 0) continue;
    const std::string what = fmt::format("no {} ever succeeded, of {}", type, its.value("sent", 0));
    const std::string complaint = its.value("complaint", "");
    if (complaint.empty()) {
      doubts.push_back({DoubtKind::too_little_tested, what});
    } else {
      findings.push_back({run_kind::kProtocolError, fmt::format("{}: {}", what, complaint)});
    }
  }
}

// A partition of a schedule may name any links: ["mine", "clients>n0"].
bool cuts_off_clients(const Op& op, int nodes) {
  if (!op.is_nemesis()) return false;
  const Value::List parts = op.value.items();
  if (parts.size() != 2 || !parts[1].is_text()) return false;
  const Result<Grudge> links = parse_grudge(parts[1].text(), nodes);
  return links && std::ranges::any_of(*links, [](const auto& link) {
           return link.first == kClients || link.second == kClients;
         });
}

// Returns whether only Maelstrom's own faults have occurred. These never come between a node and
// its clients.
bool leaves_clients_alone(const TestPlan& plan, const History& history) {
  const auto is_of_maelstrom = [](const auto& name) {
    return name == "none" || name == "partition";
  };
  return plan.lost_messages.empty() && std::ranges::all_of(plan.nemeses, is_of_maelstrom) &&
         std::ranges::none_of(history,
                              [&](const Op& op) { return cuts_off_clients(op, plan.nodes); });
}

// An echo needs no other node, so each one must come back.
void add_first_lost_echo(const History& history, std::vector<Finding>& findings,
                         std::vector<Doubt>& doubts) {
  const Starvation starvation(history);
  std::map<Process, std::size_t> invocations;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.type == OpType::invoke) invocations[op.process] = i;
    if (op.is_nemesis() || op.type == OpType::invoke || op.type == OpType::ok) continue;
    const Op& asked = history[invocations[op.process]];
    const std::string what = printable(
        fmt::format("process {} sent {} at {:.1f} s, and it did not come back: {}", op.process,
                    asked.value.to_string(), to_seconds(asked.time), op.error.name()));
    const std::string excuse = starvation.excuse(asked.time, op.time);
    if (!excuse.empty()) {
      doubts.push_back({DoubtKind::busy_machine, what + excuse});
      continue;
    }
    findings.push_back(
        {run_kind::kLowAvailability, what, "", {invocations[op.process], i}, {}, op.time});
    return;
  }
}

// Runs of older versions have not counted their requests.
Report check_answers(const TestPlan& plan, const History& history, const Json& messages) {
  std::vector<Finding> findings;
  std::vector<Doubt> doubts;
  add_types_without_success(messages.value("requests", Json::object()), findings, doubts);
  if (plan.workload == "echo" && leaves_clients_alone(plan, history) && findings.empty()) {
    add_first_lost_echo(history, findings, doubts);
  }
  return conclude("answers", std::move(findings), std::move(doubts));
}

// How many messages the run took. Those between nodes and services are of servers.
Report check_messages(const Operations& operations, const Json& counts) {
  const std::int64_t of_clients = counts["clients"]["sent"];
  const std::int64_t of_servers = counts["servers"]["sent"];
  const auto each = [&](std::int64_t number) {
    return static_cast<double>(number) /
           static_cast<double>(std::max<std::int64_t>(operations.invoked, 1));
  };
  const std::int64_t all = of_servers + of_clients;
  Report report = valid_with(
      "messages",
      fmt::format(
          "{} between nodes, {:.2f} per operation; {} with clients; {:.2f} per operation in all",
          of_servers, each(of_servers), of_clients, each(all)));
  report.facts = {{"servers", of_servers},
                  {"clients", of_clients},
                  {"all", all},
                  {"operations", operations.invoked}};
  return report;
}

Report check_availability(const Operations& operations, const std::string& wanted) {
  const double least = maelstrom::least_share(wanted).value_or(0);
  const double share = operations.ended == 0 ? 1
                                             : static_cast<double>(operations.ok) /
                                                   static_cast<double>(operations.ended);
  const std::string what =
      fmt::format("{} of {} operations succeeded", operations.ok, operations.ended);
  if (share >= least) return valid_with("availability", what);
  return conclude("availability",
                  {{run_kind::kLowAvailability, what + ", and --availability asks for " + wanted}});
}

}  // namespace

std::vector<Report> check_maelstrom_run(const TestPlan& plan, const History& history,
                                        const std::string& directory) {
  const Operations operations = count(history);
  std::vector<Report> reports;
  const Json messages = messages_in(directory);
  if (!messages.is_null()) {
    reports.push_back(check_protocol(history, messages, directory));
    reports.push_back(check_answers(plan, history, messages));
    reports.push_back(check_messages(operations, messages));
  }
  const auto options = maelstrom::parse_options(plan.settings);
  if (options && !options->availability.empty()) {
    reports.push_back(check_availability(operations, options->availability));
  }
  return reports;
}

}  // namespace faultline
