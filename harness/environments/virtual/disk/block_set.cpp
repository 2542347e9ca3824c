#include "harness/environments/virtual/disk/block_set.hpp"

#include <unistd.h>

#include <algorithm>
#include <iterator>

namespace faultline::virtual_time {

BlockSet BlockSet::with_data(const FileDescriptor& file) {
  BlockSet blocks;
  for (off_t at = 0; (at = ::lseek(file.get(), at, SEEK_DATA)) >= 0;) {
    const off_t end = ::lseek(file.get(), at, SEEK_HOLE);
    if (end <= at) break;
    blocks.add({at, end});
    at = end;
  }
  return blocks;
}

void BlockSet::add(Extent extent) {
  if (extent.is_empty()) return;
  extent = extent.whole_pages();
  auto one = ends_.upper_bound(extent.begin);
  if (one != ends_.begin() && std::prev(one)->second >= extent.begin) --one;
  for (; one != ends_.end() && one->first <= extent.end; one = ends_.erase(one)) {
    extent = {std::min(extent.begin, one->first), std::max(extent.end, one->second)};
  }
  ends_.emplace(extent.begin, extent.end);
}

void BlockSet::remove(Extent extent) {
  if (extent.is_empty()) return;
  extent = {Extent{0, extent.begin}.whole_pages().end, extent.end / kStoredPage * kStoredPage};
  if (extent.is_empty()) return;
  auto one = ends_.upper_bound(extent.begin);
  if (one != ends_.begin() && std::prev(one)->second > extent.begin) --one;
  while (one != ends_.end() && one->first < extent.end) {
    const auto [begin, end] = *one;
    one = ends_.erase(one);
    if (begin < extent.begin) ends_.emplace(begin, extent.begin);
    if (end > extent.end) ends_.emplace(extent.end, end);
  }
}

std::vector<Extent> BlockSet::gaps_in(Extent extent) const {
  std::vector<Extent> gaps;
  auto one = ends_.upper_bound(extent.begin);
  if (one != ends_.begin()) --one;
  for (; one != ends_.end() && one->first < extent.end; ++one) {
    if (extent.begin < one->first) gaps.push_back({extent.begin, one->first});
    extent.begin = std::max(extent.begin, one->second);
  }
  if (!extent.is_empty()) gaps.push_back(extent);
  return gaps;
}

}  // namespace faultline::virtual_time
