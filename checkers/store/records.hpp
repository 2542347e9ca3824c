// What a history tells of a store with revisions (store.hpp), read into plain records: who may have
// changed it, and what everybody was answered. Pure function of a history.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/linearizability/partition.hpp"
#include "harness/core/op.hpp"

namespace faultline::revisions {

using Key = std::int64_t;
using Revision = std::int64_t;  // 0: unknown, or before everything

// A key with its value, and the revision at which it got that.
struct Entry {
  Key key = 0;
  std::int64_t value = 0;
  Revision changed = 0;
  friend bool operator==(const Entry&, const Entry&) = default;
};

struct Condition {
  Key key = 0;
  std::optional<std::int64_t> value;  // nothing: the key must be absent
};

struct Step {
  enum class Kind : std::uint8_t { put, erase, get, past };
  Kind kind = Kind::get;
  Key key = 0;
  std::int64_t value = 0;  // of a put
};

// A transaction, or a single write or read of a key, which is one without conditions. The end of a
// lease is one, too, that nobody asked for: it deletes the key if that has its value still.
struct Transaction {
  Operation operation;
  OpType outcome = OpType::info;
  std::vector<Condition> conditions;
  std::vector<Step> steps;   // if all of them hold
  std::vector<Step> others;  // if not
  // As it was answered, or found out otherwise.
  Revision revision = 0;
  std::optional<bool> held;  // whether all conditions did
  Value::List results;       // one for each step that was done; empty: they are not known
  // The newest revision that anybody had been told of when it was invoked.
  Revision known = 0;
  bool is_expiry = false;
};

// The keys from `first` to `last`, as they were at `revision`.
struct Range {
  Operation operation;
  Key first = 0;
  Key last = 0;
  std::int64_t limit = 0;  // 0: none
  Revision revision = 0;
  std::int64_t count = 0;  // of the keys in the range, with those beyond the limit
  std::vector<Entry> entries;
  Revision known = 0;    // as above
  bool is_fresh = true;  // it must not miss what was known; others may be behind
};

struct Event {
  Revision revision = 0;
  Key key = 0;
  std::optional<std::int64_t> value;  // nothing: it was deleted
  std::optional<Value> previous;      // nothing: it was not told
};

// All that happened from revision `from` to revision `to`, as a watch was told.
struct Telling {
  Operation operation;
  Revision from = 0;
  Revision to = 0;
  std::vector<Event> events;
};

// The hash of a member's whole state at a revision, of which `compacted` was thrown away.
struct Hash {
  Operation operation;
  Revision revision = 0;
  Revision compacted = 0;
  Value hash;
};

// A renewal failed with `gone` while its lease had time left.
struct EarlyEnd {
  Operation refused;
  Operation extended;  // the last register or renewal of that lease that succeeded
  Duration left = 0;
};

struct Records {
  std::vector<Transaction> transactions;  // that changed something, or may have
  std::vector<Transaction> reads;         // that succeeded and changed nothing
  std::vector<Range> ranges;
  std::vector<Telling> tellings;
  std::vector<Hash> hashes;
  std::vector<EarlyEnd> early_ends;
};

// The operations of one store. Error: one that is none of store.hpp, or has a value of another
// kind.
OpResult<Records> read_records(const History& history, const Partition& store);

}  // namespace faultline::revisions
