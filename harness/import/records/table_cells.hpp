// The rows of a table, and what their cells mean. One thread; the text must outlive both classes.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "harness/import/records/record.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

using Cells = std::vector<std::string_view>;

class Rows {
 public:
  Rows(std::string_view text, char separator, std::size_t at = 0)
      : text_(text), separator_(separator), at_(at) {}

  // Returns false if there is no more, or if a quote is not closed. The cells have neither quotes
  // nor blanks around them, and are valid until the next call.
  bool next(Cells& cells);
  std::size_t begin() const { return begin_; }  // of the row
  std::size_t end() const { return at_; }
  bool has_open_quote() const { return has_open_quote_; }

 private:
  std::size_t end_of_cell(std::size_t at) const;
  std::optional<std::string_view> quoted(std::size_t quote);

  std::string_view text_;
  char separator_;
  std::size_t at_;
  std::size_t begin_ = 0;
  bool has_open_quote_ = false;
  std::deque<std::string> unquoted_;
};

bool is_nan(std::string_view cell);

// A cell has no quotes that would tell a text from a number, or "none" from nothing. The other
// cells of its column tell it.
class TableCells {
 public:
  // Reads each cell by itself, as long as nothing is learnt.
  TableCells(const std::vector<std::string>& names, const Schema& schema);

  // Is called with every row before the first one is read.
  void learn(const Cells& row);

  bool says_nothing(std::size_t column, std::string_view cell) const;
  // Returns nullopt for a long number that a spreadsheet has rounded.
  std::optional<Edn> value(std::size_t column, std::string_view cell, Record& record) const;
  // Returns whether whole numbers are written as 2.0, as by a program that has NaN for nothing.
  bool has_only_fractions() const;

 private:
  struct Column {
    bool is_key = false;
    bool is_value = false;     // or a key
    bool has_integer = false;  // 2
    bool has_whole = false;    // 2.0
  };
  // The ways in which fractions are written.
  struct Fractions {
    std::unordered_map<std::string, std::string> first;  // by the number without zeros at its end
    bool are_versions = false;                           // both 1.1 and 1.10 were written

    void see(std::string_view cell);
  };

  void learn(Column& column, std::string_view cell, bool is_read);

  Schema schema_;
  std::vector<Column> columns_;
  std::size_t function_ = 0;
  Fractions keys_;
  Fractions values_;
  std::set<std::string, std::less<>> written_;  // words such as "none", which then are values
};

}  // namespace faultline::formats
