// Reads operations whose values no rule of the usual models may touch; see Schema::operations.
//
// Each record is sealed: a write of a number takes the place of its function, its argument and its
// result. So the usual readers find its client, its times and its outcome, and guess nothing else.
// Afterwards the number gives the real parts back. One thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/import/records/records.hpp"

namespace faultline::formats {

class SealedRecords {
 public:
  // `schema` is the guess for the records, and `given` the part of it that the user stated.
  SealedRecords(const Records& records, const Schema& schema, const Schema& given);

  const Records& records() const { return records_; }
  const Schema& schema() const { return schema_; }
  // Restores the operations of the history that was read from records().
  Result<RecordedHistory> unseal(Result<RecordedHistory> history) const;

  class Sealer;

 private:
  Result<void> restore(RecordedHistory& history) const;

  std::shared_ptr<Sealer> sealer_;
  Records records_;
  Schema schema_;
};

}  // namespace faultline::formats
