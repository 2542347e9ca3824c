// Judges a file in all the ways in which it can be read. Called from the main thread.
#pragma once

#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

// Reads the file with the options of `how`. Throws UsageError if it is a named pipe.
Result<RecordedHistory> read_again(const std::string& file, const HowToJudge& how);

// Returns whether the history stays invalid whatever its unused fields and unclear results mean.
bool violation_stands(const std::string& file, const RecordedHistory& history,
                      const HowToJudge& how, std::string_view model);

// Applies the rule of `check`, which is the last step of judge_file(). A violation stands unless
// something that was not understood could explain it. A valid history stands unless a field may be
// a condition that nobody checked. Otherwise the verdict becomes unknown.
void account_for_everything(const std::string& file, RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement);

// Judges the `history` that was read from the file, like judge_recorded(). The verdict is unknown
// if another plausible reading gives another one; the reason then says which option to give, or
// what to write in the file. `history` becomes the reading that the judgement is about.
RecordedJudgement judge_file(const std::string& file, RecordedHistory& history,
                             const HowToJudge& how);

}  // namespace faultline
