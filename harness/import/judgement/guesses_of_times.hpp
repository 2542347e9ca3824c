// Checks how a verdict rests on guesses about the times of a recorded history: the file may have
// the times of two clocks, or not say whether a time is that of the call or of its end. Called from
// the main thread.
#pragma once

#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

// Makes the verdict unknown if the other reading of the times gives another one. The reason then
// says how to record the times without ambiguity.
void check_guesses_of_times(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement);

}  // namespace faultline
