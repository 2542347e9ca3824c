// Shows a user how a test, or the check of a long history, goes on: one live line on a terminal,
// and otherwise a plain line now and then. Writes to standard error, and never oftener than a
// person can read.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/checker.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/op.hpp"
#include "harness/run/run_coverage.hpp"
#include "harness/verdict/assertions/properties.hpp"

namespace faultline {

struct TestPlan;

// Completions of client ops by outcome, and faults, so far.
struct Tally {
  std::int64_t ok = 0;
  std::int64_t fail = 0;
  std::int64_t info = 0;
  std::int64_t deaths = 0;  // nodes that ended by themselves
  std::string dead_node;    // the first of them
  std::int64_t leaders = 0;  // So many were seen in turn. There may have been more.
  std::string leader;        // the latest of them
  Time asked = kNever;       // when a wait or a hand-over last found the leader
  bool are_leaders_watched = false;  // whether the controller has polled for the leader
  Symbol trouble;           // why the last one was not ok, as long as none was
  std::vector<std::pair<Symbol, RunCoverage::Outcomes>> functions;
  std::map<std::string, std::int64_t> injected;  // faults, by name
  std::map<std::string, Property> properties;    // that programs asserted, by their messages

  std::int64_t total() const { return ok + fail + info; }
  std::int64_t faults() const;  // all that were injected
  RunCoverage coverage(int nodes) const;
  void add(const Op& op);
};

// The live line, no wider than `width`: what there is no room for is said in fewer words, or not at
// all. `faults`: the nemeses whose faults are active now.
std::string progress_line(const Tally& tally, Time now, double rate,
                          const std::set<std::string_view>& faults, std::size_t width);

// Keeps the runs and checks of this process from showing their progress. A worker does that.
void hide_progress();

// A line that shows how a search goes. On a terminal it is rewritten ten times a second, and
// elsewhere it is printed after 5, 10, 20 s and so on, and at least every five minutes.
class LiveLine {
 public:
  LiveLine();
  ~LiveLine() { clear(); }
  LiveLine(const LiveLine&) = delete;
  LiveLine& operator=(const LiveLine&) = delete;

  void show(const std::function<std::string()>& text);  // Calls `text` only if a line is due.
  void clear();                                         // Call this before printing anything else.
  double seconds() const;                               // since it was made

 private:
  using Clock = std::chrono::steady_clock;
  const bool is_terminal_;
  const Clock::time_point begin_ = Clock::now();
  Clock::time_point next_;
  bool is_open_ = false;
};

class RunProgress {
 public:
  explicit RunProgress(const TestPlan& plan);  // The line begins with the name of its scenario.
  ~RunProgress();  // clears the live line
  RunProgress(const RunProgress&) = delete;
  RunProgress& operator=(const RunProgress&) = delete;

  void see(const Op& op);
  const Tally& tally() const { return tally_; }

 private:
  void print(Time now);
  void tell_that_it_stops();

  using Clock = std::chrono::steady_clock;  // of the person who watches, not of the run
  const std::string title_;
  bool terminal_;
  bool stops_ = false;  // and somebody was told
  bool line_open_ = false;
  Clock::time_point next_print_;
  Tally tally_;
  std::set<std::string_view> faults_;  // the nemeses whose faults are active now
};

// Words the progress of a check. It estimates the time that is left only while the check moves.
class CheckPace {
 public:
  void see(double done, double seconds);  // `done` goes from 0 to 1.
  std::string line(double seconds) const;

 private:
  double done_ = 0;
  double moved_ = 0;  // It last moved after so many seconds.
};

class CheckProgress {
 public:
  CheckProgress();
  ~CheckProgress() { clear(); }
  CheckProgress(const CheckProgress&) = delete;
  CheckProgress& operator=(const CheckProgress&) = delete;

  // Returns a Watch for a checker, which shows how much is done and stops on Ctrl-C. It refers to
  // this object.
  Watch watch();
  void clear();  // the live line

 private:
  void see(double done);

  using Clock = std::chrono::steady_clock;
  bool terminal_;
  bool line_open_ = false;
  CheckPace pace_;
  Clock::time_point begin_;
  Clock::time_point next_print_;
};

}  // namespace faultline
