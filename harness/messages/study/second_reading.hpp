// Reads the messages of a run a second time, and tests the guesses of the first reading by their
// values. A breach stays a finding only if no reading that is left avoids it. Begin here.
#pragma once

#include "harness/messages/study/transcript.hpp"

namespace faultline::messages {

// `first` is the report that the given mapping has led to while the run went on.
ProtocolReport read_again(Transcript& transcript, const Mapping& given, const MakeCheck& make_check,
                          const ProtocolReport& first);

// In the tally of a trial, a row with this meaning names two lines that the values both allow.
inline constexpr const char* kUndecided = "undecided";

}  // namespace faultline::messages
