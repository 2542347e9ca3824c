// Prints what `check` found out about one file. Called from the main thread.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::cli {

// How the operations of one function were read.
struct EndCounts {
  std::size_t ok = 0;
  std::size_t fail = 0;
  std::size_t info = 0;  // includes those that never ended
};

std::map<std::string, EndCounts> count_ends(const RecordedHistory& history);

struct Checked : RecordedJudgement {
  RecordedHistory history;  // in the terms of the model
  std::size_t events = 0;   // in the file
  std::string promise;      // the options that choose the same checker
  std::map<std::string, EndCounts> functions;
};

void print_json(const std::string& file, const Checked& checked);

// Only a file that is checked alone gets its counterexample printed.
void print_text(const std::string& file, const Checked& checked, bool is_alone, bool details);

}  // namespace faultline::cli
