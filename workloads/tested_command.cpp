#include "workloads/tested_command.hpp"

#include <fmt/format.h>

#include "harness/core/tested_command.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/generators/generators.hpp"

namespace faultline {
namespace {

std::vector<Finding> findings_of_command(const CommandEnd& end) {
  if (end.how == CommandEnd::kDeadlock)
    return {{"deadlock", "deadlock: all threads wait for ever"}};
  if (end.how == CommandEnd::kTimeLimit)
    return {{"command-hangs", "the command did not end within its time limit"}};
  std::vector<Finding> findings;
  for (const std::string& test : end.failed_tests)
    findings.push_back({"test-failed", printable(test) + " failed", test});
  if (findings.empty())
    findings.push_back({"command-failed", "the command " + describe_exit_status(end.status),
                        std::to_string(end.status)});
  return findings;
}

std::string what_was_slow(const Pace& pace) {
  std::string text;
  for (const auto& [what, delay] :
       {std::pair("timers", pace.timers), std::pair("syncs", pace.syncs),
        std::pair("data over loopback", pace.loopback)}) {
    if (delay > 0)
      text += fmt::format("\nIn this run, {} were up to {:g} ms late.\n", what,
                          to_seconds(delay) * 1000);
  }
  return text;
}

class CommandChecker final : public Checker {
 public:
  explicit CommandChecker(const Pace& pace) : pace_(pace) {}

  std::string name() const override { return kCommandWorkload; }
  Report check(const History& history, const Watch& /*watch*/) const override {
    Report report{.checker = name(), .reason = "the command has not ended"};
    for (std::size_t i = 0; i < history.size(); ++i) {
      const std::optional<CommandEnd> end = CommandEnd::of(history[i]);
      if (!end) continue;
      if (end->status == 0) return {.checker = name(), .verdict = Verdict::valid};
      report.verdict = Verdict::invalid;
      report.findings = findings_of_command(*end);
      for (Finding& finding : report.findings) {
        finding.events = {i};
        finding.time = history[i].time;
      }
      report.reason = report.findings.front().reason;
      report.text = end->text + (end->is_undelayed ? "" : what_was_slow(pace_));
      break;
    }
    return report;
  }

 private:
  const Pace pace_;
};

class CommandWorkload final : public Workload {
 public:
  explicit CommandWorkload(const Pace& pace) : pace_(pace) {}

  std::string_view object() const override { return kCommandWorkload; }
  std::vector<Symbol> functions() const override { return {kRunCommand}; }
  Gen generator() const override { return gen::once(invocation(kRunCommand)); }
  Gen final_generator(const std::vector<Value>& /*keys*/) const override { return nullptr; }
  std::unique_ptr<Checker> checker() const override {
    return std::make_unique<CommandChecker>(pace_);
  }

 private:
  const Pace pace_;
};

}  // namespace

std::unique_ptr<Workload> make_tested_command(const Pace& pace) {
  return std::make_unique<CommandWorkload>(pace);
}

}  // namespace faultline
