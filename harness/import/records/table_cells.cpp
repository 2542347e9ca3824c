#include "harness/import/records/table_cells.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/records/bare_words.hpp"
#include "harness/import/records/json_parser.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// Nothing, or a word like any other.
bool may_say_nothing(std::string_view cell) {
  constexpr std::string_view kWords[] = {"-", "NA", "N/A", "none", "NONE"};
  return cell.size() <= 4 && std::ranges::find(kWords, cell) != std::end(kWords);
}

// 1.25E+2 as 125; other cells as they are. Nothing: 1.79E+18, a long number that a spreadsheet has
// rounded.
std::optional<std::string> in_full(const std::string& cell) {
  const std::size_t power = std::min(cell.find("E+"), cell.find("e+"));
  if (power == std::string::npos || power == 0) return cell;
  std::size_t exponent = 0;
  const char* const end = cell.data() + cell.size();
  const auto read = std::from_chars(cell.data() + power + 2, end, exponent);
  std::string digits = cell.substr(0, power);
  const std::size_t point = std::min(digits.find_first_of(".,"), power);
  if (point < power) digits.erase(point, 1);
  const std::size_t sign = digits.starts_with('-') ? 1 : 0;
  const bool is_number = read.ec == std::errc{} && read.ptr == end &&
                         digits.find_first_not_of("0123456789", sign) == std::string::npos;
  if (!is_number) return cell;
  if (digits.find_first_not_of("-0") == std::string::npos) return "0";
  if (exponent > digits.size() - point) return std::nullopt;
  const std::string rest = digits.substr(point + exponent);
  digits.resize(point + exponent);
  const std::size_t places = rest.find_last_not_of('0') + 1;
  return places == 0 ? digits : digits + '.' + rest.substr(0, places);
}

// Spreadsheets write the code page of their machine. Which one matters to nobody who compares.
Edn text_of_cell(std::string_view cell, Record& record) {
  if (std::ranges::all_of(cell, [](unsigned char c) { return c < 0x80; })) {
    return {Edn::Kind::text, cell, {}};
  }
  std::string text;
  for (std::size_t at = 0; at < cell.size();) {
    const std::size_t length = utf8_length(cell.substr(at));
    if (length == 0) append_utf8(text, static_cast<unsigned char>(cell[at]));
    text += cell.substr(at, length);
    at += std::max<std::size_t>(length, 1);
  }
  return record.keep(std::move(text));
}

// Returns whether it is what programs write for nothing.
bool is_nothing(std::string_view cell) {
  constexpr std::string_view kWords[] = {"",      "nil",       "null", "NULL", "None",
                                         "<nil>", "undefined", "NaN",  "nan",  "NaT",
                                         "<NA>",  "(nil)",     "\\N"};
  const bool is_number = !cell.empty() && cell[0] >= '0' && cell[0] <= '9';
  return !is_number && std::ranges::find(kWords, cell) != std::end(kWords);
}

// Returns the kind of a number. 12e45 is rather a hash.
std::optional<Edn::Kind> kind_of_cell(std::string_view cell) {
  const std::optional<Edn::Kind> kind = kind_of_number(cell);
  const bool has_exponent =
      kind == Edn::Kind::decimal && cell.find_first_of("eE") != std::string_view::npos;
  return has_exponent ? std::nullopt : kind;
}

// A list is JSON or EDN: [1, 2] or [1 2].
std::optional<Edn> list_in(std::string_view cell, Record& record) {
  Edn list;
  std::size_t end = 0;
  if (JsonParser(cell).parse(end, list, record) && end == cell.size()) return list;
  EdnReader reader(cell);
  const bool is_list = reader.next(list) == EdnReader::Outcome::form && reader.at() == cell.size();
  return is_list ? std::optional(std::move(list)) : std::nullopt;
}

std::optional<Edn> value_of_cell(std::string_view cell, Record& record) {
  if (cell.find('+') != std::string_view::npos) {
    std::optional<std::string> full = in_full(std::string(cell));
    if (!full) return std::nullopt;
    cell = record.keep(std::move(*full)).source;
  }
  if (const auto kind = kind_of_cell(cell)) return Edn{*kind, cell, {}};
  if (cell.starts_with('[')) {
    if (auto list = list_in(cell, record)) return list;
  }
  for (const std::string_view word : {"true", "false"}) {
    const bool is_it = cell.size() == word.size() && letters_of(cell) == word;
    if (is_it) return Edn{Edn::Kind::boolean, word, {}};
  }
  return text_of_cell(cell, record);
}

}  // namespace

