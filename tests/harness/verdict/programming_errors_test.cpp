#include <gmock/gmock.h>

#include "checkers/variants.hpp"
#include "harness/failures/known_failures.hpp"
#include "harness/verdict/crashes/crash_check.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::programming_errors_test {
namespace {

const std::string kTraceback =
    "Traceback (most recent call last):\n  File \"a.py\", line 3, in apply\n    log.add()\n";
const std::string kThread = "Exception in thread Thread-1 (work):\n" + kTraceback;
const std::string kAndThen =
    "\n\nDuring handling of the above exception, another exception occurred:\n\n" + kTraceback;

const std::string kWrappedIn =
    "\n\nThe above exception was the direct cause of the following exception:\n\n" + kTraceback;
const std::string kOfMain =
    "Traceback (most recent call last):\n  File \"a.py\", line 9, in <module>\n    main()\n";
const std::string kNullPointer = "java.lang.NullPointerException\n\tat a.Log.apply(Log.java:7)\n";
const std::string kProcess = "Error in process <0.83.0> with exit value:\n";

std::string repeated(const std::string& text, int times) {
  return times == 0 ? "" : text + repeated(text, times - 1);
}

std::string task_group(const std::vector<std::string>& errors) {
  std::string text =
      "  + Exception Group Traceback (most recent call last):\n"
      "  |   File \"a.py\", line 9, in <module>\n  | ExceptionGroup: unhandled errors\n";
  for (const std::string& error : errors) {
    text +=
        "    +---- 1 ----\n    | Traceback (most recent call last):\n"
        "    |   File \"a.py\", line 3, in apply\n    | " +
        error + "\n";
  }
  return text + "    +-----------";
}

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
  Report after(const std::string& text, const std::string& full = "n1", int status = 1) {
    const std::string how = "exited with status " + std::to_string(status);
    story_ = Story().does(kSecond, "fail-disk", full + "=full");
    story_.dies(3 * kSecond, "n1", how.c_str());
    log("n1", "-- faultline, at 2.000 s: resumed\n" + text + "\n-- faultline, at 3.000 s: it " +
                  how + "\n");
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

TEST_F(ProgrammingErrors, TheyMayBeWrappedOrLoggedBeforeAShutdown) {
  const std::string shutdown = repeated("closing a session\n", 40);
  const std::vector<std::string> errors{
      kTraceback + "IndexError: 7" + kWrappedIn + "RuntimeError: cannot apply",
      kThread + "TypeError: 7" + kAndThen + "    raise Failed()\nFailed",
      kTraceback + "TypeError: 'NoneType' object is not callable" + kAndThen + "OSError: full",
      task_group({"ZeroDivisionError: by zero", "OSError: full"}) + "\n" + shutdown,
      "Exception in thread Thread-1:\n" + task_group({"OSError: full", "KeyError: 7"}),
      kOfMain + "KeyError: 7\n" + shutdown + kTraceback + "RuntimeError: the loop is closed",
      kNullPointer,
      "ERROR Uncaught exception in sync\n" + kNullPointer + "Shutting down\n" + shutdown,
      "ERROR Uncaught exception in sync\n" + kNullPointer + "bye",
      kTraceback + "AttributeError: size" + kWrappedIn + "ValueError: invalid state",
      "Exiting\na.Failed\n" + repeated("\tat A.b(A.java:1)\n", 50) + "Caused by: " + kNullPointer +
          shutdown,
      node_js("Error: failed\n    at f (/a.js:1:1) {\n  [cause]: TypeError: a is not a function"),
      kProcess + "{badarith,[{erlang,'div',[1,0],[]}]}",
      kProcess + "1 [error] <0.7.0> {badarg,\n1 [error] <0.7.0>   [{erlang,element,[0,{a}],[]}]}",
      kProcess + "{function_clause,[{log,add,[undefined],[{file,\"error.erl\"},{line,7}]}]}",
      "Runtime terminating during boot ({undef,[{log,add,[],[]}]})\nCrash dump is being written",
      "** Reason for termination ==\n** {{badkey,0},\n    [{log,add,1,[]}]}\n" + shutdown +
          "{\"Kernel pid terminated\",application_controller,shutdown}"};
  for (const std::string& text : errors) EXPECT_EQ(after(text).verdict, Verdict::invalid) << text;
}

TEST_F(ProgrammingErrors, AnErrorThatWasHandledIsNotWhyAProgramGaveUp) {
  const std::string fault = "-- faultline, at 2.500 s: its disk is slow\n";
  const std::vector<std::string> ends{
      kTraceback + "OSError: full" + kWrappedIn + "RuntimeError: cannot apply",
      kTraceback + "KeyError: 'n1'" + kWrappedIn + "NotAMember: n1",
      kTraceback + "IndexError: 7" + kWrappedIn + "CorruptLog: entry 7",
      kTraceback + "IndexError: 7" + kAndThen + "    raise ValueError(why)\nValueError: entry 7",
      kTraceback + "IndexError: 7" + kWrappedIn + "RuntimeError: refusing to start",
      kTraceback + "IndexError: pop from empty list" + kAndThen + "OSError: full",
      task_group({"OSError: full"}),
      kTraceback + "KeyError: 7\nbye",
      kOfMain + "KeyError: 7\nwrite: No space left on device",
      kOfMain + "KeyError: 7\n" + kOfMain + "Stopped: by request",
      kOfMain + "KeyError: 7\n" + fault + "bye",
      kNullPointer + fault,
      "ERROR the request failed\n" + kNullPointer + "FATAL the disk is full, exiting",
      "FATAL in a session\n" + kNullPointer + repeated("serving\n", 300),
      "Uncaught exception\njava.io.IOException: full\n\tat a.Log.apply(Log.java:7)",
      kProcess + "{{badmatch,{error,enospc}},[{log,add,0,[]}]}",
      kProcess + "{{case_clause,timeout},[{log,add,0,[]}]}",
      kProcess + "{function_clause,[{log,add,[" + repeated("a,", 200) + "{error,eio}],[]}]}",
      kProcess + "{badarg,[{ets,lookup,[a,b],[]}]}\nhandled {badarith,[]}"};
  for (const std::string& text : ends) EXPECT_EQ(after(text).verdict, Verdict::valid) << text;
}

TEST_F(ProgrammingErrors, AProgramMaySurviveAnErrorThatItCallsUncaught) {
  const std::string uncaught = "ERROR Uncaught exception in a handler\n" + kNullPointer;
  const std::string server = "** Reason for termination ==\n** ";
  const std::string bad_key = server + "{{badkey,0},[{log,add,1,[]}]}\n";
  const std::string halt = "Kernel pid terminated (application_controller) ({shutdown})";
  const std::vector<std::string> ends{uncaught + repeated("serving\n", 50) + "exiting",
                                      uncaught + "No space left on device, exiting",
                                      bad_key + "serving",
                                      bad_key + "    started: [{pid,<0.9.0>}]\n" + halt,
                                      bad_key + server + "{{badmatch,{error,eio}},[]}\n" + halt};
  for (const std::string& text : ends) {
    for (const int status : {0, 1})
      EXPECT_EQ(after(text, "n1", status).verdict, Verdict::valid) << text;
  }
  EXPECT_EQ(after(uncaught, "n1", 0).verdict, Verdict::valid);
  EXPECT_EQ(after(uncaught + "Shutting down", "n1", 0).verdict, Verdict::invalid);
}

TEST_F(ProgrammingErrors, KnownFailuresMayQuoteFormerIdentities) {
  const auto is_known = [this](const std::string& text, const std::string& stored) {
    const std::string start = "kv set crashes: node-crashed: ";
    const Report report = after(text, "n2");
    return KnownFailures::parse(start + stored)
        ->has({.check = "crashes",
               .line = start + report.findings.at(0).identity,
               .variant = variant_of(report, 0)});
  };
  const std::string python =
      kTraceback + "  File \"/lib/python3.11/json/a.py\", line 7, in raw_decode\nTypeError: no";
  EXPECT_TRUE(is_known(python, "TypeError: no in raw_decode"));
  EXPECT_TRUE(is_known(python, "* in raw_decode"));
  EXPECT_FALSE(is_known(python, "TypeError: no in load"));
  EXPECT_FALSE(is_known(kTraceback + "TypeError: no", "TypeError: no in raw_decode"));
  EXPECT_TRUE(is_known(node_js("Error: no\n    at JSON.parse (<anonymous>)"), "* in JSON.parse"));
  EXPECT_TRUE(is_known(node_js("Error: no\n    at new Log (/a.js:1:1)"), "Error: no in new"));
  EXPECT_TRUE(is_known(kProcess + "{badarith,[]}", "Error in process <#> with exit value:"));
}

TEST_F(ProgrammingErrors, ADivisionByZeroInCIsOneButAnAbortIsNot) {
  for (const auto& [how, verdict] : {std::pair("was ended by signal 8", Verdict::invalid),
                                     std::pair("exited with status 136", Verdict::invalid),
                                     std::pair("was ended by signal 6", Verdict::valid)}) {
    story_ = Story().does(kSecond, "fail-disk", "n1=full").dies(3 * kSecond, "n1", how);
    const CheckedRun& checked = run();
    EXPECT_EQ(check_crashes(checked, Excuses(checked), notes_).verdict, verdict) << how;
  }
}

TEST_F(ProgrammingErrors, TheLibrariesOfPythonAndNodeJsAreNotTheProgram) {
  const std::string library = "  File \"/usr/lib/python3.11/copy.py\", line 7, in deepcopy\n";
  EXPECT_EQ(identity(kOfMain + "  File \"/lib/python3.11/site-packages/a.py\", line 3, in load\n" +
                     repeated(library, 40) + "TypeError: no"),
            "TypeError: no in load");
  EXPECT_EQ(identity(task_group({"TypeError: no"})), "TypeError: no in apply");
  EXPECT_EQ(identity(node_js("RangeError: no\n    at boundsError (node:internal/buffer:86:11)\n"
                             "    at Array.map (<anonymous>)\n    at async load (/a.js:1:1)")),
            "RangeError: no in load");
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
