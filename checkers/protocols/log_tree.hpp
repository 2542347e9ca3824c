// LogTree: all logs of a Raft cluster, as far as the messages of its leaders show them. An index
// and a term determine an entry and all before it, so the logs form a tree, in which each term is
// one branch. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "checkers/protocols/message_judge.hpp"

namespace faultline::protocols {

// Names an entry. Programs mark the place before the first entry, or an entry that they no longer
// have, by a term of 0 or less, so such a position says nothing.
struct LogPosition {
  std::int64_t term = 0;
  std::int64_t index = 0;

  bool is_known() const { return term > 0; }
  friend auto operator<=>(const LogPosition&, const LogPosition&) = default;
};

// A set of indices, most of which are consecutive.
class IndexSet {
 public:
  void add(std::int64_t index);
  bool contains(std::int64_t index) const;

 private:
  std::map<std::int64_t, std::int64_t> ranges_;  // the last index of each, by its first one
};

class LogTree {
 public:
  // This has the entries of one term.
  struct Branch {
    std::int64_t lowest = INT64_MAX;  // of the indices that were seen
    LogPosition parent = {};          // If it is known, `lowest` is the term's first entry.
    MessagePtr shown_by = {};         // This message has shown `lowest`.
    std::int64_t first_sighted = 0;   // the index of sightings[0]
    std::vector<FirstSighting> sightings = {};
    std::vector<IndexSet> received = {};  // by node: the entries that have reached it
  };

  explicit LogTree(int nodes) : nodes_(nodes) {}

  Branch& branch(std::int64_t term);
  // Adds an entry, and the one before it if that is known. Returns false if the tree has another
  // entry before it; the branch's `shown_by` then says where.
  bool add(LogPosition entry, LogPosition before, const MessagePtr& message);
  // Returns the first sighting of the entry if it had another command, and else null.
  const FirstSighting* add_command(const ProtocolMessage::Entry& entry, const SentMessage& message);

  // Returns the entry at that index of the log that ends with `last`. It may be unknown.
  LogPosition entry_at(LogPosition last, std::int64_t index) const;
  // Returns the last entry that both logs are known to have.
  LogPosition common(LogPosition one, LogPosition other) const;
  // Returns whether the logs are known to differ where the shorter one ends.
  bool differ(LogPosition one, LogPosition other) const;

 private:
  const int nodes_;
  std::map<std::int64_t, Branch> branches_;  // by term
};

}  // namespace faultline::protocols