std::size_t Rows::end_of_cell(std::size_t at) const {
  while (at < text_.size() && text_[at] != separator_ && text_[at] != '\n') ++at;
  return at;
}

// Two quotes within quotes are one.
std::optional<std::string_view> Rows::quoted(std::size_t quote) {
  std::string& cell = unquoted_.emplace_back();
  for (at_ = quote + 1; at_ < text_.size(); ++at_) {
    if (text_[at_] == '"' && text_.substr(++at_, 1) != "\"") {
      const std::size_t behind = std::exchange(at_, end_of_cell(at_));
      return without_blanks(cell += text_.substr(behind, at_ - behind));
    }
    cell += text_[at_];
  }
  has_open_quote_ = true;
  return std::nullopt;
}

bool Rows::next(Cells& cells) {
  begin_ = at_;
  if (at_ >= text_.size()) return false;
  cells.clear();
  if (!unquoted_.empty()) unquoted_.clear();
  for (bool ends = false; !ends; ++at_) {
    const std::size_t begin = std::exchange(at_, end_of_cell(at_));
    std::optional<std::string_view> cell = without_blanks(text_.substr(begin, at_ - begin));
    if (cell->starts_with('"')) cell = quoted(text_.find('"', begin));
    if (!cell) return false;
    cells.push_back(*cell);
    ends = at_ == text_.size() || text_[at_] == '\n';
  }
  at_ = std::min(at_, text_.size());
  return true;
}

bool is_nan(std::string_view cell) {
  return cell == "NaN" || cell == "nan";
}

TableCells::TableCells(const std::vector<std::string>& names, const Schema& schema)
    : schema_(schema) {
  for (const std::string& name : names) {
    const Role role = schema.role_of(name);
    if (role == Role::f) function_ = columns_.size();
    const bool is_value = role == Role::value || role == Role::result || role == Role::args;
    columns_.push_back({.is_key = role == Role::key, .is_value = is_value || role == Role::key});
  }
}

void TableCells::Fractions::see(std::string_view cell) {
  const std::string_view number = cell.substr(0, cell.find_last_not_of('0') + 1);
  are_versions = first.try_emplace(std::string(number), cell).first->second != cell || are_versions;
}

void TableCells::learn(const Cells& row) {
  for (std::size_t i = 0; i < std::min(row.size(), columns_.size()); ++i) {
    if (!columns_[i].is_value || function_ >= row.size()) continue;
    if (kind_of_number(row[i]) == Edn::Kind::number) {
      columns_[i].has_integer = true;
    } else if (row[i].find_first_of(".[") != std::string_view::npos || may_say_nothing(row[i])) {
      learn(columns_[i], row[i], (traits_of(schema_.function(row[function_])) & kOnlyReturns) != 0);
    }
  }
}

void TableCells::learn(Column& column, std::string_view cell, bool is_read) {
  if (kind_of_cell(cell)) {
    column.has_whole = column.has_whole || cell.ends_with(".0");
    if (column.is_key || !is_read) (column.is_key ? keys_ : values_).see(cell);
    return;
  }
  if (is_read || column.is_key) return;
  Record record;
  const std::optional<Edn> list = cell.starts_with('[') ? list_in(cell, record) : std::nullopt;
  for (const Value& part : list ? list->value().items() : Value::List{cell}) {
    if (part.is_text() && may_say_nothing(part.text())) written_.insert(part.text());
  }
}

bool TableCells::says_nothing(std::size_t column, std::string_view cell) const {
  if (is_nothing(cell)) return true;
  return column < columns_.size() && columns_[column].is_value && !columns_[column].is_key &&
         may_say_nothing(cell) && !written_.contains(cell);
}

std::optional<Edn> TableCells::value(std::size_t column, std::string_view cell,
                                     Record& record) const {
  std::optional<Edn> value = value_of_cell(cell, record);
  const Column& of = columns_[column];
  const bool has_texts = of.is_key ? keys_.are_versions || (of.has_integer && of.has_whole)
                                   : of.is_value && values_.are_versions;
  if (has_texts && value && value->is_number()) value->kind = Edn::Kind::text;
  return value;
}

bool TableCells::has_only_fractions() const {
  return std::ranges::none_of(columns_, [](const Column& column) {
    return column.is_value && !column.is_key && column.has_integer;
  });
}

}  // namespace faultline::formats
