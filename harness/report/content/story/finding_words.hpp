// Puts a finding, and the operations that show it, into the steps of a story. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/finding.hpp"
#include "harness/core/tools/op_text.hpp"
#include "harness/report/content/story/run_story.hpp"
#include "harness/report/failure_story.hpp"

namespace faultline::storytelling {

// Returns "n2 crashed" or "Stale read".
std::string title_of(const Finding& finding);
// Does the same, but also tells a lost write from a stale read by what clients saw later.
std::string title_of(const Finding& finding, const StorySources& sources);
// Returns whether a read has missed a value that only an earlier read has shown to exist. Either
// read may then be the wrong one, since the write of that value may never have been committed.
bool may_blame_either_read(const Finding& finding, const StorySources& sources);
// Returns the step of the acknowledged write, if the finding suggests that one is gone.
std::optional<FailureStory::Step> lost_write_of(const Finding& finding,
                                                const StorySources& sources);

FailureStory::Step finding_step(const Finding& finding, Time at);

// Returns the messages that break a rule of the protocol, and then the finding itself. Returns no
// steps for any other finding.
std::vector<FailureStory::Step> breach_steps(const Finding& finding, const History& history);

// Returns the step of the client's operation that was invoked at this position of the history.
FailureStory::Step operation_step(const StorySources& sources, const OpText& words,
                                  std::size_t position, bool is_wrong);

// Returns the first and the last few operations of the finding, in the order of their ends. If one
// of them gave the wrong answer, it has the kind `failure`.
std::vector<FailureStory::Step> operation_steps(const Finding& finding,
                                                const StorySources& sources);

}  // namespace faultline::storytelling
