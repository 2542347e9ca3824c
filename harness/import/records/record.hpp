// Record: one operation or event of a file, in whatever notation it was written, and the interface
// of the readers of these notations. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/result.hpp"
#include "harness/import/formats/edn.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline::formats {

// Its tree points into the text, into the reader and into the record itself, so it is valid until
// the next record is read.
struct Record {
  Edn tree;  // a map of fields, unless the file has something else there
  std::size_t offset = 0;
  std::uint32_t line = 0;
  bool is_torn = false;       // the text ends within it; the tree has the fields that are whole
  bool may_be_cut = false;    // the text ends with its last value, so that 12 may have become 1
  bool follows_list = false;  // a list of records has ended before it
  std::string_view unclear;   // a word in it that may mean that nobody knows how it ended

  // Returns whether it has more fields than any operation has, so that it is refused.
  static constexpr std::size_t kMaxFields = 1000;
  bool is_huge() const {
    return tree.untagged().is_map() && tree.untagged().items.size() > 2 * kMaxFields;
  }

  // Makes it an empty map.
  void begin(std::size_t at, std::uint32_t on_line) {
    tree.kind = Edn::Kind::map;
    tree.source = {};
    tree.items.clear();
    if (!texts_.empty()) texts_.clear();
    offset = at;
    line = on_line;
    is_torn = may_be_cut = follows_list = false;
    unclear = {};
  }

  void add(std::string_view name, Edn value) {
    tree.items.push_back({Edn::Kind::text, name, {}});
    tree.items.push_back(std::move(value));
  }

  // Drops the last field, which may be incomplete.
  void tear() {
    is_torn = true;
    if (!tree.items.empty()) tree.items.resize((tree.items.size() - 1) / 2 * 2);
  }

  // Returns a form for a text that does not stand in the file as it is.
  Edn keep(std::string text) { return {Edn::Kind::text, texts_.emplace_back(std::move(text)), {}}; }

 private:
  std::deque<std::string> texts_;
};

// Reads the records of one notation from front to back. The text must outlive it.
class RecordReader {
 public:
  virtual ~RecordReader() = default;

  // Returns false at the end of the text, and at a fault.
  virtual bool next(Record& record) = 0;
  // Goes on with some record behind `offset`, for a sample of a long file. Returns false if there
  // is none.
  virtual bool skip_to(std::size_t offset, Record& record) {
    while (next(record)) {
      if (record.offset >= offset) return true;
    }
    return false;
  }
  // Adds to the history of all records what only the notation knows, such as the lines that were
  // skipped. Returns an error if the records are not one history.
  virtual Result<void> finish(RecordedHistory&) const { return {}; }

  const std::optional<Fault>& fault() const { return fault_; }

 protected:
  bool fail(Fault fault) {
    fault_ = std::move(fault);
    return false;
  }

 private:
  std::optional<Fault> fault_;
};

// Gives the line of one place in a text after the other. The text must outlive it.
class LineCounter {
 public:
  explicit LineCounter(std::string_view text) : at_(text.data()) {}

  // `place` is not before the last one.
  std::uint32_t at(const char* place) {
    line_ += static_cast<std::uint32_t>(std::count(at_, place, '\n'));
    at_ = place;
    return line_;
  }

 private:
  const char* at_;
  std::uint32_t line_ = 1;
};

}  // namespace faultline::formats
