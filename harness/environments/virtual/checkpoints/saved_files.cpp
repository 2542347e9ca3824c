#include "harness/environments/virtual/checkpoints/saved_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kMemoryNotCopied = "shared memory cannot be copied";

FileDescriptor new_memory() {
  return must_open(::memfd_create("shared", MFD_CLOEXEC | MFD_ALLOW_SEALING), kMemoryNotCopied);
}

struct stat about_open(const FileDescriptor& file) {
  struct stat about {};
  must(::fstat(file.get(), &about), kMemoryNotCopied);
  return about;
}

void put_in_memory(const FileDescriptor& file, off_t offset, std::string_view bytes) {
  const ssize_t written = ::pwrite(file.get(), bytes.data(), bytes.size(), offset);
  must(written == std::ssize(bytes) ? 0 : -1, kMemoryNotCopied);
}

// Reading a page that nobody has touched would allocate it, so the process says which ones exist.
void copy_region(const Region& region, pid_t process, Errands& errands, const FileDescriptor& to) {
  using Present = std::array<unsigned char, 4096>;
  constexpr std::uint64_t kPiece = sizeof(Present) * kPage;
  const FileDescriptor memory = must_open(
      ::open(fmt::format("/proc/{}/mem", process).c_str(), O_RDONLY | O_CLOEXEC), kMemoryNotCopied);
  for (std::uint64_t piece = 0; piece < region.size; piece += kPiece) {
    const std::uint64_t size = std::min(kPiece, region.size - piece);
    const std::uint64_t place = errands.put(Present{});
    errands.add(SYS_mincore, region.begin + piece, size, place);
    errands.run();
    const auto present = errands.get<Present>(place);
    const auto exists = [&](std::uint64_t at) {
      return at < size && (region.is_swapped || (present.at(at / kPage) & 1) != 0);
    };
    for (std::uint64_t begin = 0, end = 0; begin < size; begin = end + kPage) {
      for (end = begin; exists(end);) end += kPage;
      const auto address = static_cast<off_t>(region.begin + piece);
      put_in_memory(to, region.offset + static_cast<off_t>(piece + begin),
                    read_extent(memory, {address + static_cast<off_t>(begin),
                                         address + static_cast<off_t>(end)}));
    }
  }
}

}  // namespace

SavedFiles::SavedFiles(local::FileView& view)
    : view_(view), memory_device_(about_open(new_memory()).st_dev) {
  for (const char* mount_point : kFileSystems) trees_.emplace_back(mount_point);
}

std::uint64_t SavedFiles::bytes() const {
  std::uint64_t sum = 0;
  for (const SavedTree& tree : trees_) sum += tree.bytes();
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kRunDirectory)) {
    if (entry.is_regular_file()) sum += entry.file_size();
  }
  return sum;
}

const SavedTree* SavedFiles::tree_of(dev_t device) const {
  const auto found = std::ranges::find(trees_, device, &SavedTree::device);
  return found == trees_.end() ? nullptr : &*found;
}

bool SavedFiles::covers(dev_t device) const {
  return device == memory_device_ || tree_of(device) != nullptr;
}

bool SavedFiles::has(const Inode& inode) const {
  const SavedTree* const tree = tree_of(inode.device);
  return tree != nullptr && tree->has(inode.number);
}

void SavedFiles::keep_open(const Inode& inode, const std::string& link) {
  for (SavedTree& tree : trees_) {
    if (tree.device() == inode.device) return tree.keep(inode.number, link);
  }
  FileDescriptor file = must_open(::open(link.c_str(), O_RDONLY | O_CLOEXEC), link);
  const int seals = must(::fcntl(file.get(), F_GET_SEALS), link);
  memories_[inode] = {std::move(file), true, seals};
}

// A file that is only mapped, without a name or a descriptor, is like anonymous memory.
void SavedFiles::keep_mapped(const Region& region, pid_t process, Errands& errands) {
  if (has(region.inode)) return;
  Memory& memory = memories_[region.inode];
  if (memory.is_whole || memory.parts[region.offset] >= region.size) return;
  memory.parts[region.offset] = region.size;
  if (!memory.contents.is_open()) memory.contents = new_memory();
  const off_t end = region.offset + static_cast<off_t>(region.size);
  must(::ftruncate(memory.contents.get(), std::max(end, length_of(memory.contents))),
       kMemoryNotCopied);
  copy_region(region, process, errands, memory.contents);
}

std::string SavedFiles::saved_run() const {
  return trees_.front().original() + "/.faultline-run";
}

void SavedFiles::seal(const std::vector<std::string>& given) {
  namespace fs = std::filesystem;
  for (SavedTree& tree : trees_) tree.seal();
  fs::create_directory(saved_run());
  for (const auto& entry : fs::directory_iterator(kRunDirectory)) {
    const std::string name = entry.path().filename();
    if (std::ranges::count(given, name) > 0) continue;
    fs::copy(entry.path(), saved_run() + "/" + name,
             fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  }
}

void SavedFiles::restore(const std::string& directory) {
  namespace fs = std::filesystem;
  const auto mount_copies = [&] {
    for (SavedTree& tree : trees_) moves_.devices[tree.device()] = tree.mount_copy();
  };
  view_.restore([&] { replace_file_systems(directory, mount_copies); }, moves_);
  show_home();
  fs::copy(saved_run(), kRunDirectory,
           fs::copy_options::recursive | fs::copy_options::copy_symlinks |
               fs::copy_options::skip_existing);
  for (auto& [inode, memory] : memories_) {
    FileDescriptor copy = new_memory();
    must(::ftruncate(copy.get(), length_of(memory.contents)), kMemoryNotCopied);
    for_each_piece_of_data(memory.contents, {}, [&](off_t offset, std::string_view bytes) {
      put_in_memory(copy, offset, bytes);
    });
    memory.contents = std::move(copy);
  }
}

std::string SavedFiles::path_of(const Inode& inode) const {
  const auto memory = memories_.find(inode);
  if (memory != memories_.end()) return path_through(memory->second.contents);
  return tree_of(inode.device)->path_of(inode.number);
}

Inode SavedFiles::copy_of(const Inode& inode) const {
  const std::string path = path_of(inode);
  struct stat about {};
  must(memories_.contains(inode) ? ::stat(path.c_str(), &about) : ::lstat(path.c_str(), &about),
       path);
  return {about.st_dev, about.st_ino};
}

void SavedFiles::finish() const {
  for (const auto& [inode, memory] : memories_) {
    must(::fcntl(memory.contents.get(), F_ADD_SEALS, memory.seals), kMemoryNotCopied);
  }
  for (const SavedTree& tree : trees_) tree.drop_nameless();
}

}  // namespace faultline::virtual_time
