#include "targets/command/failed_tests.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <set>
#include <span>
#include <sstream>
#include <string_view>

#include "harness/core/tools/trimmed.hpp"

namespace faultline::command {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

// One line of the output, with its surroundings.
struct OutputLine {
  std::string_view text;
  std::string_view previous;
  std::string_view heading;                // the last line before it for which is_heading() holds
  std::span<const std::string> following;  // the lines after it
};

std::string without_colours(const std::string& whole) {
  constexpr std::size_t kKept = 1000;  // of each end of a long line
  std::string line = whole;
  if (line.size() > 2 * kKept) line.erase(kKept, line.size() - 2 * kKept);
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != kNowhere;) {
    line.erase(at, std::min(line.find('m', at), line.size()) - at + 1);
  }
  line.erase(line.find_last_not_of("\r ") + 1);
  return line.erase(0, line.find_first_not_of('\x16'));  // `go test -json` marks its lines so.
}

// These three return an empty text if the text does not have that form.
std::string_view after_prefix(std::string_view text, std::string_view prefix) {
  return text.starts_with(prefix) ? text.substr(prefix.size()) : "";
}
std::string_view after_number(std::string_view text) {
  const std::size_t end = text.find_first_not_of("0123456789");
  return end == 0 || end == kNowhere ? "" : text.substr(end);
}
std::string_view after_mark(std::string_view text, std::string_view mark) {
  return after_prefix(text.substr(std::min(text.find(mark), text.size())), mark);
}

// Returns the first word of the text. Parameters in brackets may have blanks: "test_p[a - b]".
std::string_view first_name_in(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ' ' && depth <= 0) return text.substr(0, i);
    if (text[i] == '[') ++depth;
    if (text[i] == ']') --depth;
  }
  return depth > 0 ? text.substr(0, text.find(" - ")) : text;
}

// Such a line begins or ends a list of failures.
bool is_heading(std::string_view line) {
  return line == "failures:" || line.starts_with("test result: ") ||  // Cargo
         trimmed(line).starts_with("Summary [") ||                    // nextest
         (line.starts_with('=') && line.ends_with('=') && line.find("= ") != kNowhere) ||  // pytest
         line == "✖ failing tests:" ||               // Node.js
         after_number(trimmed(line)) == " failing";  // mocha
}

std::string named_in_one_line(const OutputLine& line) {
  struct Form {
    std::string_view before;     // The line begins so,
    std::string_view after;      // and this follows the name.
    std::string_view mark = {};  // If the name has this, the line may also end with it.
  };
  static constexpr std::array<Form, 9> kForms{{
      {"test ", " ... FAILED"},   // test log::appends ... FAILED
      {"---- ", " stdout ----"},  // Cargo has this line with --quiet, too.
      {"FAILED ", " - ", "::"},   // FAILED test_log.py::test_append - assert 1 == 2
      {"ERROR ", " - ", ".py::"},
      {"[  FAILED  ] ", ", where "},
      {"[  FAILED  ] ", " (", "."},  // [  FAILED  ] Log.Appends (3 ms)
      {"[  FAILED  ] ", " SetUpTest",
       ":"},             // [  FAILED  ] Log: SetUpTestSuite or TearDownTestSuite
      {"FAIL: ", " ("},  // FAIL: test_append (test_log.LogTest.test_append)
      {"ERROR: ", " (", "test_"},
  }};
  for (const Form& form : kForms) {
    const std::string_view text = after_prefix(line.text, form.before);
    std::string_view name = first_name_in(text);
    if (name.ends_with(',')) name.remove_suffix(1);
    const std::string_view rest = text.substr(name.size());
    const bool fits = rest.empty() ? !form.mark.empty() : rest.starts_with(form.after);
    if (fits && name.find(form.mark) != kNowhere)
      return std::string(name.ends_with(':') ? text : name);
  }
  return "";
}

// "ERROR: testAppend (test_log.LogTest.testAppend)" follows a rule. A fixture, such as setUpClass,
// is named with its class.
std::string named_by_unittest(const OutputLine& line) {
  constexpr std::size_t kRuleWidth = 70;
  if (!line.previous.ends_with(std::string(kRuleWidth, '='))) return "";
  for (const char* prefix : {"ERROR: ", "FAIL: ", "UNEXPECTED SUCCESS: "}) {
    const std::string_view text = after_prefix(line.text, prefix);
    if (text.starts_with("setUp") || text.starts_with("tearDown")) return std::string(text);
    if (!text.empty()) return std::string(first_name_in(text));
  }
  return "";
}

