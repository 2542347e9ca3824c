#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/records/records.hpp"
#include "harness/import/records/table_cells.hpp"
#include "harness/import/schema/event_words.hpp"
#include "harness/import/schema/guessed_schema.hpp"

namespace faultline::formats {
namespace {

struct Table {
  const Source* source;
  Schema given;
  char separator;
  std::vector<std::string> names;
  std::size_t begin;  // of the rows
  Schema schema = {};
  TableCells cells = {names, schema};
};

// Returns whether the row is a line that a database or a page draws below a header and around the
// rows, or a count of them.
bool is_drawn(const Cells& cells) {
  const auto is_line = [](std::string_view cell) {
    return cell.find_first_not_of("-+:=") == std::string_view::npos;
  };
  return std::ranges::all_of(cells, is_line) ||
         (cells.size() == 1 && cells[0].starts_with('(') && cells[0].ends_with(')'));
}

// Returns whether the row is the header again, as when another table was put behind this one.
bool is_header(const Cells& cells, const Table& table) {
  const auto lower = [](unsigned char c) { return std::tolower(c); };
  return std::ranges::equal(cells, table.names, [&](std::string_view cell, std::string_view name) {
    return std::ranges::equal(cell, name, {}, lower, lower);
  });
}

// Whether another run begins at the header in this line: all before it was called before all behind
// it, and by the same clients. The files of the clients of one run, one behind the other, have
// times in common.
bool begins_run(std::uint32_t header, const RecordedHistory& history) {
  std::optional<Time> latest;
  std::optional<Time> earliest;
  std::set<Process> before;
  std::set<Process> behind;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.type != OpType::invoke) continue;
    const bool is_before = history.lines[i] < header;
    (is_before ? latest : earliest) = is_before ? std::max(latest.value_or(op.time), op.time)
                                                : std::min(earliest.value_or(op.time), op.time);
    (is_before ? before : behind).insert(history.client_of(op.process));
  }
  const auto is_again = [&](Process client) { return behind.contains(client); };
  return latest && earliest && *latest <= *earliest && std::ranges::any_of(before, is_again);
}

class TableReader : public RecordReader {
 public:
  explicit TableReader(std::shared_ptr<const Table> table)
      : table_(std::move(table)),
        text_(table_->source->text()),
        rows_(text_, table_->separator, table_->begin),
        lines_(text_),
        result_(table_->schema.first(Role::result)) {}

  bool next(Record& record) override {
    while (rows_.next(cells_)) {
      if (is_header(cells_, *table_)) {
        headers_.push_back(lines_.at(&text_[rows_.begin()]));
      } else if (!is_drawn(cells_)) {
        if (!take_row(record)) return false;
        if (!record.tree.items.empty() || record.is_torn) return true;
      }
    }
    if (!rows_.has_open_quote() || std::exchange(is_over_, true)) return false;
    if (!has_rows_ || text_.find('\n', rows_.begin()) != std::string_view::npos) {
      return fail({rows_.begin(), "a quote in this row is never closed"});
    }
    record.begin(rows_.begin(), lines_.at(&text_[rows_.begin()]));
    record.tear();
    return true;
  }

  // The header names all fields, so the first rows are enough for a sample.
  bool skip_to(std::size_t, Record&) override { return false; }

  Result<void> finish(RecordedHistory& history) const override {
    for (const std::uint32_t line : headers_) {
      if (!begins_run(line, history)) continue;
      return Error{
          fmt::format("{}:{}: the header is repeated here, and everything after it has later "
                      "times: is it a second history? Put each into a file of its own, or remove "
                      "this line if it is one history",
                      table_->source->name(), line)};
    }
    history.format = "csv";
    history.schema.columns = table_->given.columns;
    // A column is there even if all of its cells are empty.
    for (const Field& field : table_->given.fields) {
      const bool is_seen = std::ranges::count(history.schema.fields, field.name, &Field::name) > 0;
      if (!is_seen && std::ranges::count(table_->names, field.name) > 0) {
        history.schema.fields.push_back(field);
      }
    }
    return {};
  }

 private:
  bool fail_in_row(std::string what) { return fail({rows_.begin(), std::move(what)}); }

