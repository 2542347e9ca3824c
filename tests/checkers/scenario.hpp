// Histories written as one line of text, and tables of what a checker must report about them.
//
// Semicolons separate the entries of a history. Values are integers, nil, words and [lists].
//
//   0 write 1              process 0 invokes a write of 1, which returns 1
//   0 read -> [1 2]        ... which returns another value than it was invoked with
//   0 write 1 fail ERROR   ... which fails, or ends in `info`; the error may be left out
//   0 read ...             ... which stays open, until `0 -> 1`, `0 fail` or `0 info` follows
//   nemesis kill n1        a fault or a mark, which ends in `info`
//   key 7                  the key of the operations that follow
//   at 3                   the time in seconds, from which each event takes a millisecond
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "harness/core/checker.hpp"

namespace faultline {

Value parse_scenario_value(std::string_view text);
History parse_scenario(std::string_view text);

// Returns `count` copies of `text`, in which each # is replaced by 1, 2, and so on.
std::string numbered(int count, std::string_view text);

// Expects each of the phrases, which | separates, in `text`. One that begins with ! must be absent.
void expect_phrases(const std::string& text, std::string_view phrases);

// Phrases are looked for in the reason, the text and the facts, which read "name=value;".
void expect_report(const Report& report, Verdict verdict, std::string_view phrases);

struct Scenario {
  std::string history;
  Verdict verdict;
  std::string_view phrases = {};
};

// Each history follows `prelude`.
void expect_reports(const Checker& checker, std::initializer_list<Scenario> scenarios,
                    const std::string& prelude = "");

}  // namespace faultline
