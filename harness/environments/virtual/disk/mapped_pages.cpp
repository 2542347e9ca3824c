#include "harness/environments/virtual/disk/mapped_pages.hpp"

#include <algorithm>
#include <utility>

#include "harness/environments/virtual/files/shared_mappings.hpp"

namespace faultline::virtual_time {
namespace {

Extent overlap_of(Extent a, Extent b) {
  return {std::max(a.begin, b.begin), std::min(a.end, b.end)};
}

}  // namespace

void MappedPages::watch(Extent extent) {
  extent = extent.whole_pages();
  const Extent known = is_empty() ? Extent{extent.begin, extent.begin} : mapped_;
  mapped_ = {std::min(known.begin, extent.begin), std::max(known.end, extent.end)};
  excuse({mapped_.begin, known.begin});
  excuse({known.end, mapped_.end});
}

void MappedPages::excuse(Extent extent) {
  extent = overlap_of(extent.whole_pages(), mapped_);
  if (extent.is_empty()) return;
  end_excuses(extent);
  excused_.push_back(extent);
}

bool MappedPages::is_excused(off_t page) const {
  return std::ranges::any_of(excused_,
                             [page](Extent one) { return one.begin <= page && page < one.end; });
}

void MappedPages::end_excuses(Extent extent) {
  for (const Extent one : std::exchange(excused_, {})) {
    for (const Extent side : {Extent{0, extent.begin}, Extent{.begin = extent.end}}) {
      if (!overlap_of(one, side).is_empty()) excused_.push_back(overlap_of(one, side));
    }
  }
}

void MappedPages::compare(const FileDescriptor& file, Extent extent,
                          const std::function<void(off_t, std::string)>& report) {
  extent = overlap_of(extent.whole_pages(), mapped_);
  if (extent.is_empty()) return;
  off_t done = extent.begin;
  const auto skip_hole = [&](off_t end) {
    copy_.erase(copy_.lower_bound(done), copy_.lower_bound(end));
  };
  for_each_piece_of_data(file, extent, [&](off_t offset, std::string_view bytes) {
    skip_hole(offset);
    for (done = offset; done < offset + std::ssize(bytes); done += kStoredPage) {
      const auto page = bytes.substr(static_cast<std::size_t>(done - offset), kStoredPage);
      const auto known = copy_.find(done);
      if (known == copy_.end() ? is_all_zeros(page) : known->second == page) continue;
      std::string former = std::exchange(copy_[done], std::string(page));
      former.resize(page.size());
      if (former != page && !is_excused(done)) report(done, std::move(former));
    }
  });
  skip_hole(std::max(done, extent.end));
  end_excuses(extent);
}

// The lines look like "7f00a000-7f00c000 rw-s 00001000 00:2a 17 /mnt/n1/file".
std::vector<FileExtent> files_mapped_at(pid_t process, std::uint64_t address, std::uint64_t size,
                                        dev_t device) {
  std::vector<FileExtent> found;
  for (const MappedBytes& part : shared_bytes_at(process, address, size)) {
    if (part.device == device) found.push_back({part.file, {part.begin, part.end}});
  }
  return found;
}

}  // namespace faultline::virtual_time
