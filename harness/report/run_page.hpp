// RunPage: all that report.html shows of a run; one file that needs no other, to be opened in a
// browser. A plain value and a pure function. harness/report/page has the page's own sources.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/counterexample_view.hpp"
#include "harness/core/verdict.hpp"
#include "harness/report/cluster_view.hpp"
#include "harness/report/explanation.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/operation_table.hpp"
#include "harness/report/space_time.hpp"
#include "harness/report/statistics.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

struct RunPage {
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  struct Fault {
    Time from = 0;
    Time to = kNever;  // kNever: it was not mended
    std::string name;
    std::string f;
    std::string what;
    std::string told = {};  // both in fewer words, if there are any
    Time struck = kNever;   // when its nemesis said that it had
    // The node that a strike at a point has hit. `what` is then a whole sentence.
    std::string node = {};

    std::string exact() const {
      if (!node.empty()) return what;
      return what.empty() ? f : f + " " + what;
    }
    std::string text() const { return told.empty() ? exact() : told; }
  };
  static constexpr Duration kTimeless = 1000;
  struct Mark {
    Time at = 0;
    std::string name;
    std::string what;
  };
  struct Failure {
    Time at = 0;
    std::size_t position = 0;  // of the invocation in the history
    std::string sentence;
    std::string fault = {};  // the last one before it
  };
  struct Leader {
    Time at = 0;
    Time until = kNever;
    std::string node;
    std::optional<std::uint64_t> term;
  };
  struct Clock {
    std::string node;
    std::vector<std::pair<Time, Duration>> points;  // how far it is ahead, from when on
  };
  struct Check {
    std::string checker;
    std::string verdict;
    std::string reason;
    Pairs facts;
    std::string text;
  };
  struct Finding {
    std::string check;
    std::string kind;
    std::string reason;
  };
  // A sentence on what the page lacks, and the command that adds it. Each may be empty.
  struct Hint {
    std::string note;
    std::string command = {};
  };
  struct Log {
    std::string name;
    std::size_t omitted = 0;  // lines, before the first
    std::vector<std::string> lines;
  };

  std::string name;
  std::string file = "history.jsonl";  // that the history is from
  bool timed = true;                   // else times are what number an event has, times kTimeless
  Verdict verdict = Verdict::unknown;
  std::string headline;
  std::string caution;  // why the system may not be to blame, or empty
  Pairs facts;
  Pairs about;     // more facts, for who asks
  Pairs commands;  // the one that is needed most first
  OperationTable operations;
  std::vector<Fault> faults;
  std::vector<Mark> marks;
  std::optional<Failure> failure;
  std::optional<Time> failed_at;  // the time of the first finding, which may have no operation
  std::vector<Cure> cures;
  std::vector<Leader> leaders;
  std::vector<Clock> clocks;
  std::vector<Check> checks;
  std::vector<Log> logs;
  Json environment = Json::object();
  Json points = Json::array();      // It holds the content of points.json, if the run has that.
  std::string counterexample;       // SVG or HTML, or empty: what matters
  std::string linearization;        // SVG, or empty: everything around it
  std::string counterexample_note;  // why there is none, if that needs to be said
  std::vector<Finding> findings;    // the first of each check, unless the counterexample shows it
  // The operations of the counterexample in words, if its bars only name them.
  std::vector<CounterexampleView::Operation> whole_operations;
  std::optional<FailureStory> story;
  std::optional<ClusterView> cluster;
  std::optional<Explanation> explanation;
  Hint unexplained;
  Json known_bugs;  // as in results.json, or null
  std::optional<SpaceTime> space_time;
  std::string space_time_title;
  Hint space_time_hint;
};

std::string report_html(const RunPage& page);
// Does a file that begins like this come from report_html() or campaign_html()?
bool begins_report(std::string_view text);

// What stands in its place between the tags of a <script>: JSON without a character that HTML could
// take for a tag, or JavaScript for the end of a line. What is no UTF-8 is replaced.
std::string script_json(const Json& json);

// A skeleton of harness/report/page with each placeholder ("@RUN@") replaced, in one pass: what is
// put in may hold anything.
using PageParts = std::vector<std::pair<std::string_view, std::string_view>>;
std::string fill(std::string_view skeleton, const PageParts& parts);
// Scripts of ours as they stand in a page: apart from whatever else runs there.
std::string page_script(std::string_view scripts);

}  // namespace faultline
