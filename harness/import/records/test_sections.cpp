#include "harness/import/records/test_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <regex>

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

// Finds the marks of other runners. `cargo_tests` is how many tests cargo has announced, and
// `has_plan` says that the output is TAP.
TestMark mark_by_pattern(std::string_view line, std::size_t cargo_tests, bool has_plan) {
  struct Pattern {
    std::string_view sign;  // spares most lines the slower expression
    MarkKind kind;
    std::regex start;  // its group is the name of the test
  };
  static const Pattern kPatterns[] = {
      // pytest and unittest: ___ test_get ___, map_test.py::test_get[2 nodes], test_get (a.Map) ...
      {"___", MarkKind::goes_on, std::regex(R"(_{3,} +(\S+) .*___$)")},
      {".py::", MarkKind::begins, std::regex(R"(\s*(\S*\.py::[^\s\[]*(?:\[[^\]]*\])?\S*))")},
      {") ...", MarkKind::begins, std::regex(R"((test\S* \(.*?\)) \.\.\.)")},
      // Gradle and Maven: MapTest > get() STANDARD_OUT, Running org.example.MapTest
      {"Gradle Test ", MarkKind::none, std::regex("()")},
      {" STANDARD_", MarkKind::goes_on,
       std::regex(R"((?:\S* )*?(\S+(?: > .*)?) STANDARD_(?:OUT|ERROR)$)")},
      {"Running ", MarkKind::goes_on,
       std::regex(
           R"((?:\[INFO\] )?Running ((?:\S*\.)?(?:Test|IT)[^. ]*|\S*(?:Tests?|TestCase|IT))$)")},
      // cargo and nextest: ---- map::get stdout ----, FAIL [ 0.012s] map::get, test map::get ... ok
      {"---- ", MarkKind::goes_on, std::regex("---- (.+) std(?:out|err) ----$")},
      {"s] ", MarkKind::goes_on, std::regex(R"( *(?:PASS|FAIL) \[.*?s\] (.*))")},
      {"test ", MarkKind::ended, std::regex(R"(test (.*?) \.\.\.\s*(?:ok|FAILED|ignored)(?!\S))")},
      {"test ", MarkKind::begins, std::regex(R"(test (.*?) \.\.\.)")},
      // TAP: ok 2 - gets what was put
      {"ok ", MarkKind::ended, std::regex(R"((?:not )?ok (\d.*))")}};
  for (const auto& [sign, kind, start] : kPatterns) {
    std::cmatch found;
    if (line.find(sign) == kNotThere || (sign == "ok " && !has_plan) ||
        (sign == "test " && cargo_tests == 0) ||
        !std::regex_search(line.begin(), line.end(), found, start,
                           std::regex_constants::match_continuous))
      continue;
    // If several tests of cargo run at once, their output is mixed.
    if (sign == "test " && kind == MarkKind::ended && cargo_tests > 1) break;
    return {kind, {found[1].first, found[1].second}};
  }
  return {};
}

std::size_t number_after(std::string_view start, std::string_view text) {
  std::size_t number = 0;
  if (text.starts_with(start))
    std::from_chars(text.data() + start.size(), text.data() + text.size(), number);
  return number;
}

}  // namespace

void TestSections::see_text(std::string_view text, const Line& line) {
  constexpr std::size_t kLongest = 1000;
  text = without_stamp(text.substr(0, kLongest));
  if (const std::size_t tests = number_after("running ", text); tests > 0) {
    cargo_tests_ = tests;
    return;
  }
  has_plan_ = has_plan_ || number_after("1..", text) > 0;
  TestMark mark = mark_with_sign(text);
  if (mark.kind == MarkKind::none) mark = mark_by_pattern(text, cargo_tests_, has_plan_);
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
