// Judges a history in which everything that is unclear has its mildest meaning. A violation is
// certain only if it remains there. Called from the main thread.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

struct Weakest {
  RecordedHistory history;
  RecordedJudgement judgement = {};
  std::optional<std::string> initial = {};  // is set if the judgement assumes this first state
  std::string question = {};  // asks the user about the unclear values, if there are any
};

// Leaves all unclear operations open at once, since a false alarm may have several causes. Returns
// nullopt if nothing is unclear.
std::optional<Weakest> judge_weakest(const std::string& file, const RecordedHistory& history,
                                     HowToJudge how, std::string_view model);

// Returns the events that show the first violation of the report, or none if it has no violation.
std::vector<std::size_t> blamed_events(const Report& report);

// Returns, for each op, whether it completes an operation that stands on one of the lines.
std::vector<bool> completions_on(const boost::unordered_flat_set<std::uint32_t>& lines,
                                 const RecordedHistory& history);

}  // namespace faultline
