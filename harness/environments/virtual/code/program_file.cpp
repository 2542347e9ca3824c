#include "harness/environments/virtual/code/program_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

namespace faultline::virtual_time {

// The pages are writable, since libelf changes the header of a section that it decompresses.
MappedFile::MappedFile(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  struct stat about {};
  if (file >= 0 && ::fstat(file, &about) == 0 && about.st_size > 0) {
    const auto size = static_cast<std::size_t>(about.st_size);
    void* const mapped =
        ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_NORESERVE, file, 0);
    if (mapped != MAP_FAILED) bytes_ = {static_cast<char*>(mapped), size};
  }
  if (file >= 0) ::close(file);
}

MappedFile::~MappedFile() {
  if (!bytes_.empty()) ::munmap(bytes_.data(), bytes_.size());
}

ProgramFile::ProgramFile(std::span<const char> bytes) : bytes_(bytes) {
  const auto header = value<Elf64_Ehdr>(0);
  if (std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) return;
  for (std::uint64_t i = 0; i < header.e_shnum; ++i) {
    sections_.push_back(value<Elf64_Shdr>(header.e_shoff + i * sizeof(Elf64_Shdr)));
  }
  for (std::uint64_t i = 0; i < header.e_phnum; ++i) {
    const auto segment = value<Elf64_Phdr>(header.e_phoff + i * sizeof(Elf64_Phdr));
    const bool is_whole =
        segment.p_offset <= size() && segment.p_filesz <= size() - segment.p_offset;
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 && is_whole) {
      code_segments_.push_back(segment);
    }
  }
}

std::string_view ProgramFile::text(std::uint64_t at) const {
  if (at >= size()) return {};
  const std::size_t length = ::strnlen(bytes_.data() + at, size() - at);
  return {bytes_.data() + at, at + length < size() ? length : 0};
}

Elf64_Shdr ProgramFile::section(std::uint64_t index) const {
  return index < sections_.size() ? sections_[index] : Elf64_Shdr{};
}

Elf64_Shdr ProgramFile::section(std::string_view name) const {
  const std::uint64_t names = section(value<Elf64_Ehdr>(0).e_shstrndx).sh_offset;
  for (const Elf64_Shdr& one : sections_) {
    if (text(names + one.sh_name) == name) return one;
  }
  return {};
}

std::span<const std::uint8_t> ProgramFile::code(std::uint64_t begin, std::uint64_t end) const {
  for (const Elf64_Phdr& segment : code_segments_) {
    if (begin < segment.p_vaddr || end < begin || end - segment.p_vaddr > segment.p_filesz)
      continue;
    const char* const first = bytes_.data() + segment.p_offset + (begin - segment.p_vaddr);
    return {reinterpret_cast<const std::uint8_t*>(first), end - begin};
  }
  return {};
}

std::uint64_t ProgramFile::address_of_page(std::uint64_t offset) const {
  for (const Elf64_Phdr& segment : code_segments_) {
    if (offset < segment.p_offset + segment.p_filesz)
      return segment.p_vaddr - segment.p_offset + offset;
  }
  return offset;
}

}  // namespace faultline::virtual_time
