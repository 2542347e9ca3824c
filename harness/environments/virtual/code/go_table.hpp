// GoTable: the table from which Go's runtime makes its stack traces. Stripped programs have it,
// too. It reads the format of Go 1.18 and later, and is empty for any other file.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/environments/virtual/code/program_file.hpp"

namespace faultline::virtual_time {

class GoTable {
 public:
  explicit GoTable(const ProgramFile& file);  // The file must outlive it.

  std::uint64_t size() const { return size_; }  // the number of functions
  std::string_view name(std::uint64_t function) const;
  // Returns the address at which the function begins, and the one before it ends. If the table does
  // not say where Go's code begins, this takes the beginning of all code for that.
  std::uint64_t address(std::uint64_t function) const;

  // These take the offset of an instruction within its function.

  // Returns the bytes between the stack pointer and the return address.
  std::int64_t frame_size(std::uint64_t function, std::uint64_t offset) const;
  struct Line {
    std::string_view file;
    std::int64_t number = 0;
  };
  // For code that was inlined from another file, such as a mutex, this is the line before that
  // code.
  Line line(std::uint64_t function, std::uint64_t offset) const;

  // From this offset on, the instructions of a function belong to one line.
  struct Row {
    std::uint64_t offset = 0;
    Line line;
    std::int64_t inlined =
        -1;  // This is the number of the innermost inlined call, if there is one.
  };
  std::vector<Row> rows(std::uint64_t function) const;

  struct Declaration {
    std::string_view name;
    std::int64_t line = 0;        // Go 1.18 and 1.19 do not say this.
    std::uint64_t called_at = 0;  // If it is inlined, the row at this offset has the call's line.
  };
  Declaration declaration(std::uint64_t function) const;
  // Returns the offset in the file at which the lists of inlined calls begin, or 0 if they are not
  // found. It searches, so keep the result.
  std::uint64_t find_inlined_calls() const;
  // `calls` is that offset. The name is empty if the table is damaged.
  Declaration inlined(std::uint64_t calls, std::uint64_t function, std::int64_t call) const;

 private:
  struct Stretch {
    std::uint64_t end = 0;
    std::int64_t value = 0;
  };
  std::uint64_t size_of_record() const;
  std::string_view file_name(std::uint64_t function, std::int64_t file) const;
  std::uint64_t word(std::uint64_t index) const;
  std::uint32_t field(std::uint64_t function, std::uint64_t at) const;
  std::vector<Stretch> stretches(std::uint32_t start, std::uint64_t offset) const;

  const ProgramFile& file_;
  std::uint64_t table_ = 0;
  std::uint64_t size_ = 0;
  std::uint64_t text_ = 0;
  bool has_start_lines_ = false;  // It is the format of Go 1.20 and later.
};

}  // namespace faultline::virtual_time
