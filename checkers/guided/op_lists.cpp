#include "checkers/guided/op_lists.hpp"

#include <algorithm>

namespace faultline::guided {

OpLists::OpLists(std::size_t lists, std::size_t ops, std::vector<Entry> entries)
    : link_of_op_(ops, kNone) {
  links_.reserve(lists + entries.size());
  for (std::uint32_t list = 0; list < lists; ++list) {
    links_.push_back({.previous = list, .next = list});
  }
  std::ranges::stable_sort(entries, {}, &Entry::time);
  for (const Entry& entry : entries) {
    const auto added = static_cast<std::uint32_t>(links_.size());
    const std::uint32_t last = links_[entry.list].previous;
    links_.push_back({entry.time, entry.op, last, entry.list, link_of_op_[entry.op]});
    links_[last].next = links_[entry.list].previous = link_of_op_[entry.op] = added;
  }
}

void OpLists::remove(std::uint32_t op) {
  for (std::uint32_t i = link_of_op_[op]; i != kNone; i = links_[i].sibling) {
    links_[links_[i].previous].next = links_[i].next;
    links_[links_[i].next].previous = links_[i].previous;
  }
}

void OpLists::restore(std::uint32_t op) {
  for (std::uint32_t i = link_of_op_[op]; i != kNone; i = links_[i].sibling) {
    links_[links_[i].previous].next = links_[links_[i].next].previous = i;
  }
}

}  // namespace faultline::guided
