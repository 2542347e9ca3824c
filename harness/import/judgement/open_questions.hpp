// Judges a file in all the ways in which it can be read. Called from the main thread.
#pragma once

#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

// Reads the file with the options of `how`. Throws UsageError if it is a named pipe.
Result<RecordedHistory> read_again(const std::string& file, const HowToJudge& how);

// Applies the rule of `check`, which is the last step of judge_file(): a verdict needs every field
// and every shape of a result to be used, known to be harmless, or ignored by the user. Otherwise
// the verdict becomes unknown. A violation stands only if no meaning of them can explain it.
void account_for_everything(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement);

// Judges the `history` that was read from the file, like judge_recorded(). The verdict is unknown
// if another plausible reading gives another one; the reason then says which option to give, or
// what to write in the file. `history` becomes the reading that the judgement is about.
RecordedJudgement judge_file(const std::string& file, RecordedHistory& history,
                             const HowToJudge& how);

}  // namespace faultline
