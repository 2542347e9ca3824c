#include "harness/environments/virtual/disk/lasting_damage.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>

#include "harness/environments/virtual/disk/inodes.hpp"

namespace faultline::virtual_time {
namespace {

off_t used_length(const FileDescriptor& file) {
  off_t length = 0;
  for_each_piece_of_data(file, {}, [&](off_t offset, std::string_view bytes) {
    const std::size_t last = bytes.find_last_not_of('\0');
    if (last != std::string_view::npos) length = offset + static_cast<off_t>(last) + 1;
  });
  return length;
}

void require_damaged(bool has_worked) {
  if (!has_worked) throw std::system_error(errno, std::system_category(), "damaging a file");
}

void overwrite(const FileDescriptor& file, off_t offset, const std::string& bytes) {
  require_damaged(::pwrite(file.get(), bytes.data(), bytes.size(), offset) == std::ssize(bytes));
}

}  // namespace

std::vector<std::string> files_with_data(const std::vector<std::string>& folders,
                                         const std::set<ino_t>& inodes) {
  std::vector<std::string> paths;
  for (const std::string& folder : folders) {
    for_each_name_below(folder, [&](const std::string& path, ino_t inode) {
      if (!inodes.contains(inode) || !std::filesystem::is_regular_file(path)) return;
      const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
      if (used_length(file) > 1) paths.push_back(path);
    });
  }
  std::ranges::sort(paths);
  return paths;
}

std::string damage_file(const std::string& path, FileDamage damage, Rng& chance) {
  const FileDescriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  const off_t used = used_length(file);
  require_damaged(used > 1);
  if (damage == FileDamage::misplaced_block) {
    const off_t size = std::min(kStoredPage, used / 2);  // A short file has two halves.
    const off_t blocks = used / size;
    const off_t from = chance.between(0, blocks - 1);
    const off_t to = (from + chance.between(1, blocks - 1)) % blocks;
    overwrite(file, to * size, read_extent(file, {from * size, (from + 1) * size}));
    return fmt::format("has the {} bytes of offset {} at offset {}, too", size, from * size,
                       to * size);
  }
  const off_t at = chance.between(0, used - 1);
  if (damage == FileDamage::truncated) {
    const off_t before = length_of(file);
    require_damaged(::ftruncate(file.get(), at) == 0);
    return fmt::format("was cut from {} to {} bytes", before, at);
  }
  std::string byte = read_extent(file, {at, at + 1});
  byte.at(0) = static_cast<char>(byte.at(0) ^ (1 << chance.below(8)));
  overwrite(file, at, byte);
  return fmt::format("has a flipped bit at offset {}", at);
}

void replace_contents(const std::string& to, const std::string& from) {
  std::filesystem::create_directories(to);
  const std::vector<std::filesystem::path> old(std::filesystem::directory_iterator(to), {});
  for (const std::filesystem::path& path : old) std::filesystem::remove_all(path);
  for_each_name_below(from, [&](const std::string& path, ino_t /*inode*/) {
    copy_inode(hold_inode(path), to + path.substr(from.size()));
  });
}

}  // namespace faultline::virtual_time
