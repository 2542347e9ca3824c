// Study: the state of the search for the right reading of one run. A question looks at the messages
// as the mapping reads them so far. It then adopts lines that the values have decided, and leaves
// open the other readings that they allow. One thread.
#pragma once

#include <algorithm>
#include <deque>
#include <string>
#include <vector>

#include "harness/messages/mapping_lines.hpp"
#include "harness/messages/study/transcript.hpp"

namespace faultline::messages {

class Study {
 public:
  struct Alternative {
    Mapping kept;            // These lines say how the messages are read now,
    Mapping other;           // and these how else they may be meant.
    bool is_remote = false;  // The values speak against it, but do not rule it out.
  };

  // The references must outlive this object.
  Study(Transcript& transcript, const Mapping& given, const MakeCheck& make_check);

  const Mapping& given() const { return given_; }
  const Mapping& mapping() const { return mapping_; }
  bool is_raft() const { return mapping_.protocol == Protocol::raft; }
  // Returns whether the user has left it to Faultline to find that field.
  bool is_open(MessageKind kind, FieldRole role) const {
    return given_.field(kind, role) == nullptr;
  }

  // These have only the messages of the busiest group. They are valid until `read_again`.
  const std::vector<Replay::Step>& steps() const { return replay_.steps; }
  const std::vector<const Seen*>& sent(MessageKind kind) const;
  // Returns where the field was found, or null.
  const FieldPath* path_of(MessageKind kind, FieldRole role) const;
  FieldFinder& finder(const Seen& seen);
  FieldFinder fresh_finder(const Seen& seen) const;  // It is for a single look at many messages.
  FieldFinder& finder(FieldFinder& outer, const FieldFinder::Item& item);
  // Returns the paths that these messages or items have, and that no role but `wanted` has taken.
  std::vector<FieldPath> free_paths(MessageKind kind, FieldRole wanted,
                                    const std::vector<FieldFinder*>& finders) const;
  // Returns whether that field has one value for each sender, or for each receiver, as an id has.
  bool names_node(const FieldPath& path, bool is_of_sender);

  // A line that is not sure reads this run rightly, but may not fit other runs.
  void adopt(const Mapping& lines, bool is_sure = true);
  void leave_open(Alternative alternative);
  // Reads all messages again if a line was adopted.
  void read_again();

  const Replay& replay() const { return replay_; }
  const std::vector<std::string>& learnt() const { return learnt_; }
  const Mapping& sure_lines() const { return sure_; }
  const std::vector<Alternative>& alternatives() const { return alternatives_; }

 private:
  void keep_busiest_group();
  void find_causes();

  Transcript& transcript_;
  const Mapping& given_;
  const MakeCheck& make_check_;
  Mapping mapping_;
  bool is_outdated_ = true;
  Replay replay_;
  std::map<MessageKind, std::vector<const Seen*>> sent_;
  std::deque<FieldFinder> finders_;
  std::map<const Seen*, FieldFinder*> finder_of_;
  std::vector<std::string> learnt_;
  Mapping sure_;
  std::vector<Alternative> alternatives_;
};

// Votes and pre-votes are one family, and so are all that a leader of Raft sends. Takes a request
// or a reply, and returns a request.
MessageKind family_of(MessageKind kind);

inline bool lies_within(const FieldPath& path, const FieldPath& outer) {
  return path.size() >= outer.size() && std::equal(outer.begin(), outer.end(), path.begin());
}

// Returns at most `count` of the items, evenly spread, with the first one among them.
template <class Item>
std::vector<Item> thinned(const std::vector<Item>& items, std::size_t count = 200) {
  if (items.size() <= count) return items;
  std::vector<Item> some;
  for (std::size_t i = 0; i < count; ++i) some.push_back(items[i * items.size() / count]);
  return some;
}

}  // namespace faultline::messages
