// OpLists holds many sorted lists of operations. An operation leaves all of its lists at once, and
// comes back in constant time for each (Knuth's dancing links, 2000). Only one thread may use it.
#pragma once

#include <cstdint>
#include <vector>

namespace faultline::guided {

inline constexpr std::uint32_t kNone = UINT32_MAX;  // This is no operation, or the end of time.

class OpLists {
 public:
  struct Entry {
    std::uint32_t list = 0;
    std::uint32_t time = kNone;  // Each list is sorted by it.
    std::uint32_t op = kNone;
  };
  struct Link {
    std::uint32_t time = kNone;
    std::uint32_t op = kNone;
    std::uint32_t previous = 0;
    std::uint32_t next = 0;
    std::uint32_t sibling = kNone;  // This is the operation's link in another list.
  };

  OpLists() = default;
  // An operation may be in each list only once.
  OpLists(std::size_t lists, std::size_t ops, std::vector<Entry> entries);

  // Each list ends with a link whose operation and time are kNone.
  const Link* first(std::uint32_t list = 0) const { return next(&links_[list]); }
  const Link* next(const Link* link) const { return &links_[link->next]; }
  const Link* first_except(std::uint32_t list, std::uint32_t op) const {
    const Link* link = first(list);
    return link->op == op ? next(link) : link;
  }

  void remove(std::uint32_t op);
  void restore(std::uint32_t op);  // It must be the last one that was removed and is still out.

 private:
  std::vector<Link> links_;  // The heads of the lists come first.
  std::vector<std::uint32_t> link_of_op_;
};

}  // namespace faultline::guided
