#include <gmock/gmock.h>

#include "harness/verdict/crashes/crash_check.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::programming_errors_test {
namespace {

const std::string kTraceback =
    "Traceback (most recent call last):\n  File \"a.py\", line 3, in apply\n    log.add()\n";
const std::string kThread = "Exception in thread Thread-1 (work):\n" + kTraceback;
const std::string kAndThen =
    "\n\nDuring handling of the above exception, another exception occurred:\n\n" + kTraceback;

std::string node_js(const std::string& error) {
  return "log.add()\n    ^\n\n" + error + "\n    at apply (/a.js:2:4)\n\nNode.js v20.20.2";
}

std::string go_stack(const std::vector<std::string>& functions) {
  std::string text = "\ngoroutine 7 [running]:";
  for (const std::string& each : functions) text += "\n" + each + "(0x1)\n\t/src/a.go:9 +0x1";
  return text;
}

class ProgrammingErrors : public StoredStory {
 protected:
  // The disk of `full` is full when n1 prints the text and exits.
  Report after(const std::string& text, const std::string& full = "n1") {
    story_ = Story().does(kSecond, "fail-disk", full + "=full");
    story_.dies(3 * kSecond, "n1", "exited with status 1");
    log("n1", "-- faultline, at 2.000 s: resumed\n" + text +
                  "\n-- faultline, at 3.000 s: it exited with status 1\n");
    const CheckedRun& checked = run();
    return check_crashes(checked, Excuses(checked), notes_);
  }

  std::string identity(const std::string& text) {
    return after(text, "n2").findings.at(0).identity;
  }
};

TEST_F(ProgrammingErrors, AServerMayLogTheSignalOfOneOfItsProcesses) {
  rules_.patterns.also = {"was terminated"};
  const std::string start = "LOG:  server process (PID 7) was terminated by signal ";
  EXPECT_EQ(after(start + "11: Segmentation fault").verdict, Verdict::invalid);
  EXPECT_EQ(after(start + "6: Aborted").verdict, Verdict::valid);
}

TEST_F(ProgrammingErrors, NoFaultExcusesThemInAnyLanguage) {
  std::string frames;
  for (int i = 0; i < 30; ++i) frames += "\tat A.b(A.java:1)\n";
  const std::vector<std::string> errors{
      "panic: runtime error: invalid memory address or nil pointer dereference",
      "panic: cannot write [recovered]\n\tpanic: assignment to entry in nil map",
      "2026/01/01 00:00:11 http: panic serving 10.0.0.2:4: runtime error: index out of range [1]",
      "fatal error: concurrent map writes",
      "fatal error: fault\n[signal SIGSEGV: segmentation violation code=0x1 addr=0x7f]",
      "thread 'main' (9) panicked at a.rs:2:8:\ncalled `Option::unwrap()` on a `None` value",
      "thread 'main' panicked at 'attempt to subtract with overflow', a.rs:2:5",
      "terminate called after throwing an instance of 'std::out_of_range'",
      "malloc(): corrupted top size",
      "Exception in thread \"main\" java.lang.NullPointerException: \"a.b\" is null",
      "Exception in thread \"a\" a.Failed\n" + frames +
          "Caused by: "
          "java.lang.ClassCastException",
      kTraceback + "AttributeError: 'NoneType' object has no attribute 'add'",
      kThread + "IndexError: list index out of range",
      kThread + "ConnectionResetError" + kAndThen + "NameError: name 'e' is not defined",
      kThread + "OSError: [Errno 28] No space left on device\n" + kTraceback + "KeyError: 7",
      node_js("TypeError: Cannot read properties of undefined (reading 'add')")};
  for (const std::string& text : errors) EXPECT_EQ(after(text).verdict, Verdict::invalid) << text;
}

TEST_F(ProgrammingErrors, AProgramMayStillGiveUp) {
  const std::vector<std::string> ends{
      "panic: write log: no space left on device",
      "panic: the script failed: runtime error: TypeError",
      "thread 'main' (9) panicked at a.rs:2:8:\ncalled `Result::unwrap()` on an `Err` value: Os",
      "thread 'main' (9) panicked at a.rs:2:8:\nattempt to write failed",
      "terminate called after throwing an instance of 'std::system_error'",
      "Exception in thread \"main\" java.io.IOException: No space left on device",
      kTraceback + "OSError: [Errno 28] No space left on device",
      kThread + "KeyError: 7" + kAndThen + "OSError: [Errno 28] No space left on device",
      node_js("Error: ENOSPC: no space left on device, write"),
      node_js("TypeError: fetch failed")};
  for (const std::string& text : ends) EXPECT_EQ(after(text).verdict, Verdict::valid) << text;
}

TEST_F(ProgrammingErrors, ManyExcusedFailuresDoNotHideOne) {
  std::string excused;
  for (int i = 0; i < 50; ++i) excused += kThread + "OSError: [Errno 28] No space left\n";
  EXPECT_EQ(after(excused).verdict, Verdict::valid);
  EXPECT_EQ(after(excused + kThread + "KeyError: 7\n" + excused).verdict, Verdict::invalid);
}

TEST_F(ProgrammingErrors, ACrashIsIdentifiedByTheProgramsOwnFunction) {
  for (const char* recovery : {"net/http.(*conn).serve.func1", "main.guard.func1"}) {
    EXPECT_EQ(identity("panic: torn" + go_stack({recovery, "panic", "main.apply", "main.main"})),
              "panic: torn in main.apply");
  }
  EXPECT_THAT(identity("panic: full\n\tpanic: runtime error: index out of range"),
              testing::HasSubstr("out of range"));
  std::vector<std::string> deep(9, "go.uber.org/zap/zapcore.(*CheckedEntry).Write");
  deep.insert(deep.end(), {"main.(*raftLogger).Panicf", "main.commitTo", "main.main"});
  EXPECT_EQ(identity("panic: torn" + go_stack(deep)), "panic: torn in main.commitTo");
  EXPECT_EQ(identity("panic: torn" + go_stack({"log.Panic"}) + "\n" + go_stack({"main.other"})),
            "panic: torn");
  EXPECT_THAT(identity("Exception in thread \"a\" java.lang.IndexOutOfBoundsException\n"
                       "\tat java.base/java.util.ArrayList.get(ArrayList.java:427)\n"
                       "\tat store.Log.apply(Log.java:7)"),
              testing::EndsWith(" in store.Log.apply"));
}

}  // namespace
}  // namespace faultline::programming_errors_test