// "SUBFAILED[why] (i=1) a.py::test_b - assert 0" may be the only line of its test. A file that
// cannot be imported has "ERROR a.py".
std::string named_in_summary_of_pytest(const OutputLine& line) {
  if (line.heading.find("= short test summary info =") == kNowhere) return "";
  const std::size_t file = line.text.find(".py::");
  if (file != kNowhere && line.text.find("SUBFAIL") < file)
    return std::string(first_name_in(line.text.substr(line.text.rfind(' ', file) + 1)));
  const std::string_view name = first_name_in(after_prefix(line.text, "ERROR "));
  return std::string(name.ends_with(".py") ? name : "");
}

// "--- FAIL: TestVote (0.25s)" may follow output that lacks its line feed. Subtests are left out.
// After its time-out, Go names the test that hangs.
std::string named_by_go(const OutputLine& line) {
  const bool hangs = line.previous.ends_with("\trunning tests:");
  const std::string_view rest = hangs ? trimmed(line.text) : after_mark(line.text, "--- FAIL: ");
  const std::string_view name = first_name_in(rest);
  const bool is_subtest = !hangs && (line.text.starts_with("    ") || name.find('/') != kNowhere);
  return std::string(!is_subtest && rest.substr(name.size()).starts_with(" (") ? name : "");
}

// Only Cargo's final list is whole under --nocapture. It also has "src/lib.rs - add (line 4)".
// The tests' output has the same heading, but no summary directly after it.
std::string named_by_cargo(const OutputLine& line) {
  constexpr std::size_t kMaxListed = 200;
  if (line.heading != "failures:" || !line.text.starts_with("    ")) return "";
  const auto next = line.following.first(std::min(line.following.size(), kMaxListed));
  const auto end = std::ranges::find_if(
      next, [](const std::string& each) { return !each.empty() && !each.starts_with("    "); });
  return std::string(end != next.end() && end->starts_with("test result: ") ? trimmed(line.text)
                                                                            : "");
}

// "    FAIL [   0.063s] (1/4) kv log::appends". A failed try counts only in the summary.
std::string named_by_nextest(const OutputLine& line) {
  const std::string_view status = trimmed(line.text.substr(0, line.text.find(" [")));
  const bool is_last_try = status.starts_with("TRY ") && !status.ends_with(" PASS") &&
                           !status.ends_with(" SLOW") &&
                           trimmed(line.heading).starts_with("Summary");
  const bool is_signal = status.starts_with("SIG") && status.find(' ') == kNowhere;
  const bool has_failed = is_last_try || is_signal || status == "FAIL" || status == "FAIL + LEAK" ||
                          status == "LEAK-FAIL" || status == "TIMEOUT";
  const std::string_view rest = has_failed ? after_mark(line.text, "s] ") : "";
  return std::string(rest.substr(rest.rfind(' ') + 1));
}

// "2) appends(org.example.LogTest)"
std::string named_by_junit_4(const OutputLine& line) {
  const std::string_view name = after_prefix(after_number(line.text), ") ");
  return std::string(name.ends_with(')') && name.find(' ') == kNowhere ? name : "");
}

// "not ok 2 - appends twice # time=3ms", of which all but "not ok" is optional. A comment that
// begins with "todo" or "skip", in any case, says that the failure is expected. Node.js also
// reports each suite around a failed test.
std::string named_in_tap(const OutputLine& line) {
  constexpr std::size_t kMaxDetails = 5;
  const std::string_view point = trimmed(line.text);
  if (point != "not ok" && !point.starts_with("not ok ")) return "";
  std::string_view text = point.substr(std::string_view("not ok").size());
  const std::string_view comment = trimmed(after_mark(text, " #"));
  if (boost::istarts_with(comment, "todo") || boost::istarts_with(comment, "skip")) return "";
  text = trimmed(text.substr(0, text.find(" # ")));
  std::string_view number = text.substr(0, text.find(' '));
  if (number.find_first_not_of("0123456789") != kNowhere) number = "";
  std::string_view name = trimmed(text.substr(number.size()));
  if (name == "-" || name.starts_with("- ")) name = trimmed(name.substr(1));
  for (const auto& detail : line.following.first(std::min(line.following.size(), kMaxDetails))) {
    if (trimmed(detail) == "failureType: 'subtestsFailed'") return "";
  }
  if (name.empty()) return number.empty() ? "test" : "test " + std::string(number);
  return boost::algorithm::replace_all_copy(std::string(name), "\\#", "#");
}

// "✖ appends twice (1.9ms)"
std::string named_by_node_js(const OutputLine& line) {
  if (!line.heading.starts_with("✖") || !line.text.ends_with("ms)")) return "";
  return std::string(after_prefix(line.text.substr(0, line.text.rfind(" (")), "✖ "));
}

