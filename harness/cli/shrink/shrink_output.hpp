// shrink_output: prints the result of `faultline shrink`, as text or as JSON.
#pragma once

#include <string>
#include <vector>

#include "harness/failures/same_failure.hpp"
#include "harness/plan/failure_rate.hpp"
#include "harness/search/shrink/other_failures.hpp"
#include "harness/search/shrink/shrink.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::cli {

struct ShrinkEnd {
  // The regression test that was written.
  struct Test {
    std::string file;
    std::string command;
    int runs = 1;
    int failed = 0;  // of `tried` times, each with other seeds
    int tried = 0;
    FailureRate rate = {};      // of single runs
    std::string scenario = {};  // If the test is a scenario, this is its own file,
    std::string steps = {};     // and this its text.
  };

  // A failure that a smaller test had instead of the one that was kept.
  struct Other {
    OtherFailure failure;
    std::string file;
    std::string command;
  };

  Verdict verdict = Verdict::unknown;
  SameFailure failure;
  SameFailure seen;      // in the recorded run; `failure` may be an earlier finding of that run
  std::string recorded;  // the directory of the run that was shrunk
  Extent before;
  std::string schedule;  // a file
  std::string command;   // that runs it
  std::string replay;    // the arguments that ask whether the bug is gone
  std::vector<Other> others;
  Test test;
  std::string why_exact;
  int runs = 0;  // that it took
  double seconds = 0;
};

// "3 faults, 12 ops, 5 nodes, 1.20 s"
std::string extent_text(const Extent& extent);

// "node-crashed: panic: no leader in main.apply (log.go:7)"
std::string failure_text(const FailureName& name);

// `last` is the run of `shrunk` that was stored. The text has two parts, so that the user has the
// schedule while a regression test is looked for.
void print_schedule(const ShrinkEnd& end, const Shrunk& shrunk, const StoredRun& last);
void print_rest(const ShrinkEnd& end);
void print_json(const ShrinkEnd& end, const Shrunk& shrunk, const StoredRun& last);

}  // namespace faultline::cli
