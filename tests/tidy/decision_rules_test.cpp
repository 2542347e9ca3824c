#include "tests/tidy/decision_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace faultline::tidy::decision_rules_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

SourceFile source(std::string path, const std::string& text) {
  SourceFile file{std::move(path), {}};
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) file.lines.push_back(line);
  return file;
}

Tree with_code(const std::string& code, const std::string& path = "harness/session/a.cpp") {
  return {source(path, "void f() {\n" + code + "\n}")};
}

TEST(Searches, InAMessageAreFound) {
  for (const char* code : {
           R"(return report.reason.find("unwritten-read") != npos;)",
           R"(return answer.error().message.starts_with("timeout");)",
           R"(return op.error.name().starts_with(kUnknown);)",
           R"(return why.ends_with(std::strerror(EPERM));)",
           R"(return deaths[i]->how.rfind(word) == 0;)",
           R"(return first_reason_.substr(3).compare(0, 2, "no") == 0;)",
           R"(return std::string_view(e.what()).empty() || note.what.starts_with("start");)",
           R"(return part.text.find(kLane) != npos;)",
           R"(return reason.find_first_of("0123456789") != npos;)",
           R"(return std::regex_search(run.error().message, kPattern);)",
           R"(return contains(reason, "lost");)",
           R"(const auto& said = report.reason; return said.starts_with("no");)",
           R"(auto a = op.error.name(); auto b = a; return b.ends_with("d");)",
       }) {
    EXPECT_THAT(check_searches(with_code(code)), SizeIs(1)) << code;
  }
}

TEST(Searches, ForAPhraseAreFoundWhateverHoldsIt) {
  for (const char* code : {
           R"(return text.find("was lost") != npos;)",
           R"(return line.starts_with("said ");)",
           R"(return line.starts_with("-- faultline");)",
           R"(return line.starts_with("was" " " "lost");)",
           R"cpp(return line.starts_with(R"(was "lost")");)cpp",
           R"(constexpr auto kLine = "  line "; return text.starts_with(kLine);)",
           R"(return x == "exited with status 0";)",
           R"(return "no answer" != x;)",
           R"(return mark[1] != Value("exited with status 0");)",
       }) {
    EXPECT_THAT(check_searches(with_code(code)), SizeIs(1)) << code;
  }
  Tree tree = with_code("return x.find(kBusy) != npos;");
  EXPECT_THAT(check_searches(tree), IsEmpty());
  tree.push_back(source("checkers/b.hpp", R"(constexpr auto kBusy = "too busy";)"));
  EXPECT_THAT(check_searches(tree), SizeIs(1));
}

TEST(Searches, AreFoundAcrossLinesAndNamedByTheirLine) {
  const std::string code =
      "/* two\nlines */ n = 1'000;\nreturn report\n  .reason\n  .find(x) == 0;";
  EXPECT_THAT(check_searches(with_code(code)),
              ElementsAre(StartsWith("harness/session/a.cpp:6: ")));
}

TEST(Searches, InOtherThingsAreAllowed) {
  for (const char* code : {
           R"(return path.ends_with(".deb");)",
           R"(return message.substr(message.rfind('\n') + 1);)",
           R"(return message.body.find("error") != message.body.end();)",
           R"(return by_reason.find(key) != by_reason.end();)",
           R"(return message.contains("type");)",
           R"(return op.error == kTimeout;)",
           R"(auto x = report.reason; x = path; return x.starts_with("/");)",
           R"(// reason.find("was lost"))",
           R"cpp(print("reason.find(\"was lost\")");)cpp",
       }) {
    EXPECT_THAT(check_searches(with_code(code)), IsEmpty()) << code;
  }
  EXPECT_THAT(check_searches(with_code(R"(reason.find("was lost");)", "tests/a.cpp")), IsEmpty());
}

TEST(Verdicts, ThatAreSetByHandAreFound) {
  for (const char* code : {
           "report.verdict = Verdict::unknown;",
           "judgement.report.reason += more;",
           "first_report->reason.insert(0, more);",
           "Report all; all.reason = why;",
           "for (Report& part : parts) part.verdict = worst;",
           "auto found = checker.check(history); found.verdict = Verdict::valid;",
           "all.parts.front().verdict = Verdict::valid;",
           "all.parts[0].reason.clear();",
           R"(return Report{"mine", Verdict::valid};)",
           "const Report mine = {.reason = why};",
       }) {
    EXPECT_THAT(check_verdicts(with_code(code)), SizeIs(1)) << code;
    EXPECT_THAT(check_verdicts(with_code(code, "targets/a.cpp")), SizeIs(1)) << code;
    for (const char* room : {"checkers", "workloads", "harness/core", "harness/verdict", "tests"}) {
      EXPECT_THAT(check_verdicts(with_code(code, std::string(room) + "/a.cpp")), IsEmpty());
    }
  }
}

TEST(Verdicts, MayBeReadAndCopiedToOtherTypes) {
  for (const char* code : {
           "return report.verdict == Verdict::valid && report.reason.empty();",
           "RunRecord& record = last(); record.verdict = report.verdict;",
           "Report one; { RunResult one; one.reason = why; }",
           "cast_doubt({DoubtKind::incomplete, why}, report); return Report{};",
       }) {
    EXPECT_THAT(check_verdicts(with_code(code)), IsEmpty()) << code;
  }
}

TEST(EnvironmentNames, AreComparedInOneFileOnly) {
  for (const char* code : {
           R"(return plan.environment == "local";)",
           R"(return plan_->environment != kContainers;)",
           R"(return "sim" == name;)",
           R"(return name != "virtual";)",
           R"(return plan.environment.starts_with("s");)",
       }) {
    EXPECT_THAT(check_environment_names(with_code(code)), SizeIs(1)) << code;
    EXPECT_THAT(check_environment_names(with_code(code, "harness/plan/environment_traits.cpp")),
                IsEmpty());
  }
  for (const char* code : {
           R"(plan.environment = "sim";)",
           R"(return reads == "local";)",
           "return a.environment == b.environment || parts.environment != nullptr;",
       }) {
    EXPECT_THAT(check_environment_names(with_code(code)), IsEmpty()) << code;
  }
}

TEST(Exemptions, HoldForOneRuleNeedAReasonAndMustExcuseSomething) {
  const auto left = [](const std::string& line) {
    return without_exempt({"a/b.cpp:1: x", "a/b.cpp:2: x", "ab/c.cpp:1: x"}, "search",
                          source("exempt.txt", line));
  };
  EXPECT_THAT(left("search a/b.cpp It reads old files."), ElementsAre("ab/c.cpp:1: x"));
  EXPECT_THAT(left("search a It reads old files."), ElementsAre("ab/c.cpp:1: x"));
  EXPECT_THAT(left("verdict a/b.cpp It is a checker."), SizeIs(3));
  EXPECT_THAT(left("search a/b.cpp"), ElementsAre("ab/c.cpp:1: x", HasSubstr("say why")));
  EXPECT_THAT(left("search d.cpp It was.").back(), StartsWith("exempt.txt:1: stale"));
}

}  // namespace
}  // namespace faultline::tidy::decision_rules_test
