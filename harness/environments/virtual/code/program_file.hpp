// Reads the file of a program or a library, whose bytes may be anything.
#pragma once

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::virtual_time {

// Maps a file into memory. It is empty if the file cannot be read.
class MappedFile {
 public:
  explicit MappedFile(const std::string& path);
  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;
  ~MappedFile();

  std::span<char> bytes() const { return bytes_; }

 private:
  std::span<char> bytes_;
};

// A view of an ELF file. Whatever lies outside of the file reads as zeros, or as empty.
class ProgramFile {
 public:
  explicit ProgramFile(std::span<const char> bytes);

  std::uint64_t size() const { return bytes_.size(); }
  template <class T>
  T value(std::uint64_t at) const {
    T result{};
    if (at <= bytes_.size() && bytes_.size() - at >= sizeof result) {
      std::memcpy(&result, bytes_.data() + at, sizeof result);
    }
    return result;
  }
  // Returns the records of a section that is a table.
  template <class T>
  std::vector<T> records(const Elf64_Shdr& section) const {
    std::vector<T> all(section.sh_size <= size() ? section.sh_size / sizeof(T) : 0);
    for (std::size_t i = 0; i < all.size(); ++i)
      all[i] = value<T>(section.sh_offset + i * sizeof(T));
    return all;
  }
  // Returns the text at that offset, or an empty one if no NUL ends it.
  std::string_view text(std::uint64_t at) const;

  const std::vector<Elf64_Shdr>& sections() const { return sections_; }
  Elf64_Shdr section(std::uint64_t index) const;
  Elf64_Shdr section(std::string_view name) const;

  // Returns the instructions between two addresses for which the file was linked. The result is
  // empty unless they are all in one executable segment.
  std::span<const std::uint8_t> code(std::uint64_t begin, std::uint64_t end) const;
  // Returns the linked address of the executable page at that offset of the file.
  std::uint64_t address_of_page(std::uint64_t offset) const;

 private:
  std::span<const char> bytes_;
  std::vector<Elf64_Shdr> sections_;
  std::vector<Elf64_Phdr> code_segments_;
};

}  // namespace faultline::virtual_time