// "  2) the log" is followed by "       appends:", and each further part is indented more.
std::string named_by_mocha(const OutputLine& line) {
  if (!line.heading.ends_with(" failing")) return "";
  std::string name(after_prefix(after_number(after_prefix(line.text, "  ")), ") "));
  std::size_t indentation = 5;
  for (std::size_t i = 0; !name.empty() && i < line.following.size(); ++i) {
    const std::string part = without_colours(line.following[i]);
    indentation += 2;
    if (part.find_first_not_of(' ') != indentation) break;
    name += part.substr(indentation - 1);
  }
  return name.ends_with(':') ? name.substr(0, name.size() - 1) : "";
}

// "____ test_append ____" and "__ ERROR at setup of test_append __"
std::string named_by_title_of_pytest(const OutputLine& line) {
  const bool is_error = line.heading.find("= ERRORS =") != kNowhere;
  if (!is_error && line.heading.find("= FAILURES =") == kNowhere) return "";
  if (!line.text.starts_with('_') || !line.text.ends_with('_') || line.text.starts_with("_ _ "))
    return "";
  const std::string_view title = after_mark(line.text.substr(0, line.text.rfind(' ')), "_ ");
  if (title.starts_with("ERROR collecting ")) return std::string(after_mark(title, "collecting "));
  if (is_error) return std::string(after_mark(title, " of "));
  // A subtest follows the name of its test: "test_b [why] (i=1)".
  const std::string_view test = first_name_in(title);
  const std::string_view rest = title.substr(test.size());
  return std::string(rest.starts_with(" [") || rest.starts_with(" (") ? test : title);
}

FailedTests read_names(std::span<const std::string> lines,
                       std::initializer_list<std::string (*)(const OutputLine&)> readers) {
  FailedTests failed;
  std::set<std::string> seen;
  std::string heading;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string text = without_colours(lines[i]);
    for (const auto read : readers) {
      std::string name = read({text, lines[i > 0 ? i - 1 : 0], heading, lines.subspan(i + 1)});
      if (name.empty() || !seen.insert(name).second) continue;
      if (failed.names.empty()) {
        failed.first_line = i;
        failed.is_in_tap = read == named_in_tap;
      }
      failed.names.push_back(std::move(name));
    }
    if (is_heading(text)) heading = text;
  }
  return failed;
}

// A GoogleTest that aborts has a line for its beginning, and none for its end.
std::set<std::string> unfinished_google_tests(const std::vector<std::string>& lines) {
  std::set<std::string> running;
  for (const std::string& line : lines) {
    if (line.find(" ] ") == kNowhere) continue;
    const std::string text = without_colours(line);
    const auto name_after = [&text](std::string_view mark) {
      const std::string_view rest = after_mark(text, mark);
      return std::string(rest.substr(0, rest.find_first_of(", ")));
    };
    running.insert(name_after("[ RUN      ] "));
    for (const char* end : {"[       OK ] ", "[  FAILED  ] ", "[  SKIPPED ] "})
      running.erase(name_after(end));
  }
  running.erase("");
  return running;
}

}  // namespace

FailedTests failed_tests_in(const std::vector<std::string>& lines) {
  FailedTests failed =
      read_names(lines, {named_in_one_line, named_by_unittest, named_in_summary_of_pytest,
                         named_by_go, named_by_cargo, named_by_nextest, named_by_junit_4,
                         named_in_tap, named_by_node_js, named_by_mocha});
  // These titles lack the file, so they count only if pytest has no summary, as with -rs.
  if (failed.names.empty()) failed = read_names(lines, {named_by_title_of_pytest});
  for (const std::string& name : unfinished_google_tests(lines)) {
    if (failed.names.empty()) failed.first_line = lines.size() - 1;
    if (std::ranges::count(failed.names, name) == 0) failed.names.push_back(name);
  }
  return failed;
}

std::vector<std::string> failed_tests_in_junit(const std::string& xml) {
  using boost::property_tree::ptree;
  ptree document;
  try {
    std::istringstream text(xml);
    read_xml(text, document);
  } catch (const boost::property_tree::ptree_error&) {
    return {};
  }
  std::vector<std::string> names;
  std::vector<const ptree*> suites{&document};
  for (std::size_t i = 0; i < suites.size(); ++i) {
    for (const auto& [tag, element] : *suites[i]) {
      if (tag.starts_with("testsuite")) suites.push_back(&element);
      if (tag != "testcase" || element.count("failure") + element.count("error") == 0) continue;
      const std::string owner = element.get("<xmlattr>.classname", "");
      names.push_back(owner + (owner.empty() ? "" : ".") + element.get("<xmlattr>.name", ""));
    }
  }
  return names;
}

}  // namespace faultline::command
