// OrderTree: what a twin answers after each order of the writes. Reads change nothing, so each one
// is sent at all places that it may have, and only writes are ordered. The twin is asked when an
// answer is missing. It then goes on with the likeliest order, so most answers are there already.
#pragma once

#include <map>
#include <memory>
#include <stdexcept>
#include <vector>

#include "harness/api/twin/episodes.hpp"
#include "harness/api/twin/twin.hpp"

namespace faultline::api {

// The check cannot go on. The message says why.
struct TwinGivesUp : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// A twin has not repeated the run's completion at this position, so it has another state.
struct PastDiffers {
  std::size_t position = 0;
};

// The step of an order that is no write: it decides that the open writes never happen.
inline constexpr std::size_t kLoseOpenWrites = SIZE_MAX;

// The place after some steps. A step is the position of a write in Episodes::calls.
struct Place {
  Place* parent = nullptr;
  std::size_t step = kLoseOpenWrites;  // It leads here from the parent.
  std::vector<bool> is_past = {};      // These writes have happened, or never will.
  std::vector<std::size_t> sent = {};  // The twin gets the write, and the reads that may be here.
  std::vector<CallOp> answers = {};    // It has one for each of those, once it has been asked.
  std::map<std::size_t, std::unique_ptr<Place>> children = {};

  bool is_known() const { return answers.size() == sent.size(); }
  const CallOp* answer_to(std::size_t call) const;  // Returns null if it is not sent here.
};

// A twin's run that differs from the plain one in all that should not matter.
struct Variation {
  Duration delay = 0;
  bool upsets = false;         // Another node leads.
  bool asks_follower = false;  // It gets the calls, and has time to learn of each write.
  bool is_paced = false;       // No call is sent sooner than it was in the run.
};

class OrderTree {
 public:
  // The tree has the calls of the episodes from `first` to `last`. The references must outlive it.
  // Asking the twin may throw TwinGivesUp and PastDiffers.
  OrderTree(const History& history, const Episodes& episodes, std::size_t first, std::size_t last,
            const Twin& twin);

  Place& root() { return root_; }
  // Returns the steps that real time allows next, the likeliest first.
  std::vector<std::size_t> steps_from(const Place& place) const;
  Place& after(Place& place, std::size_t step);

  // Has the twin answer up to the place, and for `lookahead` calls beyond it. Other orders that are
  // asked for later should mostly pass `fork`. Returns the last place that it has reached.
  Place& ask(Place& place, const Place& fork, std::size_t lookahead);
  // Returns the pairs of answers up to a known place: the one in the tree, and that of a variant.
  // With `is_wanted`, the variant gets only those calls, and those that they may depend on.
  using Filter = std::function<bool(std::size_t call, const CallOp& answer)>;
  std::vector<std::pair<CallOp, CallOp>> vary(const Place& place, std::uint64_t variant,
                                              const Variation& variation,
                                              const Filter& is_wanted = nullptr);

 private:
  void choose_reads(Place& place) const;
  TwinRun run_of(const std::vector<std::size_t>& calls, const Variation& variation) const;
  std::vector<CallOp> play(const TwinRun& run) const;

  const History& history_;
  const std::vector<RecordedCall>& calls_;
  const Twin& twin_;
  const std::size_t cut_;
  const std::size_t first_;  // The tree has the calls from this one
  const std::size_t end_;    // up to this one.
  Duration time_of_read_ = 0;
  Duration time_of_write_ = 0;
  Place root_;
};

}  // namespace faultline::api
