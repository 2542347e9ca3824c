// Puts what the experiments showed into words, among the events of the run around it. Pure
// functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/report/explanation.hpp"
#include "harness/search/explain/causes.hpp"
#include "harness/search/explain/race_search.hpp"

namespace faultline::explain {

std::string moment_text(Time time);  // "6.137021 s"

Explanation::Line line_of(const RunEvent& event);
// Returns the event as a noun: "the message n1 -> n2 at 6.137021 s (AppendEntries 3..4)".
std::string phrase_of(const Original& original, const RunEvent& event);

// Fills in the summary, the rise, the window, the causes and the story, and adds notes. The
// explanation must have its finding and its curves.
void tell_story(const Original& original, const Rarity& rarity,
                const std::vector<TriedEvent>& tried, Explanation& explanation);

// Adds the race to a story that has been told.
void tell_race(const Race& race, Explanation& explanation);

}  // namespace faultline::explain
