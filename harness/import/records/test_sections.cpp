#include "harness/import/records/test_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace faultline {
namespace {

constexpr std::size_t kNotThere = std::string_view::npos;

struct TestMark {
  enum class Kind {
    none,
    begins,
    goes_on,
    ended,
    reported,  // it ended, and what it logged may follow
  };
  Kind kind = Kind::none;
  std::string_view test;
};

using MarkKind = TestMark::Kind;

std::string_view first_word(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_first_of(" \t\r"));
}

// What stands between the two; empty if `text` does not begin and end so.
std::string_view between(std::string_view text, std::string_view begin, std::string_view end) {
  if (text.size() <= begin.size() + end.size()) return {};
  if (!text.starts_with(begin) || !text.ends_with(end)) return {};
  return text.substr(begin.size(), text.size() - begin.size() - end.size());
}

// Without the time that a CI system puts before each line, and blanks at the end.
std::string_view without_stamp(std::string_view line) {
  constexpr std::size_t kDay = 10;  // 2026-05-02T...
  if (line.size() > kDay && line[kDay] == 'T' && line[0] >= '0' && line[0] <= '9') {
    line.remove_prefix(std::min(line.find(' '), line.size() - 1) + 1);
  }
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

// Signs that are found anywhere on a line: those of go test, GoogleTest and Bazel.
TestMark mark_with_sign(std::string_view line) {
  struct Sign {
    std::string_view text;
    MarkKind kind;
  };
  constexpr Sign kSigns[] = {
      {"=== RUN ", MarkKind::begins},      {"=== CONT ", MarkKind::goes_on},
      {"=== NAME ", MarkKind::goes_on},    {"--- PASS: ", MarkKind::reported},
      {"--- FAIL: ", MarkKind::reported},  {"--- SKIP: ", MarkKind::reported},
      {"[ RUN      ] ", MarkKind::begins}, {"[       OK ] ", MarkKind::ended},
      {"[  FAILED  ] ", MarkKind::ended},  {"= Test output for ", MarkKind::goes_on}};
  for (const Sign& sign : kSigns) {
    const std::size_t at = line.find(sign.text);
    if (at == kNotThere) continue;
    const std::string_view test = first_word(line.substr(at + sign.text.size()));
    if (sign.text.front() == '[') {
      const bool is_summary = sign.kind == MarkKind::ended && !line.ends_with(" ms)");
      return {is_summary ? MarkKind::none : sign.kind, test};
    }
    if (sign.text.front() == '=' && sign.text[1] == ' ') return {sign.kind, test};
    // A subtest, TestMap/client-1, belongs to its test.
    const std::size_t slash = test.find('/');
    const bool is_part = slash != kNotThere && sign.kind == MarkKind::begins;
    return {is_part ? MarkKind::goes_on : sign.kind, test.substr(0, slash)};
  }
  return {};
}

// tests/map_test.py::test_get[2 nodes], ____ test_get ____, test_get (map_test.Map) ...
TestMark mark_of_python(std::string_view text) {
  if (text.starts_with("___")) {
    const std::size_t begin = text.find_first_not_of('_');
    const std::string_view name = text.substr(std::min(begin, text.size()));
    if (name.starts_with(' ') && name.ends_with("___")) {
      return {MarkKind::goes_on, first_word(name)};
    }
  }
  const std::string_view word = first_word(text);
  if (word.find(".py::") != kNotThere) {
    const bool is_open = word.find('[') != kNotThere && !word.ends_with(']');
    const std::size_t end = is_open ? text.find(']') : kNotThere;
    return {MarkKind::begins, end == kNotThere ? word : text.substr(0, end + 1)};
  }
  const std::size_t end = text.find(") ...");
  if (word.starts_with("test") && end != kNotThere && text.substr(word.size()).starts_with(" (")) {
    return {MarkKind::begins, text.substr(0, end + 1)};
  }
  return {};
}

// MapTest > get() STANDARD_OUT, and Running org.example.MapTest
TestMark mark_of_java(std::string_view text) {
  for (const std::string_view stream : {" STANDARD_OUT", " STANDARD_ERROR"}) {
    if (!text.ends_with(stream) || text.find("Gradle Test ") != kNotThere) continue;
    text.remove_suffix(stream.size());
    const std::size_t of_class = std::min(text.find(" > "), text.size());
    const std::size_t blank = text.substr(0, of_class).rfind(' ');
    return {MarkKind::goes_on, text.substr(blank == kNotThere ? 0 : blank + 1)};
  }
  if (text.starts_with("[INFO] ")) text.remove_prefix(std::string_view("[INFO] ").size());
  const std::string_view suite = between(text, "Running ", "");
  if (suite.empty() || suite.find(' ') != kNotThere) return {};
  // The names of those that Maven takes for tests.
  const std::string_view name = suite.substr(suite.rfind('.') + 1);
  const bool is_test = name.starts_with("Test") || name.starts_with("IT") ||
                       name.ends_with("Test") || name.ends_with("Tests") ||
                       name.ends_with("TestCase") || name.ends_with("IT");
  return {is_test ? MarkKind::goes_on : MarkKind::none, suite};
}

// ---- map::get stdout ----, and without capture: test map::get ... what it prints
TestMark mark_of_cargo(std::string_view text, std::size_t tests) {
  for (const std::string_view end : {" stdout ----", " stderr ----"}) {
    const std::string_view test = between(text, "---- ", end);
    if (!test.empty()) return {MarkKind::goes_on, test};
  }
  // cargo nextest:   FAIL [   0.012s] map map::get
  const std::string_view status = text.substr(std::min(text.find_first_not_of(' '), text.size()));
  const std::size_t time = status.find("s] ");
  if ((status.starts_with("PASS [") || status.starts_with("FAIL [")) && time != kNotThere) {
    return {MarkKind::goes_on, status.substr(time + 3)};
  }
  constexpr std::string_view kTest = "test ";
  const std::size_t end = text.find(" ...");
  if (tests == 0 || !text.starts_with(kTest) || end == kNotThere) return {};
  const std::string_view test = text.substr(kTest.size(), end - kTest.size());
  const std::string_view result = first_word(text.substr(end + 4));
  const bool is_over = result == "ok" || result == "FAILED" || result == "ignored";
  // Several run at once, and their output is mixed.
  if (is_over && tests > 1) return {};
  return {is_over ? MarkKind::ended : MarkKind::begins, test};
}

// ok 2 - gets what was put
TestMark mark_of_tap(std::string_view text) {
  if (text.starts_with("not ")) text.remove_prefix(std::string_view("not ").size());
  const std::string_view test = between(text, "ok ", "");
  const bool is_numbered = !test.empty() && test.front() >= '0' && test.front() <= '9';
  return {is_numbered ? MarkKind::ended : MarkKind::none, test};
}

std::size_t number_at_start(std::string_view text) {
  std::size_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

void TestSections::see_text(std::string_view text, const Line& line) {
  constexpr std::size_t kLongest = 1000;
  text = without_stamp(text.substr(0, kLongest));
  if (const std::size_t tests = number_at_start(between(text, "running ", "")); tests > 0) {
    cargo_tests_ = tests;
    return;
  }
  has_plan_ = has_plan_ || number_at_start(between(text, "1..", "")) > 0;
  TestMark mark = mark_with_sign(text);
  if (mark.kind == MarkKind::none) mark = mark_of_python(text);
  if (mark.kind == MarkKind::none) mark = mark_of_java(text);
  if (mark.kind == MarkKind::none) mark = mark_of_cargo(text, cargo_tests_);
  if (mark.kind == MarkKind::none && has_plan_) mark = mark_of_tap(text);
  if (mark.kind == MarkKind::none || mark.test.empty()) return;
  if (mark.kind == MarkKind::ended || (mark.kind == MarkKind::reported && unclaimed_)) {
    leave(mark.test, line);
  } else {
    enter(mark.test, mark.kind == MarkKind::begins, line);
  }
}

void TestSections::see_op(std::string_view before, const Line& line) {
  if (before.find(".py::") != kNotThere || before.find(" ... ") != kNotThere) {
    see_text(before, line);
  }
  if (current_ == kNone) {
    if (!unclaimed_) unclaimed_ = line;
  } else if (current_ != owner_) {
    claim(current_, line);
  }
}

void TestSections::enter(std::string_view test, bool anew, const Line& line) {
  unclaimed_.reset();
  current_ = known(test, anew, line);
}

// What was printed since the test before is of this one, if nothing said where it began.
void TestSections::leave(std::string_view test, const Line& line) {
  if (unclaimed_) claim(known(test, false, line), *unclaimed_);
  unclaimed_.reset();
  current_ = kNone;
}

std::size_t TestSections::known(std::string_view test, bool anew, const Line& line) {
  const auto found = latest_.find(test);
  if (found != latest_.end() && !anew) return found->second;
  tests_.push_back({std::string(test), line.number});
  latest_.insert_or_assign(std::string(test), tests_.size() - 1);
  return tests_.size() - 1;
}

void TestSections::claim(std::size_t test, const Line& op) {
  // MapTest is what all of its tests share.
  const auto holds = [&](std::size_t group, std::size_t part) {
    return tests_[part].name.starts_with(tests_[group].name + " > ");
  };
  if (owner_ == kNone || holds(owner_, test)) owner_ = test;
  if (second_ || owner_ == test || holds(test, owner_)) return;
  second_ =
      Fault{op.offset, fmt::format("expected the ops of one test, found one of {} (line {}) after "
                                   "those of {} (line {}): two tests are two histories; run one of "
                                   "them alone, or put the output of each into a file of its own",
                                   tests_[test].name, tests_[test].line, tests_[owner_].name,
                                   tests_[owner_].line)};
}

}  // namespace faultline
