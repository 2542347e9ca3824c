// Source: the text of a file being read, and how a position in it is named to the user.
//
// The text is UTF-8 without a byte-order mark, whatever the file is: packed (unpack.hpp), or in
// another encoding (encoding.hpp). A regular file that needs neither is mapped, so that a history
// of gigabytes costs no copy; anything else (a pipe) is read in chunks. Behind the text kPadding
// bytes may be read, whatever they are. Movable, owns the mapping; views into text() live as long
// as it does. Immutable, so it may be shared between threads. A file that shrinks while it is
// mapped is the reader's end.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline {

class Source {
 public:
  static constexpr std::size_t kPadding = 64;

  // "-" is standard input. The error names the file: missing, a directory, unreadable, damaged.
  static Result<Source> open(const std::filesystem::path& path);
  static Result<Source> of_bytes(std::string name, std::string bytes);
  static Source of_text(std::string name, std::string text);  // that is UTF-8
  // One text after the other, each with a line feed at its end.
  static Source joined(std::string name, const std::vector<Source>& parts);

  // Returns another text with the same name and lines, such as what is left of a log without its
  // prefixes. Errors name the places of this one.
  Source rewritten(std::string text) const;

  Source(Source&& other) noexcept;
  Source& operator=(Source&&) = delete;
  ~Source();

  const std::string& name() const { return name_; }
  std::string_view text() const;
  // Behind the text were zero bytes, which are none of it: a crash of the machine left them in
  // place of what had been written.
  bool lost_its_end() const { return zeros_ > 0; }

  // What stands before `offset` has been read, and need not stay in memory: it comes back from the
  // file if it is read again.
  void let_go(std::size_t offset) const;

  // "name:line:column: what"; both count from 1, the column in bytes. Of a joined text it is the
  // place in the file that the part was.
  Error error(std::size_t offset, std::string_view what) const;
  std::size_t line_at(std::size_t offset) const;
  // Returns the name of the file that a line of a joined text is from; empty if it is not joined.
  std::string_view file_of_line(std::size_t line) const;

 private:
  struct Part {
    std::string name;
    std::size_t first_line;
  };
  explicit Source(std::string name) : name_(std::move(name)) {}
  const Part* part_with(std::size_t line) const;
  Result<void> load(int fd);
  Result<void> map(int fd, std::size_t size);
  Result<void> decode();
  void own(std::string text);
  void unmap();
  std::string_view bytes() const;

  std::string name_;
  std::string owned_;  // unless mapped
  void* mapping_ = nullptr;
  std::size_t mapped_size_ = 0;
  std::size_t mark_ = 0;     // the length of the byte-order mark
  std::size_t zeros_ = 0;    // at the end
  std::vector<Part> parts_;  // if it is joined
};

// What a form or a line could not be read for, and where, before it is put into the user's words.
struct Fault {
  std::size_t offset = 0;  // into the whole text
  std::string what;
};

// How a byte is shown in an error: 'x', or "byte 0x00".
std::string show_byte(char c);
// A stretch of text as it is quoted in an error: short, and without control characters.
std::string excerpt(std::string_view text);

// The lines of a text, one after the other, without their ends (LF or CRLF). A byte-order mark at
// the beginning of any, from files that were put together, is no part of it.
struct Line {
  std::string_view text;
  std::size_t offset = 0;
  std::uint32_t number = 0;  // from 1
  bool terminated = false;   // only the last line may lack its line feed

  bool is_blank() const { return text.find_first_not_of(" \t\r") == std::string_view::npos; }
};

class Lines {
 public:
  explicit Lines(std::string_view text) : text_(text) {}
  bool next(Line& line);
  // Goes on with the first line that begins behind `offset`. The lines between are not counted.
  void skip_to(std::size_t offset) {
    if (offset > at_) at_ = std::min(text_.find('\n', offset), text_.size()) + 1;
  }

 private:
  std::string_view text_;
  std::size_t at_ = 0;
  std::uint32_t number_ = 0;
};

}  // namespace faultline
