#include "harness/verdict/crashes/tracebacks.hpp"

#include <algorithm>

#include "harness/core/tools/trimmed.hpp"
#include "harness/verdict/crashes/crash_form.hpp"

namespace faultline {
namespace {

constexpr std::string_view kCauseLink = "The above exception was the direct cause";

struct ChainedException {
  std::string line;                    // "KeyError: 7"
  std::vector<std::string> functions;  // The first one has caught it, and it arose in the last.
  bool is_raised = false;              // by a `raise` statement
  bool is_cause = false;               // The next one was raised `from` it.
};

bool links_exceptions(std::string_view line) {
  return line.starts_with("During handling of the above exception") || line.starts_with(kCauseLink);
}

bool separates_members(std::string_view line) {
  return is_indented(line) && trimmed(line).starts_with("+-");
}

std::vector<ChainedException> chain_of(const std::vector<std::string>& traceback) {
  std::vector<ChainedException> chain(1);
  for (const std::string& line : traceback) {
    ChainedException& last = chain.back();
    if (links_exceptions(line)) {
      last.is_cause = line.starts_with(kCauseLink);
      chain.emplace_back();
    } else if (line.starts_with("  File \"")) {
      last.functions.push_back(line.substr(line.rfind(' ') + 1));
      last.is_raised = false;
    } else if (line.starts_with("    raise ")) {
      last.is_raised = true;
    } else if (!is_indented(line) && last.line.empty() && !last.functions.empty()) {
      last.line = line;
    }
  }
  return chain;
}

// Python programs often try something and catch the error. So an exception counts as handled unless
// its handler raises another one in its place. Nobody tries None on purpose, though, whereas a
// KeyError that is caught on the spot is the usual test for a key.
bool was_handled(const ChainedException& inner, const ChainedException& outer) {
  if (inner.functions.empty() || outer.functions.empty()) return true;
  if (inner.line.starts_with("KeyError") && inner.functions.size() == 1) return true;
  const bool is_replaced = outer.is_raised && outer.functions.back() == inner.functions.front();
  return !inner.is_cause && !is_replaced && inner.line.find("'NoneType'") == std::string::npos;
}

}  // namespace

std::string_view without_margin(std::string_view line) {
  const std::size_t mark = line.find_first_not_of(' ');
  if (mark == 0 || mark == std::string_view::npos) return line;
  const bool has_margin = line[mark] == '|' || line.substr(mark).starts_with("+ Exception Group ");
  return has_margin ? line.substr(std::min(mark + 2, line.size())) : line;
}

std::string_view announcement_in(std::string_view line) {
  if (line.starts_with("Process ") && line.ends_with(':')) return "Exception in process";
  for (const std::string_view words :
       {"Task exception was never retrieved", "Future exception was never retrieved",
        "Exception in callback", "Unhandled exception in client_connected_cb",
        "Fatal error: protocol", "unhandled exception during asyncio.run() shutdown",
        "Exception ignored in thread started by", "exception calling callback for"}) {
    if (line.find(words) != std::string_view::npos) return words;
  }
  return "";
}

bool is_context_of_announcement(std::string_view line) {
  const std::size_t end = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_");
  return is_indented(line) || (end != std::string_view::npos && line.substr(end).starts_with(": "));
}

bool begins_traceback(std::string_view line) {
  return line.ends_with("Traceback (most recent call last):");
}

bool continues_traceback(const std::vector<std::string>& report, std::string_view line) {
  if (report.size() < 3) return true;
  const std::string& last = report.back();
  if (last.empty()) return links_exceptions(line) || links_exceptions(report[report.size() - 2]);
  const bool ends_group = separates_members(last) && trimmed(last).find(' ') == std::string::npos;
  if (ends_group) return line.empty() || separates_members(line) || trimmed(line) == "|";
  return is_indented(last) || last.starts_with("Traceback ") || line.empty();
}

std::vector<std::vector<std::string>> members_of_group(const std::vector<std::string>& report) {
  if (std::ranges::none_of(report, separates_members)) return {};
  std::vector<std::vector<std::string>> members(1);
  for (const std::string& whole : report) {
    const std::string_view line = without_margin(whole);
    if (separates_members(whole)) {
      members.emplace_back();
    } else if (begins_traceback(line)) {
      members.back().emplace_back(line.substr(line.rfind('T')));
    } else if (!members.back().empty()) {
      members.back().emplace_back(line);
    }
  }
  std::erase_if(members, [](const auto& member) { return member.empty(); });
  return members;
}

std::vector<std::string> unhandled_exceptions(const std::vector<std::string>& traceback) {
  const std::vector<ChainedException> chain = chain_of(traceback);
  std::vector<std::string> lines{chain.back().line};
  for (std::size_t i = chain.size() - 1; i > 0 && !was_handled(chain[i - 1], chain[i]); --i) {
    lines.push_back(chain[i - 1].line);
  }
  return lines;
}

}  // namespace faultline
