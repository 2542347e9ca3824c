#include "targets/engine/early_death.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "harness/core/image_power.hpp"
#include "harness/core/tools/exit_status.hpp"

namespace faultline {
namespace {

constexpr std::size_t kLastLines = 5;
constexpr std::size_t kMaxCauses = 6;  // A longer list keeps its first and its last ones.
constexpr std::size_t kMaxWidth = 600;

// Returns true iff the line reports an error in the way of a common run time or log format.
bool says_why(std::string_view line) {
  static constexpr std::array<std::string_view, 13> kBeginnings{
      "panic:",
      "fatal error:",  // Go
      "Error",
      "error:",
      "==> Error",
      "terminate called",  // command-line tools, C++
      "Exception",
      "Caused by: ",  // Java
      "BOOT FAILED",
      "exit:",
      "throw:",
      "Kernel pid terminated",
      "Runtime terminating"};  // Erlang
  // A level stands near the beginning of a line. MongoDB calls it "s".
  static constexpr std::array<std::string_view, 12> kLevels{"ERROR ",
                                                            "ERROR:",
                                                            "ERROR]",
                                                            "FATAL",
                                                            "CRITICAL",
                                                            "[error]",
                                                            "[critical]",
                                                            R"("s":"E")",
                                                            R"("s":"F")",
                                                            R"("level":"error")",
                                                            R"("level":"fatal")",
                                                            R"("level":"panic")"};
  const std::string_view head = line.substr(0, 80);
  // Java and Python name the exception first: "java.net.BindException: ...", "KeyError: 'id'".
  const std::string_view word = line.substr(0, line.find_first_of(": "));
  return word.ends_with("Exception") || word.ends_with("Error") ||
         std::ranges::any_of(kBeginnings, [&](auto text) { return line.starts_with(text); }) ||
         std::ranges::any_of(kLevels,
                             [&](auto text) { return head.find(text) != std::string_view::npos; });
}

// Returns the numbers of the lines before `end` that explain a failure. A line that ends in a colon
// brings the next one that is not empty.
std::vector<std::size_t> causes_in(const std::vector<std::string>& log, std::size_t end) {
  std::vector<std::size_t> causes;
  std::set<std::string_view> seen;
  bool continues = false;
  for (std::size_t i = 0; i < end; ++i) {
    if (log[i].empty()) continue;
    const bool is_cause = (continues || says_why(log[i])) && seen.insert(log[i]).second;
    if (is_cause) causes.push_back(i);
    continues = is_cause && log[i].ends_with(':');
  }
  if (causes.size() > kMaxCauses) {
    causes.erase(causes.begin() + kMaxCauses / 2, causes.end() - kMaxCauses / 2);
  }
  return causes;
}

// Returns the last lines, and before them those that say why. Stack traces and the messages of an
// orderly shutdown often come in between.
std::string end_of(const std::vector<std::string>& log) {
  if (log.empty()) return "its log is empty";
  const std::size_t tail = log.size() - std::min(log.size(), kLastLines);
  std::vector<std::size_t> shown = causes_in(log, tail);
  for (std::size_t i = tail; i < log.size(); ++i) shown.push_back(i);
  std::string text = "its log ends:";
  std::size_t next = shown.front();
  for (const std::size_t i : shown) {
    if (i != next) text += "\n  ...";
    text += "\n  " + log[i].substr(0, kMaxWidth) + (log[i].size() > kMaxWidth ? "..." : "");
    next = i + 1;
  }
  return text;
}

}  // namespace

std::optional<Error> early_death(Environment& environment, std::string_view target) {
  LaunchingPower* launching = environment.powers().launching;
  if (launching == nullptr) return std::nullopt;
  for (NodeId node = 0; node < environment.size(); ++node) {
    const std::string death = launching->death(node);
    if (death.empty()) continue;
    if (has_restart_policy(environment, node)) {
      if (const auto tried = service_power(environment)->retry(node); !tried) return tried.error();
      continue;
    }
    const bool left = ProgramEnd::of(death) == ProgramEnd();
    return Error{fmt::format("{}: {} {} as soon as it was started{}; {}", target, node_name(node),
                             death, left ? ", but must stay in the foreground" : "",
                             end_of_log(environment, node))};
  }
  return std::nullopt;
}

std::string end_of_log(Environment& environment, NodeId node) {
  return end_of(environment.node_log(node));
}

}  // namespace faultline
