#include "harness/environments/virtual/disk/corruption.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>

#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::virtual_time {

void Corruption::begin(NodeId host, DiskDamage damage, const Rng& chance) {
  // If blocks were always damaged as often, a program would never get far into a long file.
  const auto one_in = std::uint32_t{1} << chance.split("share").below(6);
  faults_.insert_or_assign(host, Fault{damage, chance, one_in});
}

std::uint64_t Corruption::end(NodeId host) {
  const auto fault = faults_.extract(host);
  return fault ? fault.mapped().damaged_reads : 0;
}

void Corruption::before_write(const DiskFile& file, off_t offset, std::size_t size) {
  constexpr std::size_t kMostBlocks = 1 << 16;  // 256 MB; those of the oldest files are forgotten
  if (offset < 0 || size == 0) return;
  const local::FileDescriptor opened(::open(file.path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.is_open()) return;
  const std::size_t count = std::min((offset % kBlock + size - 1) / kBlock + 1, kMostBlocks);
  for (std::size_t i = 0; i < count; ++i) {
    const off_t block = (offset / kBlock + static_cast<off_t>(i)) * kBlock;
    std::string old(kBlock, '\0');
    if (::pread(opened.get(), old.data(), old.size(), block) < 0) return;
    old_blocks_[{file.number, block}] = old.substr(0, old.find_last_not_of('\0') + 1);
    if (old_blocks_.size() > kMostBlocks) old_blocks_.erase(old_blocks_.begin());
  }
}

bool Corruption::damage(NodeId host, const DiskFile& file, off_t offset, std::string& bytes) {
  struct stat about {};
  if (!affects(host) || !synced_.contains(file.number)) return false;
  if (::stat(file.path.c_str(), &about) != 0) return false;
  Fault& fault = faults_.at(host);
  const std::string intact = bytes;
  const off_t end = std::min(offset + std::ssize(bytes), about.st_size);
  const auto byte_at = [&](off_t at) -> char& {
    return bytes[static_cast<std::size_t>(at - offset)];
  };
  for (off_t block = offset / kBlock * kBlock; block < end; block += kBlock) {
    Rng chance = fault.chance.split(file.number).split(static_cast<std::uint64_t>(block));
    if (!chance.chance(1, fault.one_in)) continue;
    if (fault.damage == DiskDamage::flipped_bits) {
      const off_t at = chance.between(block, std::min(block + kBlock, about.st_size) - 1);
      const int bit = 1 << chance.below(8);
      if (at >= offset && at < end) byte_at(at) = static_cast<char>(byte_at(at) ^ bit);
    } else if (const auto old = old_blocks_.find({file.number, block}); old != old_blocks_.end()) {
      for (off_t at = std::max(block, offset); at < std::min(block + kBlock, end); ++at) {
        const auto index = static_cast<std::size_t>(at - block);
        byte_at(at) = index < old->second.size() ? old->second[index] : '\0';
      }
    }
  }
  if (bytes == intact) return false;
  ++fault.damaged_reads;
  return true;
}

}  // namespace faultline::virtual_time
