#include "targets/engine/folder/program_checker.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/json/json_value.hpp"

namespace faultline {
namespace {

constexpr auto kPatience = std::chrono::minutes(10);
constexpr const char* kCheckFailed = "check-failed";  // the kind of every finding of a program

std::string dump(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// The positions in the history at which an operation begins and ends.
struct Operation {
  std::size_t invocation = 0;
  std::optional<std::size_t> completion;
};

std::vector<Operation> operations_of(const History& history) {
  std::vector<Operation> all;
  std::map<Process, std::size_t> open;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      open[op.process] = all.size();
      all.push_back({i, std::nullopt});
    } else if (const auto known = open.find(op.process); known != open.end()) {
      all[known->second].completion = i;
      open.erase(known);
    }
  }
  return all;
}

// {"index":12,"process":3,"f":"buy","value":[1,2],"type":"ok","result":1,"start":3.2,"end":3.21}
std::string line_of(const History& history, const Operation& operation, std::size_t index) {
  const Op& begin = history[operation.invocation];
  const Op* const end = operation.completion ? &history[*operation.completion] : nullptr;
  Json json{{"index", index},
            {"process", begin.process},
            {"f", begin.f.name()},
            {"value", to_json(begin.value)},
            {"type", to_string(end == nullptr ? OpType::info : end->type)}};
  if (end != nullptr && end->type == OpType::ok) json["result"] = to_json(end->value);
  if (end != nullptr && !end->error.empty()) json["error"] = end->error.name();
  json["start"] = to_seconds(begin.time);
  json["end"] = end == nullptr ? Json() : Json(to_seconds(end->time));
  return dump(json) + "\n";
}

// A file in memory, which is gone with this process.
class FileInMemory {
 public:
  explicit FileInMemory(std::string_view text) : file_(::memfd_create("operations", MFD_CLOEXEC)) {
    while (!text.empty()) {
      const ssize_t written = ::write(file_.get(), text.data(), text.size());
      if (written <= 0) throw SystemError("there is no memory for the operations of the run");
      text.remove_prefix(static_cast<std::size_t>(written));
    }
  }
  std::string path() const { return fmt::format("/proc/{}/fd/{}", ::getpid(), file_.get()); }

 private:
  local::FileDescriptor file_;
};

std::string last_line(std::string_view text) {
  const std::size_t end = text.find_last_not_of(" \t\r\n");
  if (end == std::string_view::npos) return "";
  text = text.substr(0, end + 1);
  return std::string(text.substr(text.rfind('\n') + 1));
}

class ProgramChecker final : public Checker {
 public:
  ProgramChecker(std::string name, std::vector<std::string> command)
      : name_(std::move(name)), command_(std::move(command)) {}

  std::string name() const override { return name_; }

  Report check(const History& history, const Watch&) const override {
    const std::vector<Operation> operations = operations_of(history);
    std::string text;
    for (std::size_t i = 0; i < operations.size(); ++i) text += line_of(history, operations[i], i);
    const FileInMemory file(text);
    std::vector<std::string> words = command_;
    words.push_back(file.path());
    const auto run = local::run_program(words, kPatience);
    if (!run) return unknown("failed: " + run.error().message);
    const std::string said = last_line(run->output);
    if (run->code != 0) {
      return unknown(fmt::format("ended with status {}: {}", run->code, printable(said)));
    }
    const std::optional<Json> answer = verdict_in(run->output);
    if (!answer) {
      const std::string printed =
          said.empty() ? "nothing" : fmt::format("'{}'", printable(said.substr(0, kMostShown)));
      return unknown(fmt::format("printed {}, and not {{\"valid\": true}} or the like", printed));
    }
    return report_of(*answer, history, operations);
  }

 private:
  static constexpr std::size_t kMostShown = 200;

  Report unknown(const std::string& why) const {
    Report report;
    report.checker = name_;
    report.reason = fmt::format("the check '{}' {}", fmt::join(command_, " "), why);
    report.doubts = {{DoubtKind::undecided, report.reason}};
    return report;
  }

