// Endings: decides how each operation ended, and what it returned, by its type, its outcome, its
// result and its error. Whole operations and the completions among events are decided alike. One
// thread; the schema and the finder must outlive it.
#pragma once

#include <string>
#include <string_view>

#include "harness/import/operations/later_outcomes.hpp"
#include "harness/import/operations/parts.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline::formats {

class Endings {
 public:
  using Operation = LaterOutcomes::Operation;

  Endings(const Schema& schema, PartFinder& finder, const Records& records);

  bool has_flags() const { return habits_.has_flags(); }

  // `completed` is ok if the operation returned and info if it did not, and has its function and
  // its value. It gets its true type, and the result as its value. Returns false if the record
  // does not say enough: see expected().
  bool decide(Parts& parts, unsigned traits, Operation operation, Op& completed);
  const std::string& expected() const { return expected_; }

  // Is told of every operation or event, to find those that lack a result which others have.
  void see_fields(const Parts& parts, unsigned traits, Operation operation, const Op& op);

  // Notes a word in an operation that may mean that nobody knows how it ended.
  void doubt(Operation operation, std::string_view word) { later_.doubt(operation, word); }

  // Decides what only shows beside the other operations. `ops` are still in the order in which they
  // were read. `history` gets the notes and the doubts.
  Result<void> settle(const Source& source, History& ops, RecordedHistory& history);

 private:
  bool fail(std::string expected);
  void drop_state_of_swap(Parts& parts, Operation operation, const Op& completed);
  bool decide_strictly(const Parts& parts, unsigned traits, Operation operation, Op& completed);
  bool take_type(const Parts& parts, unsigned traits, Operation operation, Op& completed);
  void take_mismatch(const Parts& parts, Operation operation, Op& completed);
  bool take_result(const Parts& parts, unsigned traits, Operation operation, Op& completed);
  void take_answer_of_read(const Parts& parts, Operation operation, Op& completed);
  bool take_answer_of_change(const Parts& parts, unsigned traits, Operation operation,
                             Op& completed);
  void take_omitted_flag(const Parts& parts, unsigned traits, Operation operation, Op& completed);
  bool take_error(const Parts& parts, unsigned traits, Op& completed);
  void see_for_later(const Parts& parts, unsigned traits, Operation operation, const Op& completed);

  const Schema& schema_;
  PartFinder& finder_;
  const Habits habits_;
  std::string_view omitted_;    // the flag that the current operation lacks
  bool has_documents_ = false;  // see Asked
  Value answer_;                // of the current operation
  LaterOutcomes later_;
  RecordedHistory::Results results_;
  std::string note_on_ignored_;
  std::string expected_;
};

}  // namespace faultline::formats