  // An empty cell is no field, but an empty result says that nothing came back.
  bool take_row(Record& record) {
    const std::vector<std::string>& names = table_->names;
    record.begin(rows_.begin(), lines_.at(&text_[rows_.begin()]));
    record.may_be_cut = rows_.end() == text_.size() && !text_.ends_with('\n');
    const bool is_torn = record.may_be_cut && cells_.size() < names.size();
    if (is_torn && !has_rows_) {
      return fail_in_row(
          "this row, the only one, has no line feed and fewer cells than the header");
    }
    bool lacks_result = false;
    for (std::size_t i = 0; i < cells_.size(); ++i) {
      if (table_->cells.says_nothing(i, cells_[i])) {
        lacks_result = lacks_result || (i < names.size() && names[i] == result_);
        if (is_nan(cells_[i]) && !table_->cells.has_only_fractions()) record.unclear = "NaN";
        continue;
      }
      if (i >= names.size()) {
        return fail_in_row(
            fmt::format("this row has more cells than the header: {}; write a value with a '{}' in "
                        "it in quotes",
                        excerpt(cells_[i]), table_->separator));
      }
      std::optional<Edn> value = table_->cells.value(i, cells_[i], record);
      if (!value) {
        return fail_in_row(
            fmt::format("{} was rounded, as spreadsheets do with long numbers; save the table with "
                        "its original values",
                        excerpt(cells_[i])));
      }
      record.add(names[i], std::move(*value));
    }
    if (is_torn) record.tear();
    if (lacks_result && !result_.empty() && !record.tree.items.empty()) {
      record.tree.items.insert(record.tree.items.begin(), {{Edn::Kind::text, result_, {}}, {}});
    }
    has_rows_ = true;
    return true;
  }

  std::shared_ptr<const Table> table_;
  std::string_view text_;
  Rows rows_;
  LineCounter lines_;
  std::string_view result_;  // the name of its column
  Cells cells_;
  std::vector<std::uint32_t> headers_;  // the lines on which the header stands again
  bool has_rows_ = false;
  bool is_over_ = false;
};

Records records_of(const Table& table) {
  const auto make_reader = [shared = std::make_shared<const Table>(table)] {
    return std::make_unique<TableReader>(shared);
  };
  Records records(*table.source, table.given, make_reader, table.names);
  records.is_table = true;
  return records;
}

// Returns nullopt if the names are not those of operations or events.
std::optional<Records> records_if_named(Table table) {
  const auto has = [&](const Schema& schema, Role role) {
    return schema.has(role) && std::ranges::count(table.names, schema.first(role)) == 1;
  };
  std::vector<Member> columns;
  for (const std::string& name : table.names) columns.push_back({.name = name});
  if (!guessed_schema(columns, table.given).has(Role::f)) return std::nullopt;
  table.schema = guessed_schema(records_of(table).members(), table.given);
  table.schema =
      with_guessed_types(records_of(table).members(), table.schema).value_or(table.schema);
  const bool is_history = table.schema.is_of_operations() || has(table.schema, Role::type);
  if (!has(table.schema, Role::f) || !is_history) return std::nullopt;
  table.cells = TableCells(table.names, table.schema);
  Rows rows(table.source->text(), table.separator, table.begin);
  for (Cells row; rows.next(row);) {
    if (!is_drawn(row)) table.cells.learn(row);
  }
  return records_of(table);
}

}  // namespace

std::optional<Records> table_records(const Source& source, const Schema& given) {
  constexpr int kMostTitles = 5;  // that stand before the header
  constexpr std::size_t kMostColumns = 200;
  for (const char separator : {',', ';', '\t', '|'}) {
    Rows rows(source.text().substr(0, std::size_t{1} << 16), separator);
    Cells row;
    for (int i = 0; i <= kMostTitles && rows.next(row); ++i) {
      if (!given.columns.empty()) {
        if (is_drawn(row)) --i;  // such as a comment that was taken out
        if (row.size() != given.columns.size()) continue;
        return records_if_named({&source, given, separator, given.columns, 0});
      }
      if (row.size() > kMostColumns) continue;
      auto records =
          records_if_named({&source, given, separator, {row.begin(), row.end()}, rows.end()});
      if (records) return records;
    }
  }
  return std::nullopt;
}

}  // namespace faultline::formats