  // Anything but true and false is unknown.
  Report report_of(const Json& answer, const History& history,
                   const std::vector<Operation>& operations) const {
    const Json& valid = answer.at("valid");
    Report report;
    report.checker = name_;
    report.verdict = valid == Json(true)    ? Verdict::valid
                     : valid == Json(false) ? Verdict::invalid
                                            : Verdict::unknown;
    const Json reason = answer.value("reason", Json());
    if (reason.is_string()) report.reason = printable(reason.get<std::string>());
    if (report.reason.empty() && report.verdict != Verdict::valid) {
      report.reason = fmt::format("the check of {} printed \"valid\": {}, without a reason", name_,
                                  printable(dump(valid).substr(0, kMostShown)));
    }
    std::set<std::size_t> events;
    for (const Json& each : answer.value("operations", Json::array())) {
      if (!each.is_number_unsigned() || each.get<std::size_t>() >= operations.size()) continue;
      const Operation& operation = operations[each.get<std::size_t>()];
      add_operation(history, operation, report);
      events.insert({operation.invocation, operation.completion.value_or(operation.invocation)});
    }
    if (report.verdict == Verdict::unknown) report.doubts = {{DoubtKind::undecided, report.reason}};
    if (report.verdict != Verdict::invalid) return report;
    Finding finding{
        .kind = kCheckFailed, .reason = report.reason, .events = {events.begin(), events.end()}};
    const Json name = answer.value("name", Json());
    if (name.is_string())
      finding.identity = printable(name.get<std::string>().substr(0, kMostShown));
    if (!events.empty()) finding.time = history[finding.events.back()].time;
    report.findings = {std::move(finding)};
    return report;
  }

  static void add_operation(const History& history, const Operation& operation, Report& report) {
    const std::size_t last = operation.completion.value_or(operation.invocation);
    if (report.text.empty()) {
      report.facts.emplace_back("failing_op", static_cast<std::int64_t>(last));
    }
    const Op& begin = history[operation.invocation];
    report.text += fmt::format("  {:.3f} s  {}\n", to_seconds(begin.time), to_string(begin));
    if (!operation.completion) return;
    report.text +=
        fmt::format("  {:.3f} s  {}\n", to_seconds(history[last].time), to_string(history[last]));
  }

  const std::string name_;
  const std::vector<std::string> command_;
};

}  // namespace

std::optional<Json> verdict_in(const std::string& output) {
  std::optional<Json> answer;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    Json json = Json::parse(line, nullptr, false);
    if (json.is_object() && json.contains("valid")) answer = std::move(json);
  }
  return answer;
}

std::unique_ptr<Checker> make_program_checker(std::string name, std::vector<std::string> command) {
  return std::make_unique<ProgramChecker>(std::move(name), std::move(command));
}

std::vector<Op> operations_from_program(const std::vector<std::string>& command) {
  const auto run = local::run_program(command, kPatience);
  const std::string words = fmt::format("{}", fmt::join(command, " "));
  if (!run) throw UsageError(run.error().message);
  if (run->code != 0) {
    throw UsageError(fmt::format("'{}' ended with status {}: {}", words, run->code,
                                 printable(last_line(run->output))));
  }
  std::vector<Op> operations;
  std::istringstream lines(run->output);
  for (std::string line; std::getline(lines, line);) {
    if (last_line(line).empty()) continue;
    const Json json = Json::parse(line, nullptr, false);
    const Json f = json.is_object() ? json.value("f", Json()) : Json();
    const auto value = f.is_string() ? any_value(json.value("value", Json())) : std::nullopt;
    if (!value) {
      throw UsageError(fmt::format(
          R"('{}' printed '{}', and not an operation such as {{"f":"buy","value":[1,2]}})", words,
          printable(line)));
    }
    operations.push_back(invocation(Symbol::of(f.get<std::string>()), *value));
  }
  if (operations.empty()) throw UsageError(fmt::format("'{}' printed no operation", words));
  return operations;
}

}  // namespace faultline
