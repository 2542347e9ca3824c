#include "targets/command/failed_tests.hpp"

#include <algorithm>
#include <array>
#include <boost/property_tree/xml_parser.hpp>
#include <set>
#include <sstream>
#include <string_view>

namespace faultline::command {
namespace {

struct FailureLine {
  std::string_view before;        // The line begins so,
  std::string_view after;         // and this follows the name.
  std::string_view mark = {};     // If the name has this, the line may also end with it.
  std::string_view heading = {};  // It must be the line before, if it is not empty.
};

constexpr std::array<FailureLine, 10> kFailureLines{{
    {"--- FAIL: ", " ("},       // --- FAIL: TestVote (0.25s)
    {"test ", " ... FAILED"},   // test log::appends ... FAILED
    {"---- ", " stdout ----"},  // Cargo has this line with --quiet, too.
    {"FAILED ", " - ", "::"},   // FAILED test_log.py::test_append - assert 1 == 2
    {"ERROR ", " - ", ".py::"},
    {"\t\t", " (", "", "\trunning tests:"},  // Go names the test that hangs after its time-out.
    {"[  FAILED  ] ", ", where "},
    {"[  FAILED  ] ", " (", "."},  // [  FAILED  ] Log.Appends (3 ms)
    {"FAIL: ", " ("},              // FAIL: test_append (test_log.LogTest.test_append)
    {"ERROR: ", " (", "test_"},
}};

std::string without_colours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    line.erase(at, std::min(line.find('m', at), line.size()) - at + 1);
  }
  line.erase(line.find_last_not_of("\r ") + 1);
  return line.erase(0, line.find_first_not_of('\x16'));  // `go test -json` marks its lines so.
}

std::string_view test_named_by(std::string_view line, std::string_view previous) {
  // JUnit 4 writes "2) appends(org.example.LogTest)".
  const std::size_t number = std::min(line.find_first_not_of("0123456789"), line.size());
  if (number > 0 && line.substr(number).starts_with(") ") && line.ends_with(')') &&
      line.rfind(' ') == number + 1) {
    return line.substr(number + 2);
  }
  for (const FailureLine& form : kFailureLines) {
    if (!line.starts_with(form.before) || !previous.ends_with(form.heading)) continue;
    std::string_view name = line.substr(form.before.size());
    const std::size_t end = name.find(form.after);
    name = name.substr(0, end);
    const bool is_word = name.find(' ') >= name.find('[');  // Parameters may have spaces.
    const bool fits = form.mark.empty() ? end != std::string_view::npos
                                        : name.find(form.mark) != std::string_view::npos;
    if (fits && is_word) return name;
  }
  return {};
}

}  // namespace

FailedTests failed_tests_in(const std::vector<std::string>& lines) {
  constexpr std::size_t kMaxLine = 1000;
  FailedTests failed;
  std::set<std::string> seen;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view previous = lines[i > 0 ? i - 1 : 0];
    std::string name(test_named_by(without_colours(lines[i].substr(0, kMaxLine)), previous));
    if (name.empty() || !seen.insert(name).second) continue;
    if (failed.names.empty()) failed.first_line = i;
    failed.names.push_back(std::move(name));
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
