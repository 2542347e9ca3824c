// Checks whether the verdict on a recorded history rests on a guess: a file does not always say
// which member names the object of an operation, or what a read returned. Called from the main
// thread.
#pragma once

#include <string>

#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

// Makes the verdict unknown if another plausible reading of the file gives another one, or if no
// read returned anything that was written. The reason then says what to write in the file, or which
// option to give.
void check_guesses(const std::string& file, const RecordedHistory& history, HowToJudge how,
                   RecordedJudgement& judgement);

}  // namespace faultline
