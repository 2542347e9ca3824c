// RunEvents: what happened in a run beside the operations of its clients: faults from when they
// struck until they were mended, cures, and the controller's marks. Pure functions of a history.
#pragma once

#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/report/run_page.hpp"

namespace faultline {

// Returns a fault, a cure or a mark in words, given its completion: "kill n1", "leader n2, term 3".
std::string nemesis_text(const Op& op);

// In the order in which they began. What is over at once (a restart) ends when it begins.
std::vector<RunPage::Fault> faults_of(const History& history);
std::vector<Cure> cures_of(const History& history);
std::vector<RunPage::Mark> marks_of(const History& history);
// Returns who led according to the controller's marks, the waits of a scenario and the hand-overs.
std::vector<RunPage::Leader> leaders_seen(const History& history);
// Returns the same if the controller has watched the leaders throughout the run, and else none.
std::vector<RunPage::Leader> leaders_of(const History& history);
// How far the clocks are ahead of the run's, in so far as the nemesis clock made them wrong.
std::vector<RunPage::Clock> clocks_of(const History& history);

// Returns true for a comparison of answers that changes the leader or restarts the nodes. The
// history does not say who leads meanwhile.
bool deposes_leaders(const Op& op);

}  // namespace faultline
