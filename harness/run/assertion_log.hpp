// AssertionLog: keeps the little that matters of all the lines that programs write about their
// assertions: the first line with each outcome of an assertion, and the best guidance. A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "harness/core/assertion_mark.hpp"
#include "harness/run/assertion_line.hpp"
#include "harness/run/assertion_reader.hpp"

namespace faultline {

class AssertionLog {
 public:
  static constexpr std::size_t kMostBytes = 1'000'000;  // of different assertions
  static constexpr std::size_t kMostSteps = 8;          // of the guidance of one assertion
  static constexpr std::size_t kMostGuided = 200;       // assertions whose guidance is kept

  // Takes a line; one that is neither an assertion nor guidance is dropped. So is guidance without
  // a time, since no later run could go on from it.
  void add(const std::string& host, std::string_view written, Time time = kNever);
  // Takes the reader of a file that was read to its end, which may show that the program had not
  // flushed it. `is_shared`: it is sdk.jsonl, which no SDK writes. That may well be empty, and a
  // script's line in it does not show that the SDK flushes.
  void end_file(const std::string& host, const AssertionReader& file, bool is_shared = false);
  // Notes that a program's own file has had contents, which may be gone by its end.
  void add_writer(const std::string& host) { writers_.insert(host); }
  // Takes a line that was there before the run. If it is a violation, then it is not one of this
  // run; but it may hide one, as an SDK reports each only once.
  void add_earlier(const std::string& host, std::string_view line);
  // Notes why the host may have asserted more. `line` may name the assertion that this is about.
  void add_missing(const std::string& host, const std::string& why, std::string_view line = {});

  std::vector<AssertionMark> marks() const;

 private:
  struct Steps {
    double best = 0;
    std::deque<AssertionMark> last;  // each has a better score than the one before
  };
  void add_guidance(const GuidanceLine& guidance, AssertionMark mark);
  bool is_new(const std::string& host, std::string_view line);

  std::unordered_set<std::uint64_t> seen_;  // hashes of lines; never iterated
  std::set<std::tuple<AssertionKind, std::string, bool, bool>> outcomes_;
  std::set<std::string> incomplete_;  // hosts
  std::set<std::string> writers_;     // hosts that have written to a file of their own
  std::set<std::string> with_empty_file_;
  std::vector<AssertionMark> marks_;
  std::size_t bytes_ = 0;
  std::map<std::string, Steps> guidance_;  // by message
};

}  // namespace faultline
