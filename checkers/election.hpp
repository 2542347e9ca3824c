// election: is there at most one leader a term, and one at a time, and do all agree who it is?
//
// A `campaign` stands for election with a value that it announces, and returns the term in which it
// leads. Then the leader may `proclaim` other values, until it does `resign`. An `observe` returns
// [term value] of who leads, or nothing. No value is announced twice, so that it names its leader.
// Campaigns and observations are linearizable; then this follows, and nothing else is demanded:
//
// * A term has one leader.
// * What is observed was announced: by no proclaim that failed, nor by a campaign that had failed
//   before it was asked. (Until it gives up, a candidate may lead and not know it.)
// * Nobody is told of an older term than what was known when he asked, nor of an older value of
//   the same leader: known is what an op returned that had ended by then.
// * From the moment a campaign has returned until it asks to resign, a process counts on leading.
//   No two may do so at once, and who observes meanwhile must be told of it. It ends, too, where a
//   proclaim or a resign failed with `not-leading`, and where the process was retired.
// * After `not-leading`, no proclaim of that process succeeds until it has campaigned again.
// Stateless; any thread.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"

namespace faultline {

// Unknown if no campaign succeeded, or for a history of anything else. Facts: keys, campaigns (that
// succeeded), observations, invalid_keys, failing_op. Text: the events that show the first
// violation. Costs O(n log n).
std::unique_ptr<Checker> make_election();

}  // namespace faultline
